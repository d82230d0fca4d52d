// Signing in: with a link, once; sessions outlive a restart, and a server beside this one does not
// end them.
import test from 'node:test';
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import path from 'node:path';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('signing in', async (t) => {
  let server = await Server.start();
  t.after(() => server.stop());
  const other = await Server.start();
  t.after(() => other.stop());
  const browser = await Browser.open({ viewport: { width: 1440, height: 900 } });
  t.after(() => browser.close());
  const { page } = browser;
  const isAdmin = (name = 'token:admin') => page.getByRole('button', { name: `Account: ${name}` }).waitFor();
  const linkOf = async (s) => (await s.call('POST', 'session/link')).url;

  await t.test('the page names a command that works, and the file', async () => {
    await browser.show(server, '');
    await page.locator('#account').click();
    const command = await page.getByRole('group', { name: 'Command' }).innerText();
    assert.ok(execSync(command, { encoding: 'utf8' }).startsWith(server.base + '/ui/'), command + ' leads to this server');
    await page.getByText(path.join(server.dir, 'admin-token'), { exact: true }).waitFor();
    assert.deepEqual(await browser.axe(), []);
    if (process.env.SHOTS) await page.screenshot({ path: path.join(process.env.SHOTS, 'signin.png') });
  });

  const link = await linkOf(server);
  await t.test('a link signs in once, also in an open page', async () => {
    await page.goto(link);
    await isAdmin();
    assert.equal(new URL(page.url()).hash, '#/', 'the secret has left the address');
    await page.goto(link.replace('signin=', 'again=1&signin='));
    await page.getByRole('status').getByText(/This link has been used.*still signed in/).waitFor();
    await isAdmin();
    await browser.context.clearCookies();
    await page.goto(link);
    await page.getByRole('alert').getByText('This link has been used').waitFor();
    await page.getByRole('button', { name: 'Continue without signing in' }).click();
    await page.goto(await linkOf(server));
    await isAdmin();
    await browser.quiet('links', /401/);
  });

  await t.test('another server on this host ends no session', async () => {
    await page.goto(await linkOf(other));
    await isAdmin();
    await page.goto(server.base + '/ui/');
    await isAdmin();
  });

  const restart = async () => {
    const { ports, dir } = server;
    await server.stop({ keep: true });
    server = await Server.start({ ...ports, dir });
  };
  await t.test('a restart ends no session', async () => {
    await restart();
    await page.getByText('Live', { exact: true }).waitFor();
    await isAdmin();
    assert.equal((await page.request.get(server.base + '/api/v1/whoami').then((r) => r.json())).method, 'session');
  });

  await t.test('a session that ends says so', async () => {
    await page.request.delete(server.base + '/api/v1/session');
    await restart(); // the feed finds out within half a minute, and at once when it connects again
    await page.locator('.toast').getByText('Your session has expired').waitFor();
    await isAdmin('anonymous');
  });
});
