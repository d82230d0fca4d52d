// The pages of a console: consumer groups, traffic beside topics and brokers, and changes of
// topics. Its part of the API is invented, see lib/traffic.mjs.
import test from 'node:test';
import assert from 'node:assert/strict';
import { Browser } from './lib/browser.mjs';
import { demo } from './lib/demo.mjs';
import { Server } from './lib/server.mjs';
import { actAsConsole } from './lib/traffic.mjs';
import { until } from './lib/wait.mjs';

const views = ['#/groups', '#/groups?state=look', '#/groups/order-svc', '#/groups/cache-refresh', '#/groups/search-index', '#/groups/nobody', '#/topics', '#/topics/OrderCreated', '#/brokers', '#/brokers/broker-a', '#/brokers/broker-c', '#/kv', '#/config'];

test('a console', async (t) => {
  const server = await Server.start({ flags: ['--peers', '10.0.0.1:9876;10.0.0.2:9876'] });
  t.after(() => server.stop());
  const fleet = await demo(server, { topics: 60 });
  t.after(() => fleet.forEach((b) => b.stop()));
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  const main = page.locator('main');

  await t.test('a plain name server has none of it', async () => {
    await browser.show(server, '#/topics/OrderCreated');
    await browser.allViews(); // which are loaded ahead
    for (const view of ['#/topics', '#/brokers', '#/brokers/broker-a']) await browser.show(server, view);
    assert.equal(await page.getByRole('link', { name: 'Groups' }).count(), 0);
    assert.equal(await page.getByRole('link', { name: 'Connections' }).count(), 1);
    assert.deepEqual(browser.requests.filter((url) => /\/traffic\/|groups?\b|consumers|health\.js|topicform/.test(url)), []);
    await browser.show(server, '#/groups');
    await main.getByText('Not available').waitFor();
    browser.complaints.splice(0); // the refused request
  });

  const changes = await actAsConsole(page);
  await page.reload();

  for (const [lang, colorScheme] of [['en', 'light'], ['zh-CN', 'dark']]) {
    await t.test(`every view, ${lang}, ${colorScheme}`, async () => {
      await page.emulateMedia({ colorScheme });
      if (await page.evaluate(() => document.documentElement.lang) !== lang) await page.locator('#language').click();
      for (const view of views) {
        await browser.show(server, view);
        assert.deepEqual(await browser.axe(), [], view);
        assert.doesNotMatch(await main.innerText(), /undefined|\[object|NaN|Invalid Date/, view);
        await browser.quiet(view, /404/);
      }
    });
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await page.locator('#language').click();

  await t.test('groups that need a look come first', async () => {
    await browser.show(server, '#/groups');
    const names = () => page.locator('.dt tbody th a').allInnerTexts();
    assert.deepEqual(await names(), ['coupon-svc', 'refund-svc', 'billing', 'order-svc', 'search-index', 'audit-svc', 'cache-refresh', 'grpc-orders', 'old-report']);
    await main.getByText('4 min left').waitFor();
    await main.getByText('without broker-c').waitFor();
    await main.getByText(/^as of /).waitFor();
    await page.getByRole('button', { name: /Needs attention/ }).click();
    assert.deepEqual(await names(), ['coupon-svc', 'refund-svc', 'billing']);
    await main.getByRole('searchbox').fill('bill');
    assert.deepEqual(await names(), ['billing']);
  });

  await t.test('the page asks again while it can be seen', async () => {
    const asked = () => browser.requests.filter((url) => url.includes('/api/v1/groups?')).length;
    const before = asked();
    await until('a second request', () => asked() > before + 1);
  });

  await t.test('one group, with the command for what is left out', async () => {
    await browser.show(server, '#/groups/order-svc');
    await main.getByText('The group is catching up, with about 4 min to go.').waitFor();
    await main.getByText("sh bin/mqadmin queryMsgByKey -n '10.0.0.1:9876;10.0.0.2:9876' -t %DLQ%order-svc -k KEY").waitFor();
    assert.ok(await main.getByText('sh bin/mqadmin consumerStatus').count() > 1, 'several commands share a label');
    assert.deepEqual(await browser.axe(), [], 'with the commands, which arrive after the rest of the page');
    await main.getByText('10.0.0.33:51022 · JAVA · 5.5.0').waitFor();
    await browser.show(server, '#/groups/nobody');
    await main.getByRole('link', { name: 'order-svc' }).click();
    await browser.waitForView('#/groups/order-svc');
  });

  await t.test('what brokers say stands beside topics and brokers', async () => {
    await browser.show(server, '#/topics?q=OrderCreated');
    await main.getByText('90,112').waitFor();
    assert.equal(await page.locator('.rev').count(), 0, 'a console shows no revision');
    await browser.show(server, '#/topics/OrderCreated');
    await main.getByText('90,112 messages behind').waitFor();
    await browser.show(server, '#/brokers/broker-a');
    await main.getByText('71% · 71.6 GiB free').waitFor();
    await main.getByText(/Slave 1 has no /).waitFor();
    await browser.show(server, '#/brokers/broker-c');
    await main.getByText(/not reachable from here/).waitFor();
  });

  await t.test('nothing of the name servers can be changed', async () => {
    for (const view of ['#/brokers/broker-a', '#/brokers/pay-c', '#/kv', '#/config']) {
      await browser.show(server, view);
      assert.equal(await page.locator('main .btn.danger, main .btn.primary, main .dt tbody button:not([aria-label^="Copy"])').count(), 0, view);
    }
    assert.equal(await page.getByRole('link', { name: 'Connections' }).count(), 0);
  });

  const dialog = page.locator('dialog');
  await t.test('a new topic on all brokers, and again what failed', async () => {
    await browser.show(server, '#/topics');
    await page.locator('#new-topic').click();
    await dialog.getByLabel('Name', { exact: true }).fill('Fresh');
    await dialog.getByLabel('Write queues').fill('4');
    await dialog.getByLabel('Message type').selectOption('FIFO');
    await dialog.getByRole('button', { name: 'Check' }).click();
    await dialog.getByText('Planned steps:').waitFor();
    assert.deepEqual(await browser.axe(), []);
    await dialog.getByRole('button', { name: 'Create' }).click();
    await dialog.getByText('connection refused').waitFor();
    assert.deepEqual(await browser.axe(), []);
    await dialog.getByRole('button', { name: 'Try again' }).click();
    await dialog.getByText('All steps completed.').waitFor();
    await dialog.getByRole('button', { name: 'Close' }).click();
    await dialog.waitFor({ state: 'detached' });
    const body = { writeQueueNums: 4, readQueueNums: 8, perm: 6, messageType: 'FIFO', clusterNames: ['DefaultCluster'] };
    assert.deepEqual(changes.splice(0), [
      { method: 'PUT', topic: 'Fresh', dryRun: true, createOnly: 'true', body },
      { method: 'PUT', topic: 'Fresh', dryRun: false, createOnly: 'true', body },
      { method: 'PUT', topic: 'Fresh', dryRun: false, body: { clusterNames: body.clusterNames } },
    ]);
  });

  for (const [lang, refused, after] of [['zh-CN', '已拒绝，未做任何更改。', '写队列 4 / 读队列 4'], ['en', 'Refused. Nothing was changed.', '4 write / 4 read queues']]) {
    const submit = dialog.locator('.btn.primary');
    await t.test(`a new topic never replaces one, ${lang}`, async () => {
      await page.locator('#language').click();
      await page.waitForFunction((tag) => document.documentElement.lang === tag, lang);
      await browser.show(server, '#/topics');
      await page.locator('#new-topic').click();
      await dialog.locator('input.mono').fill('OrderCreated');
      await submit.click();
      await dialog.getByRole('alert').getByText('already exists').waitFor();
      assert.equal(await dialog.getByRole('checkbox').count(), 0);
      await page.keyboard.press('Escape');
      assert.deepEqual(changes.splice(0).map((c) => [c.dryRun, c.createOnly]), [[true, 'true']]);
      await browser.quiet('a topic that exists', /404|409/);
    });

    await t.test(`a refused change needs the override, ${lang}`, async () => {
      await browser.show(server, '#/topics/OrderCreated');
      await page.locator('#change-topic').click();
      await dialog.getByRole('spinbutton').last().fill('5');
      await submit.click();
      await dialog.getByRole('checkbox').check();
      await dialog.getByRole('spinbutton').last().fill('4'); // which withdraws the override
      await submit.click();
      await dialog.getByText(refused).waitFor();
      await dialog.getByText('50 messages are not consumed.').waitFor();
      await dialog.getByText(/On each of broker-a, broker-b|broker-a、broker-b 各自/).waitFor();
      await dialog.locator('td b', { hasText: after }).waitFor();
      assert.ok(await submit.isDisabled());
      const desktop = page.viewportSize();
      await page.setViewportSize({ width: 390, height: 844 });
      const plan = await dialog.locator('table').boundingBox();
      assert.ok(plan.x + plan.width <= 390, 'the plan fits a phone');
      await page.setViewportSize(desktop);
      assert.deepEqual(await browser.axe(), []);
      await dialog.getByRole('checkbox').check();
      await submit.click();
      await dialog.getByText(refused).waitFor({ state: 'detached' });
      await page.keyboard.press('Escape');
      assert.deepEqual(changes.splice(0).map((c) => [c.dryRun, c.force]), [[true, undefined], [true, undefined], [false, 'true']]);
    });
  }

  await t.test('a change leaves alone in what the brokers differ', async () => {
    await browser.show(server, '#/topics/OrderCreated'); // with 16 queues on one broker, 8 on the others
    await page.locator('#change-topic').click();
    await dialog.getByLabel('Permission').selectOption('read only');
    await dialog.getByRole('button', { name: 'Check' }).click();
    await dialog.getByText('Planned steps:').waitFor();
    await page.keyboard.press('Escape');
    assert.deepEqual(changes.splice(0), [{ method: 'PUT', topic: 'OrderCreated', dryRun: true, body: { perm: 4 } }]);
  });

  await t.test('a topic is deleted everywhere once its name was typed', async () => {
    await page.locator('#delete-topic').click();
    await dialog.getByText('Consumed by billing, order-svc.').waitFor();
    const button = dialog.getByRole('button', { name: 'Delete' });
    assert.ok(await button.isDisabled());
    await dialog.getByLabel('Type OrderCreated to confirm').fill('OrderCreated');
    await button.click();
    await dialog.getByRole('button', { name: 'Try again' }).click();
    await dialog.getByText('All steps completed.').waitFor();
    await dialog.getByRole('button', { name: 'Close' }).click();
    await browser.waitForView('#/topics');
    assert.deepEqual(changes.map((c) => [c.method, c.dryRun]), [['DELETE', true], ['DELETE', false], ['DELETE', false]]);
  });

  await t.test('without groups it says which brokers are silent', async () => {
    await page.route('**/api/v1/groups?*', (r) => r.fulfill({ json: { total: 0, items: [] } }));
    await browser.show(server, '#/groups');
    await main.getByText('Brokers that have not responded: 2 of 3').waitFor();
    assert.deepEqual(await browser.axe(), []);
    await main.getByRole('link', { name: 'broker-c' }).click();
    await main.getByText(/not reachable from here/).waitFor();
  });

  await t.test('two keys lead to the groups', async () => {
    await page.keyboard.press('g');
    await page.keyboard.press('g');
    await browser.waitForView('#/groups');
    await browser.quiet('the console', /404/);
  });
});
