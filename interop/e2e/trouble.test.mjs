// Failures while a page is open: responses that fail or come late, concurrent changes by
// others, and fast users. No input and no message may be lost.
import test from 'node:test';
import assert from 'node:assert/strict';
import { Browser } from './lib/browser.mjs';
import { Broker } from './lib/broker.mjs';
import { Server } from './lib/server.mjs';
import { until } from './lib/wait.mjs';

test('trouble while a page is open', async (t) => {
  let server = await Server.start();
  t.after(() => server.stop());
  let b = new Broker(server.remoting, { cluster: 'C', name: 'broker-a', id: 0, addr: '10.0.0.1:10911' }).serve({ Keep: {}, Other: {} });
  await b.register();
  b.live();
  t.after(() => b.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  const text = page.getByLabel(/^Value/);
  await browser.show(server, '#/');

  await t.test('a new key that is there already can be overwritten', async () => {
    await server.call('PUT', 'kv/NS/taken', { value: 'theirs' });
    await browser.show(server, '#/kv/NS?add=key');
    await page.getByLabel('Key', { exact: true }).fill('taken');
    await text.fill('mine');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.locator('#keep-mine').click();
    await until('my value', async () => (await server.call('GET', 'kv/NS/taken')).value === 'mine');
    await browser.waitForView('#/kv/NS/taken');
  });

  await t.test('what is typed into a key outlives a read that fails', async () => {
    await server.call('PUT', 'kv/NS/other', { value: '1' });
    await browser.show(server, '#/kv/NS/taken');
    await text.fill('half a sentence');
    let failed;
    const failing = new Promise((resolve) => { failed = resolve; });
    await page.route('**/api/v1/kv/NS/taken', (r) => {
      failed();
      return r.abort();
    });
    await server.call('PUT', 'kv/NS/other', { value: '2' });
    await failing;
    await page.waitForTimeout(500);
    assert.equal(await text.inputValue(), 'half a sentence');
    await page.unroute('**/api/v1/kv/NS/taken');
  });

  await t.test('what is typed into a key outlives the key', async () => {
    await browser.show(server, '#/kv/NS/taken');
    await text.fill('half a sentence');
    await server.call('DELETE', 'kv/NS/taken');
    await page.getByRole('button', { name: 'Compare' }).click();
    await page.getByText('The key has been removed').waitFor();
    assert.equal(await text.inputValue(), 'half a sentence');
    await page.getByRole('button', { name: 'Use the server’s value' }).click();
    await browser.waitForView('#/kv/NS');
    await browser.show(server, '#/kv/NS/taken');
    await page.getByText('This key is not set').waitFor();
  });

  await t.test('a setting that was checked is applied only if nothing has moved since', async () => {
    await browser.show(server, '#/config?q=scanNotActive');
    await page.getByRole('button', { name: 'Change scanNotActiveBrokerInterval' }).click();
    const dialog = page.locator('dialog');
    await dialog.getByLabel(/^Value/).fill('4000');
    await dialog.getByRole('button', { name: 'Check' }).click();
    await dialog.getByText('take effect immediately').waitFor();
    const reread = page.waitForResponse((r) => r.url().endsWith('/api/v1/config') && r.request().method() === 'GET');
    await server.call('PATCH', 'config', { scanNotActiveBrokerInterval: '6000' }, { 'Content-Type': 'application/merge-patch+json' });
    await reread;
    await page.waitForTimeout(500);
    await dialog.getByRole('button', { name: 'Apply' }).click();
    await dialog.getByText('Another user has changed the settings').waitFor();
    assert.equal((await server.call('GET', 'config')).items.find((i) => i.key === 'scanNotActiveBrokerInterval').value, '6000');
    await dialog.getByRole('button', { name: 'Check' }).click();
    await dialog.getByRole('button', { name: 'Apply' }).click();
    await until('my value', async () => (await server.call('GET', 'config')).items.find((i) => i.key === 'scanNotActiveBrokerInterval').value === '4000');
  });

  await t.test('older changes, asked for by an impatient hand, and again when they did not come', async () => {
    for (let i = 0; i < 230; i++) assert.equal((await b.declare('Often', { write: 1 + i % 7 })).code, 0);
    await page.goto('about:blank');
    await browser.show(server, '#/events?topic=Often');
    const shown = () => page.locator('article.event').count();
    const older = page.getByRole('button', { name: 'Older changes' });
    await until('the first page', async () => await shown() === 100);
    let asked = 0;
    await page.route('**/api/v1/events?*after=*', async (r) => {
      if (++asked === 1) return r.abort();
      await new Promise((resolve) => { setTimeout(resolve, 300); });
      return r.continue();
    });
    await older.click();
    await page.locator('main .problem.bad', { hasText: /cannot be reached/i }).waitFor();
    await older.dblclick();
    await until('the second page', async () => await shown() > 100);
    await page.waitForTimeout(1000);
    assert.equal(await shown(), 200);
    const revisions = await page.locator('article.event > header > span.mono').allInnerTexts();
    assert.equal(new Set(revisions).size, revisions.length, 'nothing is listed twice');
    await page.unroute('**/api/v1/events?*after=*');
  });

  await t.test('what came while the page was open can all be seen', async () => {
    await browser.show(server, '#/events?topic=Seen');
    await page.getByText('No changes').waitFor();
    for (let i = 0; i < 260; i++) assert.equal((await b.declare('Seen', { write: 1 + i % 7 })).code, 0);
    const older = page.getByRole('button', { name: 'Older changes' });
    await older.click({ timeout: 10_000 });
    await until('all of them', async () => await page.locator('article.event').count() >= 260);
    assert.equal(await older.count(), 0);
  });

  await t.test('two filters of names, typed fast', async () => {
    await browser.show(server, '#/events');
    await page.evaluate(() => {
      for (const [label, word] of [['Topic', 'Se'], ['Broker', 'broker-a']]) {
        const box = document.querySelector(`main input[aria-label=${label}]`);
        box.value = word;
        box.dispatchEvent(new Event('input', { bubbles: true }));
      }
    });
    await page.waitForFunction(() => location.hash.includes('broker=broker-a'));
    assert.equal(await page.locator('main input[aria-label=Topic]').inputValue(), 'Se');
    assert.match(page.url(), /topic=Se/);
  });

  await t.test('the Enter that ends a word in another script chooses nothing', async () => {
    await browser.show(server, '#/topics');
    await page.locator('#search').click();
    await page.locator('#search[role=combobox]').waitFor();
    await page.keyboard.type('Keep');
    await page.getByRole('option').first().waitFor();
    await page.evaluate(() => document.getElementById('search').dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', isComposing: true, bubbles: true, cancelable: true })));
    await page.waitForTimeout(200);
    assert.match(page.url(), /#\/topics$/);
    assert.equal(await page.locator('#search').inputValue(), 'Keep');
    await page.keyboard.press('Escape');
  });

  await t.test('changes during a restart are missing in the list, which says so', async () => {
    await browser.show(server, '#/events');
    const { epoch } = await server.call('GET', 'version');
    await server.stop({ keep: true });
    b.stop();
    server = await Server.start({ ...server.ports, dir: server.dir });
    b = new Broker(server.remoting, { cluster: 'C', name: 'broker-a', id: 0, addr: '10.0.0.1:10911' }).serve({ Keep: {}, Other: {} });
    await b.register();
    b.live();
    await until('the new process', async () => !(await page.locator('.rev').innerText()).startsWith(epoch));
    await page.getByText(/Some changes before .* were missed/).waitFor();
  });

  await t.test('a page that was opened while the server was away comes when it is back', async () => {
    await browser.allViews();
    await server.stop({ keep: true });
    await page.locator('.pill', { hasText: 'Live' }).waitFor({ state: 'detached' });
    await browser.show(server, '#/api');
    await page.getByText('This page tries again when the server is back.').waitFor();
    server = await Server.start({ ...server.ports, dir: server.dir });
    await page.getByText('Which topics lack a writable master or readable queues, and why').waitFor();
  });
  await browser.quiet('the end', /404|412|503|Failed to load resource|WebSocket connection|ERR_CONNECTION/);
});
