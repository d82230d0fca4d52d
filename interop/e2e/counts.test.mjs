// Counts agree between pages, and stay legible with many brokers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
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
    await shows('th.w', '4 queues on 1 broker set');
    await shows('th.r', '8 queues on 2 broker sets');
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

test('a topic with an order configuration has the counts of the server', async (t) => {
  const server = await Server.start({ flags: ['--order-message-enable'] });
  t.after(() => server.stop());
  const brokers = [{ name: 'a' }, { name: 'a', id: 1 }, { name: 'b' }].map(
    (options, i) => new Broker(server.remoting, { cluster: 'Trade', addr: `10.0.0.${i + 1}:10911`, ...options }),
  );
  for (const broker of brokers) {
    t.after(() => broker.stop());
    await broker.serve({ Orders: { read: 4, write: 4 }, TBW102: {} }).register();
    broker.live();
  }
  const browser = await Browser.open({ viewport: { width: 1360, height: 850 } });
  t.after(() => browser.close());
  const shows = (selector, hasText) => browser.page.locator(selector, { hasText }).first().waitFor();
  const setOrder = (value) => server.call('PUT', 'kv/ORDER_TOPIC_CONFIG/Orders', { value });
  const listShows = (n) => shows('.dt tr:has-text("Orders") .num', new RegExp(`^${n} \\(of 8\\) / 8$`));
  const allShow = async (n) => {
    assert.equal((await server.call('GET', 'topics/Orders/route/explain')).writableQueues, n);
    await listShows(n);
    await browser.show(server, '#/topics/Orders');
    await shows('th.w', `${n} queues on 2 broker sets`);
    await browser.show(server, '#/topics');
    await listShows(n);
  };
  await browser.show(server, '#/topics');

  await t.test('with a semicolon at the end', async () => {
    await setOrder('a:2;b:2;');
    await allShow(4);
  });

  await t.test('with a wiped broker, which producers still write to', async () => {
    await server.call('DELETE', 'brokers/a/write-perm');
    await shows('.dt tr:has-text("Orders")', 'mixed');
    await allShow(4);
  });

  // Without an order configuration the wipe would leave 4 queues too, but not 3.
  await t.test('with another configuration during the wipe', async () => {
    await setOrder('a:1;b:2');
    await allShow(3);
  });

  await t.test('without a master', async () => {
    brokers[0].stop();
    await shows('.dt tr:has-text("Orders")', 'not writable');
    await browser.show(server, '#/topics/Orders');
    await shows('th.w', '2 of 3 queues available');
    await browser.quiet('an order configuration');
  });
});
