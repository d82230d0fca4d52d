// Rules for advertised addresses are edited on the configuration page, and their problems show live.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('advertised addresses', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const register = (name, brokerAddr) =>
    server.call('PUT', `brokers/${name}/members/0`, {
      clusterName: 'c',
      brokerAddr,
      heartbeatTimeoutMillis: 600_000,
      topicConfigTable: { T: { readQueueNums: 4, writeQueueNums: 4 } },
    });
  await register('a', '127.0.0.2:10911');
  await register('b', '127.0.0.3:10911');
  const browser = await Browser.open({});
  t.after(() => browser.close());
  const { page } = browser;
  const warning = page.locator('#advertise-warning');
  await browser.signIn(server);

  await browser.show(server, '#/config?q=advertise');
  await page.getByRole('button', { name: 'Change advertise.addresses' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('textbox').fill('a/0=outer:99999');
  await dialog.getByRole('button', { name: 'Check' }).click();
  assert.match(await dialog.getByRole('alert').innerText(), /a\/0=outer:99999.*65535/);
  await dialog.getByRole('textbox').fill('a/0=outer\nc/0=outer\n');
  await dialog.getByRole('button', { name: 'Check' }).click();
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await dialog.waitFor({ state: 'detached' });

  await browser.show(server, '#/');
  await warning.getByText('No rule matches b/0').waitFor();
  await browser.show(server, '#/topics/T?tab=clients&advertised=true&acting=off');
  await page.getByRole('cell', { name: 'outer:10911' }).waitFor();
  await page.getByText('No rule matches b/0').waitFor();

  await browser.show(server, '#/brokers/a');
  await page.getByText('a/0=outer').waitFor();
  assert.equal(await warning.count(), 0);
  await register('c', '127.0.0.4:10911');
  await warning.getByText('a/0 and c/0 are both advertised as outer:10911').waitFor();

  await browser.show(server, '#/brokers');
  await page.getByRole('columnheader', { name: 'Advertised address' }).waitFor();
  assert.deepEqual(await browser.axe(), []);
  await server.call('PATCH', 'config', { 'advertise.addresses': null });
  await warning.waitFor({ state: 'detached' });
  assert.doesNotMatch(await page.locator('main').innerText(), /advertised/i);
  await browser.quiet('advertised addresses', /400.*dryRun/);
});
