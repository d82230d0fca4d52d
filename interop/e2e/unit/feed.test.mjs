import test from 'node:test';
import assert from 'node:assert/strict';
import { Feed, backoff } from '../../../static/lib/feed.js';
import { Store } from '../../../static/lib/store.js';

/** A websocket whose other end is the test. */
class Socket {
  static all = [];
  constructor(url, protocols) {
    Object.assign(this, { url, protocols, sent: [], readyState: 0 });
    Socket.all.push(this);
  }
  send(text) { this.sent.push(text); }
  close() { this.readyState = 3; }
  open() { this.readyState = 1; this.onopen(); }
  say(msg) { this.onmessage({ data: JSON.stringify(msg) }); }
  end(code = 1006) { this.readyState = 3; this.onclose({ code }); }
  static get last() { return Socket.all.at(-1); }
}

const hello = { op: 'hello', epoch: 'e', role: 'viewer', heartbeatMillis: 15_000, time: new Date().toISOString() };
const snapshot = { op: 'snapshot', revision: 'e.1', first: true, last: true };

function start(t, more = {}) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  Socket.all = [];
  const store = new Store({ now: () => 0 });
  const feed = new Feed({ url: 'ws://x/ws', store, WebSocket: Socket, random: () => 1, ...more });
  feed.start();
  return { feed, store };
}

const live = () => {
  Socket.last.open();
  Socket.last.say(hello);
  Socket.last.say(snapshot);
};

test('it is live when the snapshot is whole', (t) => {
  const { feed } = start(t);
  assert.deepEqual(Socket.last.protocols, ['namesrv.v1']);
  assert.equal(feed.status.value, 'connecting');
  Socket.last.open();
  Socket.last.say(hello);
  assert.equal(feed.status.value, 'connecting');
  Socket.last.say(snapshot);
  assert.equal(feed.status.value, 'live');
  assert.equal(feed.hello.value.role, 'viewer');
});

test('it comes back with growing pauses, at once after the network returned', async (t) => {
  const { feed } = start(t);
  live();
  Socket.last.end();
  assert.equal(feed.status.value, 'reconnecting');
  for (const wait of [500, 1000, 2000, 4000, 8000, 15_000, 15_000]) {
    const before = Socket.all.length;
    t.mock.timers.tick(wait - 1);
    assert.equal(Socket.all.length, before, `too early at ${wait}`);
    t.mock.timers.tick(1);
    assert.equal(Socket.all.length, before + 1, `not there after ${wait}`);
    Socket.last.end();
    await Promise.resolve();
  }
  const before = Socket.all.length;
  feed.retry();
  assert.equal(Socket.all.length, before + 1);
  live();
  assert.equal(feed.status.value, 'live');
  Socket.last.end();
  t.mock.timers.tick(500);
  assert.equal(Socket.all.length, before + 2, 'a success begins the pauses anew');
});

test('pauses are scattered', () => {
  for (let n = 0; n < 12; n++) {
    for (const r of [0, 0.3, 1]) {
      const wait = backoff(n, () => r);
      assert.ok(wait >= 500 && wait <= 15_000, `${n} ${r}: ${wait}`);
    }
  }
  assert.notEqual(backoff(5, () => 0), backoff(5, () => 1));
});

test('a server that stops is given up to five seconds', (t) => {
  start(t, { random: () => 0.5 });
  live();
  const n = Socket.all.length;
  Socket.last.end(1001);
  t.mock.timers.tick(2499);
  assert.equal(Socket.all.length, n);
  t.mock.timers.tick(1);
  assert.equal(Socket.all.length, n + 1);
});

test('a socket that says nothing for too long is given up', (t) => {
  const { feed } = start(t);
  live();
  t.mock.timers.tick(37_000);
  assert.equal(feed.status.value, 'live');
  Socket.last.say({ op: 'bookmark', time: new Date().toISOString() });
  t.mock.timers.tick(37_000);
  assert.equal(feed.status.value, 'live');
  t.mock.timers.tick(1000);
  assert.equal(feed.status.value, 'reconnecting');
});

test('a refused session stops the trying', async (t) => {
  const { feed } = start(t, { mayConnect: async () => 'no' });
  live();
  Socket.last.end(1008);
  await Promise.resolve();
  await Promise.resolve();
  assert.equal(feed.status.value, 'refused');
  const n = Socket.all.length;
  t.mock.timers.tick(60_000);
  assert.equal(Socket.all.length, n);
});

test('a reset is answered once, by asking for a new snapshot', (t) => {
  start(t);
  live();
  for (let i = 0; i < 5; i++) Socket.last.say({ op: 'reset', reason: 'lagged' });
  t.mock.timers.tick(300);
  assert.equal(Socket.last.sent.length, 1);
});

test('words of an old socket are not heard', (t) => {
  const { feed, store } = start(t);
  live();
  const old = Socket.last;
  old.end();
  t.mock.timers.tick(500);
  live();
  old.say({ op: 'snapshot', revision: 'x.9', first: true, last: true });
  assert.equal(store.epoch, 'e');
  feed.stop();
});

