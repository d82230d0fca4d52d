// Lists use the room that they have, and say what they hide. Labels name the member that they mean.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { stage } from './lib/stage.mjs';

const overflows = (element) => element.scrollWidth > element.clientWidth;

test('columns and members', async (t) => {
  const { server, browser, page } = await stage(t);
  const start = async (name, id) => {
    const broker = new Broker(server.remoting, {
      cluster: `production-${name}`,
      name,
      id,
      addr: `demo-${id}${name}.invalid:10911`,
      zone: 'east',
      timeoutMillis: 900_000,
    });
    t.after(() => broker.stop());
    await broker.serve({ TBW102: {}, Orders: { read: 800, write: 800 } }).register();
    return broker;
  };
  const show = async (view, width) => {
    await page.goto('about:blank');
    await page.setViewportSize({ width, height: 900 });
    await browser.show(server, view);
  };
  const heading = (name) => page.getByRole('columnheader', { name });
  const button = (name) => page.getByRole('button', { name });
  const master = await start('a', 0);
  const slave = await start('a', 1);
  await start('a', 2);
  await start('b', 0);

  await t.test('message types and flags appear when they say something', async () => {
    await show('#/topics', 1920);
    await button('Columns (3 hidden)').waitFor();
    await page.getByRole('cell', { name: '2 clusters' }).waitFor();
    await master.serve({ Stock: { type: 'FIFO', order: true } }).register();
    await page.getByRole('cell', { name: 'FIFO' }).waitFor();
    await heading('Flags').waitFor();
    await button('Columns (1 hidden)').waitFor();
  });

  await t.test('Brokers fits a laptop, with each address on one line', async () => {
    for (const width of [1152, 1200, 1280]) {
      await show('#/brokers', width);
      await heading('Topics').waitFor();
      assert.equal(await page.locator('.dt').evaluate(overflows), false, `${width} px`);
      assert.ok((await page.getByText('demo-1a.invalid').boundingBox()).height < 20, `${width} px`);
    }
    await heading('Zone').waitFor();
    await heading('Version').waitFor();
  });

  await t.test('Stop writes folds its details', async () => {
    await show('#/brokers/b', 1280);
    await button('Stop writes…').click();
    await page.getByText('Consumers are not affected.').waitFor();
    assert.equal(await page.getByText('brokerPermission=4').isVisible(), false);
    await page.getByText('Details', { exact: true }).click();
    await page.getByText('brokerPermission=4').waitFor();
  });

  await t.test('a phone shows whole counts, and offers no column that it cannot show', async () => {
    await server.call('DELETE', 'brokers/b/write-perm');
    await show('#/topics', 390);
    assert.equal(await page.getByRole('cell', { name: '800 (of 1,600) / 1,600' }).evaluate(overflows), false);
    await button('Columns').click();
    await page.getByRole('checkbox', { name: 'Clusters', checked: false, disabled: true }).waitFor();
    await show('#/brokers', 390);
    await page.locator('.membercard').first().waitFor();
    assert.equal(await button('Columns').count(), 0);
  });

  await t.test('an offline slave is not confused with the living members', async () => {
    await slave.unregister();
    await show('#/brokers?state=look', 1280);
    await page.getByRole('row', { name: /demo-0a.*slave offline/ }).waitFor();
    await page.getByRole('row', { name: /demo-2a.*online/ }).waitFor();
    for (const view of ['#/', '#/brokers', '#/brokers/a']) {
      await show(view, 1280);
      await button('Forget the slave…').click();
      await page.getByRole('heading', { name: 'Forget the offline slave of a?' }).waitFor();
    }
    await page.getByText('Time left or offline').waitFor();
  });
  await browser.quiet('columns and members');
});
