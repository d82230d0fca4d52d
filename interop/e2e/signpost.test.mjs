// The signpost of a topic and the table of brokers, while one master is gone and writes to another
// broker are stopped.
import test from 'node:test';
import assert from 'node:assert/strict';
import { Broker } from './lib/broker.mjs';
import { Browser, rewrite } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('who is gone, what is stopped, and what is left', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const fleet = [];
  for (const [name, id] of [['trade-a', 0], ['trade-a', 1], ['trade-b', 0], ['solo', 0]]) {
    const b = new Broker(server.remoting, { cluster: 'TradeCluster', name, id, addr: `192.168.100.10${fleet.length + 1}:10911` });
    await b.serve(name === 'solo' ? { SoloSold: {}, SoloSent: {}, Closing: { perm: 2 } } : { OrderPaid: {}, '%RETRY%order-svc': {} }).register();
    fleet.push(b.live());
  }
  t.after(() => fleet.forEach((b) => b.stop()));
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  const says = (text) => page.locator('.says', { hasText: text }).waitFor();

  await browser.show(server, '#/topics/OrderPaid');
  await says('It has a writable master and readable queues.');
  fleet[0].stop();
  await says('1 of 2 broker sets is not writable.');
  await server.call('DELETE', 'brokers/trade-b/write-perm');
  await says('Not writable since');
  await says('Without a master, consumers may stall too. Only some of them can read from a slave');
  const row = (name) => page.locator('.post tbody tr', { hasText: name });
  assert.match(await row('trade-a').innerText(), /no master since[^]*192\.168\.100\.101:10911[^]*8 queues[^]*192\.168\.100\.102:10911 \(slave\)/);
  assert.deepEqual(await browser.axe(), []);
  await browser.show(server, '#/topics');
  await page.locator('main .dt tbody tr', { hasText: 'OrderPaid' }).getByText('not writable').waitFor();
  await browser.show(server, '#/topics/OrderPaid?tab=clients');
  for (const words of ['has no master', '没有主节点']) { // the server's
    await page.locator('main li', { hasText: words }).waitFor();
    await page.locator('#language').click();
  }
  await browser.show(server, '#/topics/OrderPaid');
  await row('trade-b').getByRole('button', { name: 'allow again…' }).click();
  await page.locator('dialog .btn.primary').click();
  await says('1 of 2 broker sets is not writable.');

  await browser.show(server, '#/topics/Closing');
  await page.locator('.says:not(.bad)', { hasText: 'It has a writable master, but no readable queue.' }).waitFor();
  fleet[3].stop();
  await browser.show(server, '#/topics/SoloSold');
  await says('Consumers cannot read it.');
  await rewrite(page, '**/api/v1/events?*', (history) => ({ ...history, items: [] })); // as after a restart
  await page.reload();
  await says('Consumers cannot read it.');
  await page.unroute('**/api/v1/events?*');
  await page.mouse.move(1, 1); // rows keep their places under the pointer
  await browser.show(server, '#/topics');
  await page.locator('main .dt tbody tr', { hasText: 'SoloSold' }).getByText('not writable').waitFor();
  assert.deepEqual(await page.locator('main .dt tbody tr[data-i] a').allInnerTexts(), ['Closing', 'OrderPaid', 'SoloSent', 'SoloSold'], 'lost topics too; the retry topic waits until somebody asks for it');
  await browser.show(server, '#/topics?cluster=TradeCluster&writable=false');
  await page.locator('main .dt tbody tr', { hasText: 'SoloSold' }).waitFor();

  const fits = () => page.evaluate(() => { const e = document.querySelector('main .dt'); return e.scrollWidth <= e.clientWidth; });
  await page.setViewportSize({ width: 1280, height: 800 });
  await browser.show(server, '#/connections');
  await page.locator('main .dt tbody tr').first().waitFor();
  assert.ok(await fits(), 'the connections fit 1280 pixels');
  await rewrite(page, '**/route/explain', (body) => JSON.parse(JSON.stringify(body).replaceAll('"live"', '"late"')));
  await browser.show(server, '#/topics/OrderPaid');
  assert.match(await row('trade-b').locator('.addr').first().innerText(), /^\S+:10911 · late$/, 'in one line');
  // They left on the day before.
  const dayBefore = new Date(Date.now() - 15 * 3_600_000).toISOString();
  await rewrite(page, /\/api\/v1\/(brokers|overview)/, (body) => JSON.parse(JSON.stringify(body, (key, value) => (key === 'goneSince' || key === 'since' ? dayBefore : value))));
  await page.goto('about:blank');
  for (const width of [1024, 768, 390]) {
    await page.setViewportSize({ width, height: 800 });
    await page.mouse.move(1, 1);
    await browser.show(server, '#/brokers');
    await page.locator('main .dt tbody tr.away').nth(1).waitFor();
    assert.match(await page.locator('main .dt tbody tr').first().innerText(), /solo/, 'who is gone is on top');
    assert.ok(await page.evaluate(() => {
      const [button, cell] = ['.away .state button', '.away :is(td, th):has(.state)'].map((e) => document.querySelector(e).getBoundingClientRect());
      return button.right <= cell.right;
    }), 'there is room to forget a broker');
    assert.ok(await fits(), `the table fits ${width} pixels`);
    assert.deepEqual(await page.locator('.dt .wrap').evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight + 1).map((e) => e.textContent)), [], 'no address is cut');
    assert.deepEqual(await browser.axe(), []);
  }
  await browser.show(server, '#/connections');
  await page.locator('main .dt', { hasText: 'trade-b/0' }).waitFor();
  await browser.show(server, '#/brokers');
  await page.getByRole('button', { name: 'Forget solo…' }).click();
  await page.locator('dialog .btn.primary').click();
  await page.locator('.toast', { hasText: 'solo removed from the list' }).waitFor();
  assert.equal((await server.call('GET', 'brokers?state=gone')).items.length, 1);
  await browser.quiet('the signpost');
});
