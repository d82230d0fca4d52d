// Behind a load balancer or a gateway, the page claims nothing false.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { balancer } from './lib/proxy.mjs';
import { Server } from './lib/server.mjs';

const member = {
  clusterName: 'c',
  brokerAddr: '127.0.0.1:1',
  heartbeatTimeoutMillis: 600_000,
  topicConfigTable: { Orders: { readQueueNums: 4, writeQueueNums: 4 } },
};

test('behind a balancer', async (t) => {
  const start = async (...flags) => {
    const server = await Server.start({ flags });
    t.after(() => server.stop());
    return server;
  };
  const first = await start();
  const second = await start();
  const closed = await start('--auth-anonymous-role', 'none');
  let choose = () => first;
  const door = await balancer((request) => choose(request));
  t.after(() => door.close());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  const press = (name) => page.getByRole('button', { name, exact: true }).click();
  const expectAlert = (text) => page.getByRole('alert').getByText(text).waitFor();

  await t.test('a link for another node is not just called used', async () => {
    const { url } = await second.call('POST', 'session/link');
    await page.goto(url.replace(second.base, door.base));
    await expectAlert('another server behind a load balancer');
  });

  await t.test('a lost sign-in names sticky sessions, with which it works', async () => {
    await page.getByPlaceholder('Token').fill(first.token);
    for (const next of [second, closed]) {
      choose = ({ url }) => (url.endsWith('/session') ? first : next);
      await Promise.all([page.waitForResponse(/whoami/), press('Sign in')]);
      await expectAlert('sticky sessions');
    }
    choose = () => first;
    await press('Sign in');
    await page.getByRole('button', { name: 'Account: token:admin' }).waitFor();
  });

  await t.test("a gateway's own response to a change is an error", async () => {
    await browser.show(door, '#/kv/n?add=key&name=k');
    await page.getByLabel(/^Value/).fill('v');
    for (const response of [{ contentType: 'text/html', body: '<p>Blocked' }, { json: { code: 403 } }]) {
      await page.route('**/v1/kv/n/k', (route) => route.fulfill(response), { times: 1 });
      await Promise.all([page.waitForResponse('**/v1/kv/n/k'), press('Save')]);
      await expectAlert('A proxy in front of the server');
    }
  });

  await t.test("a gateway's 404 does not mean that a key is not set", async () => {
    await first.call('PUT', 'kv/n/hidden', { value: 'v' });
    await page.route('**/v1/kv/n/hidden', (route) => route.fulfill({ status: 404, body: 'No such backend' }));
    await browser.show(door, '#/kv/n/hidden');
    await page.getByText('No such backend').waitFor();
  });

  await t.test('the feed follows the reads away from a drained node, and only then', async () => {
    await first.call('PUT', 'brokers/on-first/members/0', member);
    await second.call('PUT', 'brokers/on-second/members/0', member);
    await page.mouse.move(0, 0); // a table holds its rows still under the pointer
    await browser.show(door, '#/brokers');
    await page.getByRole('row', { name: /on-first/ }).waitFor();
    let reconnects = 0;
    page.on('websocket', () => reconnects++);
    choose = () => second;
    await page.waitForResponse(/v1\/overview/);
    await page.waitForResponse(/v1\/overview/);
    assert.equal(reconnects, 0);

    await first.call('PUT', 'drain');
    await page.getByRole('status').getByText('a load balancer chose another server').waitFor();
    await page.getByRole('row', { name: /on-second/ }).waitFor();
    assert.deepEqual(await browser.dump(), await second.dump());
  });
});
