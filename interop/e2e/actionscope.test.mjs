// An action hits only what the user named, and its dry run predicts it.

import assert from 'node:assert/strict';
import test from 'node:test';
import { operations } from '../../static/lib/openapi.js';
import { Server } from './lib/server.mjs';
import { register, stage } from './lib/stage.mjs';
import { actAsConsole } from './lib/traffic.mjs';

const prefilledText = (form) => form.locator('.in').evaluateAll((fields) => fields.map(({ value }) => value).join(''));

test('the scope of actions', async (t) => {
  const peer = await Server.start();
  t.after(() => peer.stop());
  const { server, browser, page } = await stage(t, ['--peers', peer.remoting]);
  await register(server, { name: 'svc', port: 1, queues: { Orders: 4 } });
  await server.call('PUT', 'kv/n/k', { value: 'v' });
  const dialog = page.getByRole('dialog');
  const press = (name) => dialog.getByRole('button', { name, exact: true }).click();
  const spec = await (await fetch(`${server.base}/openapi.json`)).json();
  const withInput = operations(spec)
    .filter(([tag]) => tag !== 'console') // a plain node does not offer these
    .flatMap(([, list]) => list)
    .filter(({ path, body }) => body || (path.includes('{') && !path.includes('{group}')));

  for (const { id, method, path } of withInput) {
    const isRead = method === 'GET' || path.endsWith('routes/query');
    await t.test(`${id} ${isRead ? 'works as prefilled' : 'begins empty'}`, async () => {
      await browser.show(server, `#/api?${new URLSearchParams({ op: id, q: path })}`);
      const form = page.locator('.api-request');
      await form.waitFor();
      if (isRead) {
        await page.locator('.api-request:valid').getByRole('button', { name: 'Send' }).click();
        assert.equal(await form.getByText(/^Response \d/).innerText(), 'Response 200');
      } else {
        assert.equal(await prefilledText(form), '');
      }
    });
  }

  await t.test('Unregister spares a successor', async () => {
    await browser.show(server, '#/brokers/svc');
    await page.getByRole('button', { name: 'Unregister…' }).click();
    await dialog.getByLabel(/to confirm/).fill('svc');
    await server.call('DELETE', 'brokers/svc/members/0');
    await page.getByText('Not registered').waitFor();
    await register(server, { name: 'svc', port: 2, queues: { Orders: 4 } });
    await page.locator('.members').getByText('127.0.0.1:2').waitFor();
    await press('Unregister');
    await dialog.getByRole('alert').waitFor();
    assert.ok((await server.dump()).includes('member C svc 0 127.0.0.1:2'));
    await press('Cancel');
  });

  await t.test('the deletion of a key spares a newer value', async () => {
    await browser.show(server, '#/kv/n/k');
    await page.getByRole('button', { name: 'Delete…' }).click();
    await dialog.getByLabel(/to confirm/).fill('k');
    await server.call('PUT', 'kv/n/k', { value: 'newer' });
    await press('Delete');
    await dialog.getByRole('alert').waitFor();
    assert.equal((await server.call('GET', 'kv/n/k')).value, 'newer');
    await press('Cancel');
  });

  await t.test('a setting shows what it would replace, and a check holds only for its value', async () => {
    await browser.show(server, '#/config?q=productEnvName');
    await page.getByLabel('Change productEnvName').click();
    await dialog.getByRole('textbox').fill('checked');
    await server.call('PATCH', 'config', { productEnvName: 'theirs' });
    await dialog.getByText('the value was changed to theirs').waitFor();
    await page.route(/config\?dryRun/, async (route) => {
      await dialog.getByRole('textbox').fill('unchecked');
      await route.continue();
    });
    await Promise.all([page.waitForResponse(/config\?dryRun/), press('Check')]);
    assert.equal(await dialog.locator('.primary:enabled').innerText(), 'Check');
    await press('Cancel');
  });

  await peer.stop();
  for (const [view, action, name] of [
    ['brokers/svc', 'Stop writes', 'svc'],
    ['brokers/svc', 'Allow writes'],
    ['topics/Orders', 'Delete', 'Orders'],
    ['kv/n/k', 'Delete', 'k'],
  ]) {
    await t.test(`${view}: ${action} predicts and reports a peer that is down`, async () => {
      await browser.show(server, `#/${view}`);
      const before = await server.dump();
      await page.getByRole('button', { name: `${action}…` }).click();
      await dialog.getByText(`The change would fail on ${peer.remoting}.`).waitFor();
      assert.deepEqual(await server.dump(), before);
      if (name) await dialog.getByLabel(/to confirm/).fill(name);
      await press(action);
      await dialog.getByText('Changed on 1 of 2').waitFor();
      await Promise.all([page.waitForResponse(/fanout/), press('Try again')]);
      await dialog.getByRole('button', { name: 'Try again' }).waitFor();
      await press('Close');
    });
  }
  await browser.quiet('actions', /404|409|412/);
});

test("the console's changes begin empty", async (t) => {
  const { server, browser, page } = await stage(t);
  await register(server, { name: 'svc', port: 1, queues: { Orders: 4 } });
  await actAsConsole(page, { readOnly: false });
  await page.reload();
  const spec = await (await fetch(`${server.base}/openapi.json`)).json();
  const [, ofConsole] = operations(spec).find(([tag]) => tag === 'console');
  const changes = ofConsole.filter(({ method }) => method !== 'GET');
  assert.notEqual(changes.length, 0);
  for (const { id, path } of changes) {
    await browser.show(server, `#/api?${new URLSearchParams({ op: id, q: path })}`);
    const form = page.locator('.api-request');
    await form.locator('.in').first().waitFor();
    assert.equal(await prefilledText(form), '', id);
  }
});
