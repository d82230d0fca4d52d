// The console's dialog for deleting a topic that two clusters share.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { demo } from './lib/demo.mjs';
import { Server } from './lib/server.mjs';
import { actAsConsole } from './lib/traffic.mjs';

test('a topic is deleted in the chosen cluster only', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const fleet = await demo(server, { topics: 20 });
  t.after(() => {
    for (const broker of fleet) broker.stop();
  });
  const other = new Broker(server.remoting, { cluster: 'Test', name: 'test-a' });
  other.serve({ OrderCreated: { read: 8, write: 8 }, Spare: { read: 1, write: 1 } });
  await other.register();
  fleet.push(other.live());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  const changes = await actAsConsole(page);
  await page.reload();

  await browser.show(server, '#/topics/OrderCreated');
  await page.locator('#delete-topic').click();
  const dialog = page.getByRole('dialog');
  const confirmation = dialog.getByLabel('Type OrderCreated to confirm');
  await confirmation.fill('OrderCreated');
  await dialog.getByRole('combobox').selectOption('Test');
  await dialog.getByText('on the brokers of cluster Test').waitFor();
  assert.equal(await confirmation.inputValue(), '', 'the confirmation was for all clusters');
  await confirmation.fill('OrderCreated '); // as pasted
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByRole('button', { name: 'Try again' }).waitFor();
  assert.deepEqual(
    changes.map((c) => [c.cluster, c.dryRun]),
    [
      [undefined, true],
      ['Test', true],
      ['Test', false],
    ],
  );
});
