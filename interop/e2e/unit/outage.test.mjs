// Since when a page is stale, in virtual time.

import assert from 'node:assert/strict';
import { beforeEach, mock, test } from 'node:test';

mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1_000_000 });
mock.method(performance, 'now', () => Date.now());
let isUp = true;
mock.method(globalThis, 'fetch', async () =>
  isUp ? Response.json({ clusters: [], incidents: [] }) : new Response('', { status: 502 }),
);
const { feed, stale, staleSince, store } = await import('../../../static/lib/live.js');
const { read } = await import('../../../static/lib/overview.js');
globalThis.document = { documentElement: { lang: 'en' } };

/** Lets time pass while the feed is alive. As in a background tab, time alone causes no read. */
async function pass(seconds) {
  for (let i = 0; i < seconds; i++) {
    mock.timers.tick(1000);
    feed.lastWord.value = Date.now();
    await new Promise(setImmediate);
  }
}

async function failToRead() {
  isUp = false;
  read();
  await pass(10);
}

function assertStaleSince(moment) {
  assert.ok(stale.value);
  assert.ok(Math.abs(staleSince.value - moment) <= 2000, `off by ${staleSince.value - moment} ms`);
}

beforeEach(async () => {
  isUp = true;
  store.resume();
  read();
  await pass(10);
  assert.equal(stale.value, false);
});

test('an outage of the overview begins with the first failed read, not with the last good one', async () => {
  await pass(600);
  const began = Date.now();
  await failToRead();
  await failToRead();
  assertStaleSince(began);
});

test('a paused page with a live feed is not stale', async () => {
  await failToRead();
  store.pause(Date.now());
  await pass(10);
  assert.equal(stale.value, false);
});

for (const isReading of [false, true]) {
  test(`a verdict keeps the date of a pause ${isReading ? 'during' : 'after'} a read`, async () => {
    const pausedAt = Date.now();
    if (isReading) read();
    store.pause(pausedAt);
    await pass(600);
    store.resume();
    await failToRead();
    assertStaleSince(pausedAt);
  });
}
