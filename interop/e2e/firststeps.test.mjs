// The guide and the API page lead from an empty node to a route, and leave a node in production alone.

import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { promisify } from 'node:util';
import { Broker } from './lib/broker.mjs';
import { register, stage } from './lib/stage.mjs';

const MEMBER = '/api/v1/brokers/{brokerName}/members/{brokerId}';

/** Runs a curl line in a shell whose user has saved the token, and returns the response. */
async function run(server, line) {
  writeFileSync(path.join(server.dir, '.fingerpost.curlrc'), `header = "Authorization: Bearer ${server.token}"\n`);
  const { stdout } = await promisify(exec)(line, { env: { PATH: process.env.PATH, HOME: server.dir } });
  return JSON.parse(stdout);
}

/** Runs in the page: waits until the guide has its code and data and could be drawn, so that its absence counts. */
async function guideIsDecided() {
  const load = (file) => import(new URL(file, document.querySelector('script[type=module]').src));
  const files = ['lib/live.js', 'lib/overview.js', 'views/overview/first.js'];
  const [{ store }, { present }] = await Promise.all(files.map(load));
  const frame = () => new Promise(requestAnimationFrame);
  while (!(store.ready.value && present.value)) await frame();
  for (let i = 0; i < 3; i++) await frame();
}

/** Loads a view anew, so that it shows the server's present state. */
async function load({ server, browser, page }, view) {
  await browser.show(server, view);
  await page.reload();
  await browser.settled();
  await page.evaluate(guideIsDecided);
}

test('the guide stays until a topic exists', async (t) => {
  const scene = await stage(t);
  const { server, browser, page } = scene;
  const step = page.getByRole('heading', { name: 'Create a topic' });
  const assertNoGuide = async (views = ['#/', '#/topics']) => {
    for (const view of views) {
      await load(scene, view);
      assert.equal(await step.count(), 0, view);
    }
  };
  const commandOnBothPages = async (name) => {
    for (const view of ['#/', '#/topics']) {
      await browser.show(server, view);
      await step.waitFor();
      await page.getByRole('group', { name }).waitFor();
      assert.deepEqual(await browser.axe(), []);
    }
    return page.getByRole('group', { name }).innerText();
  };
  let topicField;

  await t.test('a broker that registered over REST gets the field to add', async () => {
    await register(server, { name: 'svc', port: 1, queues: {} });
    topicField = await commandOnBothPages(/^"topicConfigTable"/);
  });

  const broker = new Broker(server.remoting, { cluster: 'Trade', name: 'broker-a' });
  t.after(() => broker.stop());
  await t.test("RocketMQ's broker gets mqadmin, with its cluster", async () => {
    await broker.serve({ TBW102: {}, Trade: {} }).register();
    broker.live();
    await commandOnBothPages(`mqadmin updateTopic -n ${server.remoting} -c Trade -t QuickStartTopic`);
  });

  await t.test('not in the past', async () => {
    await assertNoGuide([`#/?at=${new Date().toISOString()}`]);
    await page.getByText('Viewing the state at').waitFor();
  });

  await t.test('not while topics are hidden', async () => {
    await browser.context.clearCookies();
    await server.call('PATCH', 'config', { enableTopicList: false });
    await assertNoGuide();
    await server.call('PATCH', 'config', { enableTopicList: true });
  });

  await t.test('not after it has been followed', async () => {
    await load(scene, '#/');
    await step.waitFor();
    const registration = { clusterName: 'C', brokerAddr: '127.0.0.1:1', ...JSON.parse(`{${topicField}}`) };
    await server.call('PUT', 'brokers/svc/members/0', registration);
    await step.waitFor({ state: 'detached' });
    await server.call('GET', 'topics/DemoTopic/route');
  });

  await t.test('not when an outage took the topics', async () => {
    await broker.serve({ Invoices: {} }).register();
    await register(server, { name: 'svc', port: 1, queues: {} });
    broker.stop();
    await page.locator('.incident.bad', { hasText: 'broker-a' }).waitFor();
    await assertNoGuide();
  });
});

