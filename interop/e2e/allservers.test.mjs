// The dialogs change all name servers, show the result for each, and pages say where a wipe has reached only some.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('changes on all name servers', async (t) => {
  let peer = await Server.start();
  t.after(() => peer.stop());
  const server = await Server.start({ flags: ['--peers', peer.remoting] });
  t.after(() => server.stop());
  for (const node of [server, peer]) {
    const broker = new Broker(node.remoting, {
      cluster: 'c',
      name: 'a',
      addr: '127.0.0.2:10911',
      timeoutMillis: 600_000,
    });
    t.after(() => broker.stop());
    await broker.serve({ Keep: {}, Drop: {} }).register();
    broker.live();
  }
  const browser = await Browser.open({});
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);

  const dialog = page.getByRole('dialog');
  const press = (name) => dialog.getByRole('button', { name, exact: true }).click();
  const type = (name) => dialog.getByLabel(/to confirm/).fill(name);
  const writePerms = () => Promise.all([server, peer].map(async (x) => (await x.call('GET', 'brokers/a')).writePerm));
  const closeAfterSuccess = async () => {
    await dialog.getByRole('row', { name: `${peer.remoting} done` }).waitFor();
    await dialog.getByRole('row', { name: 'This server done' }).waitFor();
    assert.equal(await dialog.getByRole('alert').count(), 0);
    await press('Close');
    await dialog.waitFor({ state: 'detached' });
  };
  /** Presses a button and checks the request, which interop/scenarios/maintenance.py sends to real brokers. */
  const expectRequest = async (name, method) => {
    const [request] = await Promise.all([page.waitForRequest(/write-perm(?!.*dryRun)/), press(name)]);
    assert.equal(
      `${request.method()} ${request.url()}`,
      `${method} ${server.base}/api/v1/brokers/a/write-perm?fanout=peers`,
    );
  };

  await t.test('writes are stopped and allowed on both', async () => {
    await browser.show(server, '#/brokers/a');
    await page.locator('#wipe').click();
    assert.ok(await dialog.getByLabel('On all name servers').isChecked());
    await dialog.getByText('2 topics lose their last writable master').waitFor();
    assert.deepEqual(await dialog.getByRole('listitem').allTextContents(), ['Drop', 'Keep']);
    assert.deepEqual(await browser.axe(), []);
    await type('a');
    await expectRequest('Stop writes', 'DELETE');
    await closeAfterSuccess();
    assert.deepEqual(await writePerms(), ['wiped', 'wiped']);
    await page.locator('#restore').click();
    await expectRequest('Allow writes', 'PUT');
    await closeAfterSuccess();
    assert.deepEqual(await writePerms(), ['granted', 'granted']);
  });

  await t.test('a node that has left DNS is named', async () => {
    const json = { results: [{ peer: peer.remoting }], departedPeers: ['127.0.0.9:9876'] };
    const headers = { 'Namesrv-Epoch': 'e' };
    await page.route(/write-perm(?!.*dryRun)/, (route) => route.fulfill({ json, headers }), { times: 1 });
    await page.locator('#wipe').click();
    await type('a');
    await press('Stop writes');
    await dialog.getByText('127.0.0.9:9876 has recently left DNS').waitFor();
    await closeAfterSuccess();
  });

  await t.test('a wipe on one of two is reported, and can be completed', async () => {
    await page.locator('#wipe').click();
    await dialog.getByLabel('On all name servers').uncheck();
    await type('a');
    await press('Stop writes');
    await page.getByText('are stopped on 1 of 2 name servers').waitFor();
    assert.deepEqual(await writePerms(), ['wiped', 'granted']);
    assert.deepEqual(await browser.axe(), []);
    await browser.show(server, '#/brokers');
    await page.getByRole('row', { name: /stopped on 1 of 2/ }).waitFor();
    await browser.show(server, '#/peers');
    await page.getByText('are stopped on 1 of 2 name servers').waitFor();
    assert.equal(await page.getByText('in sync').count(), 0);
    await browser.show(server, '#/brokers/a');
    await page.locator('#wipe').click();
    await type('a');
    await press('Stop writes');
    await closeAfterSuccess();
    await page.getByText('are stopped on 1 of 2 name servers').waitFor({ state: 'detached' });
  });

  await t.test('a topic is deleted on both', async () => {
    await browser.show(server, '#/topics/Drop');
    await page.locator('main .btn.danger').first().click();
    await type('Drop');
    await press('Delete');
    await closeAfterSuccess();
    await assert.rejects(peer.call('GET', 'topics/Drop'), /404/);
  });

  /** Makes a change while the peer is down, and repeats it when the peer is back. */
  const repeatAfterOutage = async (change) => {
    await peer.stop({ keep: true });
    await change();
    await dialog.getByRole('heading', { name: 'Changed on 1 of 2 name servers' }).waitFor();
    await dialog.getByRole('alert').getByText(peer.remoting).waitFor();
    assert.deepEqual(await browser.axe(), []);
    peer = await Server.start({ ...peer.ports, dir: peer.dir });
    await press('Try again');
    await closeAfterSuccess();
  };

  await t.test('a key that missed the peer is saved again', async () => {
    await browser.show(server, '#/kv/n?add=key&name=k');
    await page.getByLabel(/^Value/).fill('v');
    await repeatAfterOutage(() => page.getByRole('button', { name: 'Save' }).click());
    assert.equal((await peer.call('GET', 'kv/n/k')).value, 'v');
  });

  await t.test('so is its deletion, although this server no longer has it', async () => {
    await page.getByRole('button', { name: 'Delete…' }).click();
    await type('k');
    await repeatAfterOutage(() => press('Delete'));
    await assert.rejects(peer.call('GET', 'kv/n/k'), /404/);
  });

  await browser.quiet('changes on all name servers', /404/);
});