test('only a server that answers, but opens no socket, is asked in another way', async (t) => {
  const other = class extends Socket {};
  let answer = 'unreachable';
  const { feed } = start(t, { mayConnect: async () => answer, fallback: async () => other });
  const settle = async () => { for (let i = 0; i < 5; i++) await Promise.resolve(); };
  for (let i = 0; i < 4; i++) {
    Socket.last.end();
    await settle();
    t.mock.timers.tick(15_000);
  }
  assert.ok(!(Socket.last instanceof other), 'a dead server is no reason');
  answer = 'yes';
  for (let i = 0; i < 2; i++) {
    Socket.last.end();
    await settle();
    t.mock.timers.tick(15_000);
  }
  assert.ok(Socket.last instanceof other);
  for (let i = 0; i < 5; i++) {
    Socket.last.end();
    await settle();
    t.mock.timers.tick(15_000);
  }
  assert.ok(Socket.last instanceof other, 'and there is no third way');
  live();
  assert.equal(feed.status.value, 'live');
});

test('the first view has its turn, then the rest is read, in order', async (t) => {
  t.mock.method(performance, 'now', () => 0); // a busy machine must not end the slice
  let drawn;
  const { feed, store } = start(t, { painted: new Promise((resolve) => { drawn = resolve; }) });
  Socket.last.open();
  Socket.last.say(hello);
  const member = { clusterName: 'c', brokerName: 'b', brokerId: 0, brokerAddr: 'b:10911', lastUpdateTimestamp: 1, heartbeatTimeoutMillis: 2 };
  Socket.last.say({ op: 'snapshot', revision: 'e.1', first: true, members: [member] });
  Socket.last.say({ op: 'snapshot', revision: 'e.1', last: true, layouts: [[{ brokerName: 'b', readQueueNums: 1, writeQueueNums: 1, perm: 6, topicSysFlag: 0 }]], topics: [{ topic: 'T', layout: 0 }] });
  Socket.last.say({ op: 'bookmark', revision: 'e.1', time: new Date().toISOString(), heard: [{ brokerName: 'b', brokerId: 0, lastUpdateTimestamp: 7 }] });
  assert.equal(store.ready.value, false);
  drawn();
  await Promise.resolve();
  assert.deepEqual([store.ready.value, store.topics.size, store.members.get('b/0').lastUpdateTimestamp], [true, 1, 7]);
  // A client that is up to date need not wait.
  Socket.last.say({ op: 'snapshot', revision: 'e.2', first: true, members: [] });
  assert.equal(store.members.size, 1, 'the old state stands until the new one is whole');
  Socket.last.say({ op: 'snapshot', revision: 'e.2', last: true });
  assert.equal(store.members.size, 0);
  feed.stop();
});

test('another way that could not be loaded is tried again', async (t) => {
  const other = class extends Socket {};
  let loads = 0;
  const load = async () => {
    if (++loads === 1) throw new Error('cut off');
    return other;
  };
  const { feed } = start(t, { mayConnect: async () => 'yes', fallback: load });
  for (let i = 0; i < 4; i++) {
    Socket.last.end();
    for (let j = 0; j < 8; j++) await Promise.resolve();
    t.mock.timers.tick(15_000);
  }
  assert.ok(Socket.last instanceof other);
  feed.stop();
});

test('an outage is not taken for a proxy without websockets', async (t) => {
  let mend;
  const answer = new Promise((resolve) => { mend = resolve; });
  const fallback = t.mock.fn(async () => Socket);
  const { feed } = start(t, { mayConnect: () => answer, fallback });
  for (let i = 0; i < 4; i++) {
    Socket.last.end();
    feed.retry();
  }
  mend('yes');
  await answer;
  assert.equal(fallback.mock.callCount(), 0);
  feed.stop();
});

const report = (op) => Socket.last.say({ op: 'changes', items: [{ revision: 'e.1', changes: [{ kind: 'server', op }] }] });
const otherNode = { epoch: 'other', isDrained: false };

for (const { name, events = [], reads, moves } of [
  { name: 'reads have left its drained node', events: ['draining'], reads: [otherNode], moves: true },
  { name: 'the drain began before it connected', reads: [{ epoch: 'e', isDrained: true }, otherNode], moves: true },
  { name: 'reads go round robin', reads: [{ epoch: 'e', isDrained: false }, otherNode], moves: false },
  { name: 'another node is drained', reads: [{ epoch: 'third', isDrained: true }, otherNode], moves: false },
  { name: 'reads stay on its drained node', events: ['draining'], reads: [{ epoch: 'e', isDrained: true }], moves: false },
  { name: 'all nodes are drained', events: ['draining'], reads: [{ epoch: 'other', isDrained: true }], moves: false },
  { name: 'the drain was canceled', events: ['draining', 'serving'], reads: [otherNode], moves: false },
  { name: 'a proxy removes the epoch', events: ['draining'], reads: [{ epoch: null, isDrained: false }], moves: false },
]) {
  test(`it ${moves ? 'moves' : 'stays'} if ${name}`, (t) => {
    const { feed } = start(t);
    live();
    events.forEach(report);
    for (const read of reads) feed.follow(read);
    t.mock.timers.tick(1000);
    assert.equal(Socket.all.length, moves ? 2 : 1);
  });
}

test('if the balancer chooses the drained node again, it tries later, until it reaches another', (t) => {
  const { feed } = start(t);
  const socketsAfterRead = () => {
    feed.follow(otherNode);
    t.mock.timers.tick(1000);
    return Socket.all.length;
  };
  live();
  report('draining');
  assert.equal(socketsAfterRead(), 2);
  live();
  assert.equal(socketsAfterRead(), 2);
  t.mock.timers.tick(15_000);
  assert.equal(socketsAfterRead(), 3);
  Socket.last.open();
  Socket.last.say({ ...hello, epoch: 'third' });
  Socket.last.say({ ...snapshot, revision: 'third.1' });
  t.mock.timers.tick(15_000);
  assert.equal(socketsAfterRead(), 3);
});
