// Counts agree between pages, and stay legible with many brokers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser, rewrite } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('counts', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  let host = 0;
  const register = async (options, topics) => {
    const broker = new Broker(server.remoting, { cluster: 'Trade', addr: `10.0.0.${++host}:10911`, ...options });
    t.after(() => broker.stop());
    await broker.serve({ ...topics, TBW102: {} }).register();
    return broker.live();
  };
  const shared = { Orders: { read: 4, write: 4 } };
  const master = await register({ name: 'broker-a' }, { ...shared, Refunds: {} });
  await register({ name: 'broker-a', id: 1 }, shared);
  await register({ name: 'broker-b' }, shared);
  const browser = await Browser.open({ viewport: { width: 1360, height: 850 } });
  t.after(() => browser.close());
  const { page } = browser;
  const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

  await t.test('the sidebar counts the rows of the brokers page', async () => {
    await browser.show(server, '#/brokers');
    await shows('.foot-note', '3 rows');
    await shows('.nav a', /^Brokers\s*3 in 2 sets$/);
    await shows('.dt tr:has-text("broker-b") .num', /^1$/); // topics, without TBW102
    master.stop();
    await shows('.head', '2 of 3');
    await shows('.nav a', /^Brokers\s*2\/3$/);
  });

  await t.test('the list and the page of a topic count usable queues', async () => {
    await browser.show(server, '#/topics');
    await shows('.dt tr', /Orders.*4 \(of 8\) \/ 8/);
    await browser.show(server, '#/topics/Orders');
    await shows('th.w', '4 queues on 1 broker');
    await shows('th.r', '8 queues on 2 brokers');
  });

  await t.test('the list follows an order configuration that routes carry', async () => {
    await rewrite(page, '**/route/explain', (route) => ({
      ...route,
      orderConf: { ...route.orderConf, carried: true },
    }));
    await browser.show(server, '#/topics');
    await server.call('PUT', 'kv/ORDER_TOPIC_CONFIG/Orders', { value: 'broker-a:1;broker-b:2' });
    await shows('.dt tr', /Orders.*2 \(of 8\) \/ 8/); // broker-a has no master
  });

  await t.test('an incident names its topics', async () => {
    await browser.show(server, '#/');
    await page.locator('.affected').waitFor();
    assert.deepEqual(await page.locator('.affected a').allInnerTexts(), ['Refunds']);
  });

  await t.test('with 40 brokers the timeline covers none, and counts stand apart from names', async () => {
    for (let i = 3; i <= 40; i++) await register({ cluster: `Cluster${i % 4}`, name: `broker-${i}` }, { A: {}, B: {} });
    await shows('.set', 'broker-40');
    const map = await page.locator('.map').boundingBox();
    const timeline = await page.locator('.band').boundingBox();
    assert.ok(timeline.y >= map.y + map.height, 'the timeline is below the map');
    assert.equal(await page.locator('.set', { hasText: 'broker-40' }).locator('.n').innerText(), '2 topics');
  });

  await t.test('an event without a headline names its broker', async () => {
    const event = (n, changes) => ({
      revision: `old.${n}`,
      time: new Date(n).toISOString(),
      cause: {},
      counts: {},
      changes,
    });
    const items = [event(2, [{ kind: 'cluster' }, { kind: 'member', brokerName: 'broker-a' }]), event(1, [])];
    await page.route('**/api/v1/events?*', (route) => route.fulfill({ json: { items } }));
    await browser.show(server, '#/events');
    await page.reload();
    await shows('.event', 'broker-a existed at startup');
    await shows('.event', 'Initial state');
    await browser.quiet('counts');
  });
});
