// The dashboard of a large installation while a set fails, and then a zone. The time from a change to
// the page is printed with its budget. That time depends on the machine and never fails the test.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';
import { registerZones, SETS, setName } from './lib/zones.mjs';

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 800 };
const BUDGET_MILLIS = 500;
const TILE_TEXTS = '.set :is(b, .n, .why, .addr, .cut)';
const NUMBERS = `.nav .count, .bar .pill, .reach .v, .chip .n, td.num, .alike a, .arm b, ${TILE_TEXTS}`;

/**
 * Runs in the page: the texts that reach beyond the window, beyond an element that cuts them off,
 * or into the padding of a tile, where a failed tile has its crack.
 */
function clippedTexts(selector) {
  const isClipped = (element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    const { right } = range.getBoundingClientRect();
    const tile = element.closest('.set a');
    if (tile) {
      const padding = Number.parseFloat(getComputedStyle(tile).paddingRight);
      if (right > tile.getBoundingClientRect().right - padding + 1) return true;
    }
    for (let frame = element; frame; frame = frame.parentElement) {
      const cuts = getComputedStyle(frame).overflowX !== 'visible';
      if (cuts && right > frame.getBoundingClientRect().right + 1) return true;
    }
    return right > innerWidth;
  };
  const visible = [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility());
  return visible.filter(isClipped).map((element) => element.textContent);
}

/** Waits for a number of failed tiles, and returns when they were drawn. */
async function failedTiles(page, count) {
  const drawn = await page.waitForFunction(
    (n) => document.querySelectorAll('.set.torn').length === n && Date.now(),
    count,
  );
  return drawn.jsonValue();
}

async function assertReadableMap(page) {
  const labels = await page.$$eval('.set bdi', (names) => names.map((name) => name.lastChild.textContent));
  assert.equal(new Set(labels).size, SETS, 'no two tiles read the same');
  assert.deepEqual(await page.evaluate(clippedTexts, NUMBERS), []);
}

/** Fails and restores a master several times, and returns the sorted delays until the map shows each change. */
async function measureDelays(page, master, pauseMillis) {
  const delays = [];
  for (const failed of [1, 0, 1, 0, 1, 0]) {
    await page.waitForTimeout(pauseMillis);
    const changed = Date.now();
    await (failed ? master.unregister() : master.register());
    delays.push((await failedTiles(page, failed)) - changed);
  }
  return delays.sort((a, b) => a - b);
}

async function assertNothingClipped(browser, server) {
  const { page } = browser;
  for (const view of ['#/', '#/brokers', '#/topics', '#/topics/Everywhere', '#/config']) {
    await browser.show(server, view);
    for (const size of [PHONE, LAPTOP]) {
      await page.setViewportSize(size);
      await page.evaluate(() => new Promise(requestAnimationFrame));
      const texts = view === '#/config' ? '.dt .muted' : NUMBERS;
      assert.deepEqual(await page.evaluate(clippedTexts, texts), [], `${view} at ${size.width} pixels`);
    }
  }
}

async function assertLostZone(browser, server) {
  const { page } = browser;
  await browser.show(server, '#/clusters?by=zone');
  assert.deepEqual(await page.locator('main h2').allInnerTexts(), ['az-0', 'az-1', 'az-2']);
  assert.match(await page.locator('.setbox').first().innerText(), /master.*slave #1/s);
  await browser.show(server, `#/brokers/${setName(1)}`);
  for (const label of ['Zone', 'Source', 'Last heartbeat']) {
    assert.doesNotMatch(await page.getByRole('row', { name: new RegExp(`^${label}`) }).innerText(), /–/);
  }
}

async function assertPastIsMarked(browser, server) {
  const { page } = browser;
  await browser.show(server, `#/?at=${new Date().toISOString()}`);
  await page.locator('.bar .pill', { hasText: /^Viewing \d\d:\d\d/ }).waitFor();
  await page.locator('.band').getByRole('button', { name: 'Day' }).waitFor();
  await page.locator('.lanes').waitFor();
}

test('six sets show their whole addresses and the time of a failure', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const fleet = [];
  for (let set = 0; set < 6; set++) {
    const host = set === 5 ? `${setName(set)}.messaging.svc.cluster.invalid` : `127.100.100.${100 + set}`;
    for (const id of [0, 1]) {
      const addr = `${host}:${10911 + id}`;
      const broker = new Broker(server.remoting, { cluster: 'Trade', name: `broker-${set}`, id, addr });
      t.after(() => broker.stop());
      await broker.serve({ Orders: {}, Payments: {} }).register();
      fleet.push(broker.live());
    }
  }
  const browser = await Browser.open({ viewport: LAPTOP });
  t.after(() => browser.close());
  const { page } = browser;
  await browser.show(server, '#/');
  fleet[0].stop();
  await failedTiles(page, 1);
  for (const size of [LAPTOP, PHONE]) {
    await page.setViewportSize(size);
    await page.evaluate(() => new Promise(requestAnimationFrame));
    assert.deepEqual(await page.evaluate(clippedTexts, TILE_TEXTS), [], `at ${size.width} pixels`);
  }
});

test('100 sets in three zones, 20,000 topics', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const fleet = await registerZones(server);
  const stop = (matches) => {
    for (const broker of fleet.filter(matches)) broker.stop();
  };
  t.after(() => stop(() => true));
  const browser = await Browser.open({ viewport: LAPTOP });
  t.after(() => browser.close());
  const { page } = browser;

  await t.test('all online', async () => {
    await browser.show(server, '#/topics/Everywhere');
    assert.match(await page.locator('.plate').innerText(), /^100 broker sets\s+4 clusters$/);
    await browser.show(server, '#/brokers');
    assert.deepEqual((await page.locator('.of a').allInnerTexts()).slice(0, 5), [0, 0, 1, 1, 2].map(setName));
    await browser.show(server, '#/');
    await page.locator('.news', { hasText: /\d+ broker sets registered/ }).waitFor();
    await assertReadableMap(page);
  });

  await t.test('changes reach the page', async () => {
    for (const pauseMillis of [1000, 0]) {
      const delays = await measureDelays(page, fleet[0], pauseMillis);
      t.diagnostic(`a change ${pauseMillis} ms after the last one: ${delays.join(', ')} of ${BUDGET_MILLIS} ms`);
    }
  });

  await t.test('a set fails, then a zone', async () => {
    stop((broker) => broker.name === setName(0));
    await failedTiles(page, 1);
    await assertReadableMap(page);
    const changed = Date.now();
    stop((broker) => broker.zone === 'az-1');
    t.diagnostic(`a whole zone: ${(await failedTiles(page, 34)) - changed} of ${BUDGET_MILLIS} ms`);
    await page.locator('.nav .count', { hasText: '132/200' }).waitFor();
    await assertReadableMap(page);
  });

  await t.test('offline brokers keep their last known values', () => assertLostZone(browser, server));
  await t.test('the past is marked, and the timeline has its controls', () => assertPastIsMarked(browser, server));
  await t.test('nothing is clipped in English', () => assertNothingClipped(browser, server));
  await page.locator('#language').click();
  await page.waitForFunction(() => document.documentElement.lang === 'zh-CN');
  await t.test('nothing is clipped in Chinese', () => assertNothingClipped(browser, server));
  await browser.quiet('zones');
});
