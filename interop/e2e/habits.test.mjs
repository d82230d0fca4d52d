// People paste names, click twice, let the browser translate, and leave a tab open for weeks.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test("people's habits", async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  const dialog = page.getByRole('dialog');
  const save = async (value) => {
    await page.getByLabel(/^Value/).fill(value);
    const saved = page.waitForResponse((response) => response.request().method() === 'PUT');
    await page.getByRole('button', { name: 'Save' }).click();
    await saved;
  };

  await t.test('the page opts out of translation, and has its own Chinese', async () => {
    await browser.show(server, '#/brokers');
    for (const language of ['zh-CN', 'en']) {
      await page.locator('#language').click();
      await page.locator(`html[lang=${language}]`).waitFor();
      assert.equal(await page.locator('main').evaluate((main) => main.translate), false);
    }
  });

  await t.test('the names of a new key are trimmed, but not its value', async () => {
    await browser.show(server, '#/kv?add=key');
    const key = page.getByRole('textbox', { name: 'Key', exact: true });
    await page.getByRole('textbox', { name: 'Namespace', exact: true }).fill(' n ');
    await key.fill(' ');
    assert.equal(await key.evaluate((input) => input.validity.valid), false);
    await key.fill(' a b ');
    await save(' v ');
    await browser.waitForView(/kv\/n\/a/);
    assert.deepEqual((await server.call('GET', 'kv/n')).table, { 'a b': ' v ' });
  });

  await t.test('a stored key keeps its spaces', async () => {
    await server.call('PUT', 'kv/m%20/k%20', { value: 'old' });
    await browser.show(server, '#/kv/m%20/k%20');
    await save('new');
    assert.deepEqual((await server.call('GET', 'kv/m%20')).table, { 'k ': 'new' });
  });

  await t.test('a confirmation accepts a pasted name, but no other', async () => {
    await page.getByRole('button', { name: 'Delete…' }).click();
    await dialog.getByLabel(/to confirm/).fill(' k');
    await dialog.locator('.primary:enabled').waitFor();
    await dialog.getByLabel(/to confirm/).fill('k k');
    await dialog.locator('.primary:disabled').waitFor();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
  });

  await t.test('a dialog survives a double click on its button, and one click outside closes it', async () => {
    await page.locator('#account').click();
    await dialog.waitFor();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    await dialog.getByRole('button', { name: 'Close' }).click({ trial: true });
    await page.mouse.click(5, 300);
    await dialog.waitFor({ state: 'detached' });
  });

  await t.test('signing in works after an upgrade has removed the files of the page', async () => {
    await browser.context.clearCookies();
    await page.reload();
    await browser.allViews();
    await page.route('**/*.js', (route) => route.fulfill({ status: 404 }));
    await page.locator('#account').click();
    await page.getByPlaceholder('Token').fill(server.token);
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await page.getByRole('button', { name: 'Account: token:admin' }).waitFor();
    await page.unroute('**/*.js');
  });

  await t.test('a pause keeps the date on a stale verdict', async () => {
    await server.call('PUT', 'brokers/a/members/0', { clusterName: 'c', brokerAddr: '127.0.0.1:1' });
    await browser.show(server, '#/');
    await page.locator('.verdict').waitFor();
    const dated = page.getByRole('heading', { name: /^At \d/ });
    await page.route('**/api/v1/overview', (route) => route.abort());
    await server.call('PUT', 'brokers/b/members/0', { clusterName: 'c', brokerAddr: '127.0.0.1:2' });
    await dated.waitFor();
    await page.keyboard.press('p');
    await page.getByText('Paused since').first().waitFor();
    assert.equal(await dated.count(), 1);

    await page.unroute('**/api/v1/overview');
    await page.reload();
  });

  await t.test('in an outage, the verdict of a paused page has the date of the pause', async () => {
    await page.locator('.verdict').waitFor();
    const pausedAt = await page.evaluate(async () => {
      const load = (file) => import(new URL(file, document.querySelector('script[type=module]').src));
      const anHourAgo = Date.now() - 3_600_000;
      (await load('lib/live.js')).store.pause(anHourAgo);
      return (await load('lib/format.js')).time(anHourAgo);
    });
    await server.stop();
    await page.getByRole('heading', { name: `At ${pausedAt}:` }).waitFor();
  });
});
