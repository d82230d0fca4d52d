// Filters mean the same on every page, for past events and for new ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('a part of a name and a pattern both filter', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  let port = 0;
  const register = (name, topic) =>
    server.call('PUT', `brokers/${name}/members/0`, {
      clusterName: 'C',
      brokerAddr: `127.0.0.1:${++port}`,
      heartbeatTimeoutMillis: 600_000,
      topicConfigTable: { [topic]: { readQueueNums: 2, writeQueueNums: 2 } },
    });
  await register('broker-a', 'OrderCreated');
  await register('bridge', 'Payments');
  const text = (name) => browser.page.locator('main').getByText(name).filter({ visible: true });

  for (const [address, shown, hidden] of [
    ['topics?q=order', 'OrderCreated', 'Payments'],
    ['topics?q=Order*', 'OrderCreated', 'Payments'],
    ['brokers?q=broker-*', 'broker-a', 'bridge'],
    ['events?topic=ordercr', 'broker-a', 'bridge'],
    ['events?broker=broker-', 'broker-a', 'bridge'],
    ['events?broker=broker-*', 'broker-a', 'bridge'],
  ]) {
    await browser.page.goto('about:blank');
    await browser.show(server, `#/${address}`);
    await text(shown).first().waitFor();
    assert.equal(await text(hidden).count(), 0, address);
  }
  await register('broker-b', 'OrderCreated');
  await text('broker-b').first().waitFor();
  assert.equal(await browser.page.locator('article.event').count(), 2);

  await t.test('several gaps are reported once, and not in a list that the server filters', async () => {
    await browser.page.evaluate(async () => {
      const { store } = await import(document.querySelector('link[href$="lib/live.js"]').href);
      for (const time of [1000, 2000, 3000]) store.take({ op: 'reset', reason: 'lagged', time });
    });
    await register('broker-c', 'OrderCreated');
    await text('broker-c').first().waitFor();
    assert.equal(await text('were missed').count(), 0);
    await browser.show(server, '#/events');
    await text('bridge').first().waitFor();
    assert.equal(await text('were missed').count(), 1);
  });
});
