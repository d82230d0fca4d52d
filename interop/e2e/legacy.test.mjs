// The dashboard works with legacy.forms, and hides what is deprecated.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('a server with legacy.forms', async (t) => {
  const server = await Server.start({ flags: ['--legacy-forms=true'] });
  t.after(() => server.stop());
  const broker = new Broker(server.remoting, { cluster: 'C', name: 'broker-a', id: 0, addr: '10.0.0.1:10911' });
  await broker.serve({ Keep: {}, Other: {} }).register();
  broker.live();
  t.after(() => broker.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);

  await t.test('deleting a topic names the brokers that still have it', async () => {
    await browser.show(server, '#/topics/Keep');
    await page.locator('#delete-topic').click();
    await page.locator('dialog .problem b').getByText('broker-a').waitFor();
    await page.keyboard.press('Escape');
  });

  await t.test('a broker that left is listed', async () => {
    broker.stop();
    await browser.show(server, '#/brokers?state=gone');
    await page.locator('main .dt').getByText('broker-a').waitFor();
  });

  await t.test('deprecated settings are hidden unless they are set', async () => {
    await browser.show(server, '#/config?q=legacy.forms');
    await page.locator('main .dt').getByText('legacy.forms').waitFor();
    await browser.show(server, '#/config?q=massExpiry');
    await page.locator('main .dt').waitFor({ state: 'detached' });
  });

  await t.test('deprecated operations are hidden', async () => {
    await browser.show(server, '#/api');
    await page.getByText('/cluster-info').first().waitFor();
    assert.equal(await page.getByText('stale-topics').count(), 0);
  });
});
