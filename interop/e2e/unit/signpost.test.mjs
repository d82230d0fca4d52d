import test from 'node:test';
import assert from 'node:assert/strict';
import { lastWriteLoss, rowsOf, working } from '../../../static/lib/signpost.js';

const master = { brokerId: 0, role: 'master', brokerAddr: '10.0.0.1:10911' };
const slave = { brokerId: 1, role: 'slave', brokerAddr: '10.0.0.2:10911' };
const broker = (brokerName, o = {}) => ({ brokerName, perm: 6, registeredPerm: 6, readQueueNums: 8, writeQueueNums: 8, writableQueues: 8, readableQueues: 8, members: [master, slave], gone: [], ...o });
const headless = (name) => broker(name, { writableQueues: 0, members: [slave], gone: [{ ...master, goneSince: '2025-12-09T03:12:00Z' }] });
const left = broker('left', { writableQueues: 0, readableQueues: 0, members: [], gone: [{ ...master, goneSince: '2025-12-09T03:12:00Z' }] });
const look = (b, orderConf = {}) => { const [{ w, r }] = rowsOf({ brokers: [b], orderConf }); return [w.state, w.why, r.state, r.why]; };

test('a row of many brokers has a time only if they share it', () => {
  const brokers = Array.from({ length: 30 }, (_, i) => headless('b-' + i));
  const explanation = { brokers, orderConf: {} };
  assert.equal(rowsOf(explanation)[0].w.since, '2025-12-09T03:12:00Z');
  brokers[7].gone[0].goneSince = '2025-12-09T03:19:00Z';
  assert.equal(rowsOf(explanation)[0].w.since, undefined);
  assert.equal(lastWriteLoss(explanation), '2025-12-09T03:19:00Z');
});

test('a board points where clients can go', () => {
  assert.deepEqual(look(broker('a')), ['open', undefined, 'open', undefined]);
  assert.deepEqual(look(headless('a')), ['off', 'no-master', 'open', undefined]);
  assert.deepEqual(look(left), ['off', 'gone', 'off', 'gone']);
  assert.deepEqual(look(broker('a', { writableQueues: 0, perm: 4, wipedBy: { at: 'T', actor: 'lena' } })), ['shut', 'stopped', 'open', undefined]);
  assert.deepEqual(look(broker('a', { writableQueues: 0, perm: 4, registeredPerm: 4 })), ['shut', 'read-only', 'open', undefined]);
  assert.deepEqual(look(broker('a', { readableQueues: 0, perm: 2 })), ['open', undefined, 'shut', 'write-only']);
  assert.deepEqual(look(broker('a', { writableQueues: 0 }), { carried: true, value: 'b:4' }), ['shut', 'not-ordered', 'open', undefined]);
  assert.deepEqual(look(broker('a', { writableQueues: 0 }), { carried: true, value: 'b:4;' }), ['shut', 'not-ordered', 'open', undefined]);
  assert.deepEqual(look(broker('a', { writableQueues: 0, registeredPerm: 4 }), { carried: true, value: '' }), ['shut', 'read-only', 'open', undefined]);
});

test('a suspended member serves nobody', () => {
  const suspended = { ...master, suspended: true, probe: { since: '2025-12-09T03:12:00Z' } };
  const withSlave = broker('a', { writableQueues: 0, readableQueues: 0, members: [suspended, slave] });
  assert.deepEqual(look(withSlave), ['off', 'suspended', 'off', 'suspended']);
  assert.equal(rowsOf({ brokers: [withSlave], orderConf: {} })[0].r.member, suspended);
  assert.deepEqual(look(broker('a', { writableQueues: 0, readableQueues: 0, members: [suspended] })), ['off', 'suspended', 'off', 'suspended']);
});

test('of many brokers those unlike the others come first', () => {
  const all = Array.from({ length: 57 }, (_, i) => broker('b' + i));
  const rows = rowsOf({ orderConf: {}, brokers: [...all, broker('few', { writableQueues: 4, readableQueues: 4 }), headless('torn'), left] });
  assert.deepEqual(rows.map((r) => r.brokers.length), [1, 1, 1, 57]);
  assert.deepEqual(rows.slice(0, 3).map((r) => r.brokers[0].brokerName), ['left', 'torn', 'few']);
  assert.deepEqual([working(rows, 'w'), working(rows, 'r')], [{ queues: 460, brokers: 58 }, { queues: 468, brokers: 59 }]);
  assert.equal(rowsOf({ orderConf: {}, brokers: all.slice(0, 24) }).length, 24);
});
