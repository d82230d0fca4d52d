// Pages say what their figures and states leave out: brokers that are not probed or read-only, and how long a wipe lasts.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

const PHONE = { width: 375, height: 800 };

test('caveats', async (t) => {
  const peer = await Server.start();
  t.after(() => peer.stop());
  const server = await Server.start({ flags: ['--peers', peer.remoting] });
  t.after(() => server.stop());
  const browser = await Browser.open({});
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  const shows = (text) => page.getByText(text).first().waitFor();
  const register = async (node, name, addr, topics) => {
    const broker = new Broker(node.remoting, { cluster: 'c', name, addr, timeoutMillis: 600_000 });
    t.after(() => broker.stop());
    await broker.serve(topics).register();
    return broker.live();
  };
  const topics = { Orders: {}, Refunds: {}, TBW102: {} };

  await t.test('the first steps set the heap, and offer REST', async () => {
    await browser.show(server, '#/');
    await shows(/JAVA_OPT_EXT=".*-Xmx512m.*" sh bin\/mqbroker/);
    await page.getByRole('button', { name: 'Docker' }).click();
    await shows(/docker run .*-e JAVA_OPT_EXT=/);
    await page.getByRole('button', { name: 'Over REST, without Java' }).click();
    await shows(/ curlrc ~\/\.fingerpost\.curlrc/);
    await shows(/-X PUT .*DemoTopic.*brokers\/demo\/members\/0/);
    await shows(/"heartbeatTimeoutMillis":600000/);
    assert.deepEqual(await browser.axe(), []);
  });

  const first = await register(server, 'a', '127.0.0.2:10911', topics);

  await t.test('the revision has a label, and a full bar has a colour', async () => {
    await page.locator('header', { hasText: /Revision \w+\.\d+/ }).waitFor();
    const fill = await page
      .locator('.reach .ok .have')
      .first()
      .evaluate((e) => getComputedStyle(e).fill);
    assert.equal(
      fill,
      await page
        .locator('.reach .ok .k svg')
        .first()
        .evaluate((e) => getComputedStyle(e).color),
    );
  });

  await t.test('a broker shows both counts of topics, and that a restart ends a wipe', async () => {
    await browser.show(server, '#/brokers/a');
    await shows('2 topics · 3 including system, retry and DLQ topics');
    await page.locator('#wipe').click();
    await page.getByRole('dialog').locator('summary').first().click();
    await shows('Writes are allowed again when a restarts');
    await page.keyboard.press('Escape');
    await server.call('DELETE', 'brokers/a/write-perm');
    await shows('This lasts until the broker restarts');
    first.stop();
    await page.getByText('offline', { exact: true }).first().waitFor();
    await register(server, 'a', '127.0.0.2:10911', topics);
    const history = page.waitForResponse(/events\?.*broker=a/);
    await browser.show(server, '#/brokers/a?tab=history');
    await (await history).finished();
    await shows('registered, and writes to it are allowed again');
    assert.equal(await page.locator('.event', { hasText: 'connection closed' }).count(), 1, 'an event is listed once');
  });

  await t.test('a broker that is read-only by itself says so', async () => {
    await register(server, 'shut', '127.0.0.3:10911', { Refunds: { perm: 4 }, TBW102: { perm: 4 } });
    await browser.show(server, '#/brokers/shut');
    await shows('shut itself is read-only');
  });

  await t.test('a REST broker in a topic of another cluster', async () => {
    await server.call('PUT', 'brokers/demo/members/0', {
      clusterName: 'Demo',
      brokerAddr: '127.0.0.1:20911',
      heartbeatTimeoutMillis: 600_000,
      topicConfigTable: { Orders: { readQueueNums: 4, writeQueueNums: 4 } },
    });
    await browser.show(server, '#/brokers/demo');
    await shows('Member 0 registered over REST and is not probed.');
    await browser.show(server, '#/topics/Orders');
    await shows(/Some writes may fail\. demo registered Orders over REST/);
    assert.equal(await page.locator('.says', { hasText: 'a writable master and readable queues' }).count(), 0);
  });

  await t.test('more write queues than read queues are not painted green', async () => {
    await register(server, 'wide', '127.0.0.4:10911', { Wide: { read: 8, write: 16 }, TBW102: {} });
    await browser.show(server, '#/topics/Wide');
    await shows('Some queues are not readable. On wide it has 16 write queues, but consumers read only 8.');
    await browser.show(server, '#/');
    await shows('Raise the read queues to the number of write queues.');
    assert.equal(await page.locator('.reach .ok', { hasText: 'With readable queues' }).count(), 0);
  });

  await t.test('a phone shows the differences of peers without scrolling sideways', async () => {
    await register(peer, 'a', '127.0.0.2:10911', { ...topics, Orders: { write: 2 } });
    await page.setViewportSize(PHONE);
    const fits = async (locator) => {
      const box = await locator.first().boundingBox();
      assert.ok(box.x >= 0 && box.x + box.width <= PHONE.width, JSON.stringify(box));
    };
    await browser.show(server, '#/peers');
    await fits(page.locator('td[data-label="Differences"]'));
    await page.route('**/api/v1/peers/*/diff?*', async (route) => {
      const body = await (await route.fetch()).json();
      const difference = {
        kind: 'route',
        topic: 'Orders',
        brokerName: 'a',
        difference: 'value',
        since: new Date().toISOString(),
      };
      const items = [{ ...difference, here: { writeQueueNums: 8 }, there: { writeQueueNums: 2 } }];
      await route.fulfill({ json: { ...body, items, total: 1 } });
    });
    await browser.show(server, `#/peers/${peer.remoting}`);
    await fits(page.getByText('writeQueueNums: 2'));
    assert.deepEqual(await browser.axe(), []);
    await page.unrouteAll({ behavior: 'wait' });
  });
});
