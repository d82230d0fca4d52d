import assert from 'node:assert/strict';
import test from 'node:test';
import { curve } from '../../../static/lib/curve.js';
import { caveat, lagText, rateText, sumText, totalTps } from '../../../static/lib/figures.js';
import { usableQueues } from '../../../static/lib/queues.js';

test('uncertain sums are marked, and never zero', () => {
  const both = (figures) => [0, 2263].map((sum) => sumText(sum, figures));
  assert.deepEqual(both({}), ['0', '2,263']);
  assert.deepEqual(both({ brokerIssues: [{ source: 'slave' }] }), ['0', '2,263']);
  assert.deepEqual(both({ stale: true }), ['–', '≈ 2,263']);
  assert.deepEqual(both({ missingBrokers: ['a'] }), ['–', '≥ 2,263']);
  assert.equal(lagText({ state: 'offline', lag: 0, lagUnknown: true }), '–');
  assert.equal(caveat({ missingBrokers: ['a', 'b', 'c'] }), 'without a, b and 1 more');
});

test('a TPS without a broker is a lower bound', () => {
  const all = (figures) => [undefined, 0, 1200].map((sum) => rateText(sum, figures));
  assert.deepEqual(all({}), ['–', '0', '1,200']);
  assert.deepEqual(all({ stale: true }), ['–', '–', '≥ 1,200']);
});

test('TPS is unknown without a current master', () => {
  const stale = { state: 'ok', stale: true, inPerSecond: 5, outPerSecond: 5 };
  const idle = { state: 'ok', inPerSecond: 0, outPerSecond: 0 };
  assert.deepEqual(totalTps([stale]), { produce: undefined, consume: undefined, counted: 0 });
  assert.deepEqual(totalTps([stale, idle]), { produce: 0, consume: 0, counted: 1 });
});

test('a curve tells zero from a gap', () => {
  assert.deepEqual(curve([0, 10, undefined, 5]), {
    line: 'M0.5 100h0L1.5 0M3.5 50h0',
    gaps: 'M2 0h1V100h-1z',
    peak: 10,
  });
  assert.deepEqual(curve([0]), { line: 'M0.5 100h0', gaps: '', peak: 0 });
});

test('usable queues need the permission, and a master for writes', () => {
  const on = (brokerName, perm, n) => ({ brokerName, perm, readQueueNums: n, writeQueueNums: n });
  const queues = [on('a', 6, 1), on('b', 4, 2), on('c', 2, 4), on('no-master', 6, 8)];
  const producers = new Set(['a', 'b', 'c']);
  const consumers = new Set(queues.map((q) => q.brokerName));
  assert.deepEqual(usableQueues(queues, { producers, consumers }), { write: 5, read: 11 });
  assert.deepEqual(usableQueues(queues, { producers: new Set(), consumers: new Set() }), { write: 0, read: 0 });
});
