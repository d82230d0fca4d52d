// Pages show what the server says of offline and healthy brokers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser, rewrite } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('offline brokers', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const brokers = [];
  for (const [i, options] of [{ name: 'a' }, { name: 'a', id: 1 }, { name: 'b' }].entries()) {
    const broker = new Broker(server.remoting, { cluster: 'Trade', addr: `10.0.0.${i + 1}:10911`, ...options });
    t.after(() => broker.stop());
    await broker.serve({ Shared: {}, [`Only-${options.name}`]: {}, TBW102: {} }).register();
    brokers.push(broker.live());
  }
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

  await t.test('the sidebar counts a lost slave', async () => {
    brokers[1].stop();
    await browser.show(server, '#/brokers/b?tab=topics');
    await shows('.nav a', /^Brokers\s*2\/3$/);
  });

  await t.test('the page of a set and the search keep its lost topics', async () => {
    brokers[2].stop();
    await shows('main p', 'offline broker had: 2');
    await shows('.dt tr', 'Shared');
    await shows('.dt tr', 'Only-b');
    await page.locator('#search').fill('Only-');
    await shows('#found li', 'Only-b');
    await page.keyboard.press('Escape');
  });

  await t.test('lost topics join the list under the pointer', async () => {
    await page.route('**/topics?writable=false*', async (route) => {
      await page.locator('.dt tr', { hasText: 'Shared' }).hover();
      await route.continue();
    });
    await browser.show(server, '#/topics');
    await shows('.dt tr', /Only-b.*not writable/);
    await page.unrouteAll({ behavior: 'wait' });
    await page.locator('select[name=broker]').selectOption('b');
    await shows('.dt tr', /Shared.*↓/);
    await shows('.dt tr', 'Only-b');
  });

  await t.test('events are in the order of their times, wherever they came from', async () => {
    await server.call('PUT', 'kv/order/pushed', { value: '1' });
    await rewrite(page, '**/api/v1/events?*', (list) => {
      list.items.push({ ...list.items[0], revision: 'restart.1', time: new Date(Date.now() + 60_000).toISOString() });
      return list;
    });
    await browser.show(server, '#/events');
    await shows('.event', 'restart.1');
    assert.match(await page.locator('.event').first().innerText(), /restart\.1/);
    await page.unrouteAll({ behavior: 'wait' });
  });

  await t.test('a topic counts all sets that went offline, not only those whose events it asks for', async () => {
    const headline = (list, text) => ({ ...list.items[0].headline, what: { text, template: text } });
    const saying = (text) => (list) => ({
      items: [{ ...list.items[0], revision: 'e.1', headline: headline(list, text) }],
    });
    await rewrite(page, /\/events\?.*topic=/, saying('40 sets went offline'));
    await rewrite(page, /\/events\?.*kind=member/, saying('20 sets went offline'));
    const ofBrokers = page.waitForEvent('requestfinished', (request) => request.url().includes('kind=member'));
    await browser.show(server, '#/topics/Shared');
    await ofBrokers;
    await shows('main', '40 sets went offline');
    await page.unrouteAll({ behavior: 'wait' });
  });

  await t.test('a broker is late when the overview says so', async () => {
    await browser.show(server, '#/brokers');
    await rewrite(page, '**/api/v1/overview', (overview) => {
      overview.clusters[0].sets[0].members[0].state = 'late';
      return overview;
    });
    await server.call('DELETE', 'brokers/b/gone');
    await page.reload();
    await shows('.dt .badge', 'late');
  });
});