test('the first calls of the API page', async (t) => {
  const scene = await stage(t);
  const { server, browser, page } = scene;
  const command = page.getByRole('group', { name: 'curl' });
  const input = (name) => page.getByRole('textbox', { name, exact: true });
  const open = (op) => load(scene, `#/api?${new URLSearchParams({ op })}`);
  const firstLines = async () => {
    await load(scene, '#/api');
    const lines = [];
    for (const operation of (await page.locator('.event.api').all()).slice(0, 4)) {
      await operation.locator('> .head').click();
      lines.push(await operation.getByRole('group', { name: 'curl' }).innerText());
    }
    return lines;
  };
  const brokersOf = (route) => route.brokerDatas.map(({ brokerName }) => brokerName);

  await t.test('required fields come first, and Send is on the same screen', async () => {
    await open(`put ${MEMBER}`);
    const names = await page.locator('.api-request li .api-name').allInnerTexts();
    assert.deepEqual(names.slice(0, 4), ['brokerName', 'brokerId', 'brokerAddr', 'clusterName']);
    assert.match(await input('brokerName').getAttribute('placeholder'), /^e\.g\. /);
    const first = await input('brokerName').boundingBox();
    const send = await page.getByRole('button', { name: 'Send…' }).boundingBox();
    assert.ok(send.y - first.y < 600);
  });

  await t.test('the example completes what was typed only on request, and with its guard', async () => {
    await input('brokerName').fill('real');
    assert.doesNotMatch(await command.filter({ hasText: 'real/members/BROKER_ID' }).innerText(), /example/);
    await page.getByRole('button', { name: 'Use the example' }).click();
    await command.filter({ hasText: /If-None-Match.*real\/members\/0/ }).waitFor();
  });

  await t.test('the four lines work as shown on an empty node', async () => {
    const [registration, heartbeat, lookup, clusterInfo] = await firstLines();
    assert.match(lookup, /topics\/DemoTopic\/route$/);
    assert.equal((await run(server, registration)).topicCount, 1);
    assert.ok((await run(server, heartbeat)).nextHeartbeatMillis > 0);
    assert.deepEqual(brokersOf(await run(server, lookup)), ['example-broker']);
    assert.deepEqual((await run(server, clusterInfo)).clusterAddrTable, { Example: ['example-broker'] });
    await server.call('DELETE', 'brokers/example-broker/members/0');
  });

  const named = (line) => line.replace('BROKER_NAME/members/BROKER_ID', 'example-broker/members/0');

  await t.test('beside real brokers they need a name, and do not join a real topic', async () => {
    await register(server, { name: 'svc', port: 1, queues: { Orders: 4 } });
    const [registration] = await firstLines();
    assert.equal((await run(server, registration)).status, 400);
    assert.equal((await run(server, named(registration))).topicCount, 1);
    assert.deepEqual(brokersOf(await server.call('GET', 'topics/Orders/route')), ['svc']);
    await server.call('DELETE', 'brokers/example-broker/members/0');
  });

  await t.test('they spare a real broker of the same name', async () => {
    await register(server, { name: 'example-broker', port: 2, queues: { Invoices: 4 } });
    const before = await server.dump();
    const [registration, heartbeat] = (await firstLines()).map(named);
    assert.equal((await run(server, registration)).status, 412);
    assert.equal((await run(server, heartbeat)).status, 409);
    assert.deepEqual(await server.dump(), before);
  });

  await t.test('a deletion names no broker', async () => {
    await open(`delete ${MEMBER}`);
    assert.match(await command.innerText(), /brokers\/BROKER_NAME\/members\/BROKER_ID$/);
  });

  await t.test('the websocket follows one topic quietly', async () => {
    await open('get /ws');
    const line = await page.getByRole('group', { name: 'wscat' }).innerText();
    assert.match(line, /\/ws\?topic=(Orders|Invoices)&bookmarks=false'$/);
  });
  await browser.quiet('the end');
});
