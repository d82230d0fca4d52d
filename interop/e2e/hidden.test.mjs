// With enableTopicList=false, a page without a session says that topics are hidden.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

test('hidden topics', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const queues = { readQueueNums: 4, writeQueueNums: 4 };
  await server.call('PUT', 'brokers/a/members/0', {
    clusterName: 'c',
    brokerAddr: '127.0.0.1:1',
    topicConfigTable: { Secret1: queues, Secret2: queues },
  });
  await server.call('PATCH', 'config', { enableTopicList: false });
  const browser = await Browser.open({});
  t.after(() => browser.close());
  const { page } = browser;

  for (const view of ['#/topics', '#/brokers/a?tab=topics']) {
    await browser.show(server, view);
    await page.getByText('Topics are hidden').waitFor();
    assert.doesNotMatch(await page.locator('body').innerText(), /Secret|\b0 topics/);
  }
  assert.match(await page.locator('main').innerText(), /2 topics/);

  await server.call('PATCH', 'config', { enableTopicList: true });
  await page.getByText('Secret1').waitFor();
});
