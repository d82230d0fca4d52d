// What a small cluster looks like on a laptop.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { rewrite } from './lib/browser.mjs';
import { register, stage } from './lib/stage.mjs';
import { actAsConsole } from './lib/traffic.mjs';

/** @param {Element} element */
const colourOf = (element) => getComputedStyle(element).color;

test('a laptop', async (t) => {
  const { server, browser, page } = await stage(t);
  await page.setViewportSize({ width: 1366, height: 700 });
  for (let n = 0; n < 12; n++) {
    await register(server, { name: `b${Math.floor(n / 2)}`, id: n % 2, port: n + 1, queues: { Orders: 4 } });
  }

  await t.test('the menu stays in place', async () => {
    await browser.show(server, '#/');
    const link = page.getByRole('link', { name: /12 in 6 sets/ });
    const before = await link.boundingBox();
    await browser.show(server, '#/brokers');
    assert.deepEqual(await link.boundingBox(), before);
  });

  await t.test('members that are not probed share one notice', async () => {
    await browser.show(server, '#/brokers/b0');
    assert.match(await page.getByText('not probed').innerText(), /^Members 0, 1 registered/);
  });

  await t.test('the chosen theme wins over that of the system', async () => {
    const inks = { light: 'rgb(26, 28, 30)', dark: 'rgb(234, 235, 237)' };
    for (const colorScheme of ['dark', 'light']) {
      await page.emulateMedia({ colorScheme });
      for (const theme of ['dark', 'light', '']) {
        await page.evaluate((name) => document.documentElement.setAttribute('data-theme', name), theme);
        assert.equal(await page.locator('body').evaluate(colourOf), inks[theme || colorScheme]);
      }
    }
  });

  await t.test('only an incident that has ended is grey on the timeline', async () => {
    const ago = (minutes) => new Date(Date.now() - minutes * 60_000).toISOString();
    const trouble = [
      { level: 'bad', from: ago(50), to: ago(40), what: { template: 'Earlier trouble' } },
      { level: 'bad', from: ago(20), what: { template: 'Present trouble' } },
    ];
    await rewrite(page, '**/api/v1/timeline*', (timeline) => ({ ...timeline, trouble }));
    await browser.show(server, '#/');
    const grey = await page.locator('.axis').evaluate(colourOf);
    assert.equal(await page.getByText(/^Earlier trouble \(until .+\)$/).evaluate(colourOf), grey);
    assert.notEqual(await page.getByText(/^Present trouble$/).evaluate(colourOf), grey);
  });

  await t.test('the timeline gives no end to a problem that another period hides', async () => {
    const [first, second, third, end] = [55, 40, 25, 10].map((minutes) => new Date(Date.now() - minutes * 60_000));
    const trouble = [
      { level: 'warn', from: first, to: second, what: { template: 'Small trouble' } },
      { level: 'bad', from: second, to: third, what: { template: 'Worse trouble' } },
      { level: 'warn', from: third, to: end, what: { template: 'Nothing saved' } },
    ];
    await rewrite(page, '**/api/v1/timeline*', (timeline) => ({ ...timeline, trouble }));
    await page.reload();
    const grey = await page.locator('.axis').evaluate(colourOf);
    for (const label of [/^Small trouble$/, /^Worse trouble$/, /^Nothing saved \(until .+\)$/]) {
      assert.equal(await page.getByText(label).evaluate(colourOf), grey);
    }
  });

  await t.test('many events leave the timeline on the screen during an incident', async () => {
    await server.call('DELETE', 'brokers/b0/write-perm');
    await rewrite(page, '**/api/v1/overview', (overview) => ({
      ...overview,
      news: Array.from({ length: 8 }, (_, n) => ({ ...overview.news[0], revision: String(n) })),
    }));
    await page.reload();
    await page.locator('.news li').nth(7).waitFor();
    const { y, height } = await page.locator('.strip').boundingBox();
    assert.ok(y + height <= 700, `it ends at ${y + height} px`);
  });

  await t.test('so do long events in a higher window', async (subtest) => {
    const laptop = page.viewportSize();
    subtest.after(() => page.setViewportSize(laptop));
    const what = { template: 'An event that takes several lines. '.repeat(4) };
    await rewrite(page, '**/api/v1/overview', (overview) => ({
      ...overview,
      news: Array.from({ length: 8 }, (_, n) => ({ ...overview.news[0], what, revision: String(n) })),
    }));
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.reload();
    await page.locator('.news li').nth(7).waitFor();
    const { y, height } = await page.locator('.axis').boundingBox();
    assert.ok(y + height <= 900, `it ends at ${y + height} px`);

    await page.setViewportSize({ width: 1100, height: 900 });
    const hidden = await page.locator('.news').evaluate((card) => card.scrollHeight - card.clientHeight);
    assert.equal(hidden, 0, 'in a single column, the events keep their height');
  });

  await t.test('a console shows consumer groups beside message types', async () => {
    const broker = new Broker(server.remoting, { cluster: 'C', name: 'typed', id: 0, addr: '127.0.0.1:99' });
    await broker.serve({ 'order-payment-result-notify': {}, Stock: { type: 'FIFO', order: true } }).register();
    t.after(() => broker.stop());
    await actAsConsole(page, { readOnly: false });
    await page.goto('about:blank');
    await browser.show(server, '#/topics');
    for (const name of ['Message type', 'Consumer groups']) await page.getByRole('columnheader', { name }).waitFor();
  });
});
