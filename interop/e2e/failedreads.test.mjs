// A read that failed is not shown as "no peers" or as "no differences".

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('failed reads', async (t) => {
  const peer = await Server.start();
  t.after(() => peer.stop());
  const server = await Server.start({ flags: ['--peers', peer.remoting] });
  t.after(() => server.stop());
  const member = { cluster: 'c', name: 'a', addr: '127.0.0.2:10911', timeoutMillis: 600_000 };
  const broker = new Broker(server.remoting, member);
  t.after(() => broker.stop());
  await broker.serve({ Keep: {}, Drop: {} }).register();
  const browser = await Browser.open({});
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);

  await t.test('a peer that refuses lookups is not called in sync', async () => {
    const { items } = await server.call('GET', 'peers');
    const report = { ...items[0], checkedAt: new Date().toISOString(), differences: 0, notes: ['routes-not-ready'] };
    await page.route(/\/diff\?/, (route) => route.fulfill({ json: { peer: report, items: [], total: 0 } }));
    await browser.show(server, `#/peers/${peer.remoting}`);
    await page.getByText('Last compared').waitFor();
    assert.doesNotMatch(await page.locator('main').innerText(), /in sync|identical/);
    await page.getByRole('heading', { name: 'Not compared yet' }).waitFor();
  });

  await t.test('a dialog says that it could not list the peers, and can ask again', async () => {
    await browser.show(server, '#/brokers/a');
    await page.route(/v1\/peers$/, (route) => route.fulfill({ status: 503, json: { detail: 'Busy.' } }), { times: 1 });
    await page.locator('#wipe').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('This changes this server only').waitFor();
    assert.match(await dialog.innerText(), /could not be listed/);
    await dialog.getByRole('button', { name: 'Try again' }).click();
    assert.ok(await dialog.getByLabel('On all name servers').isChecked());
  });
});
