// Changes made with the dashboard: key-value with conflicts, settings, topics, members,
// leftovers. Users who may only read see no buttons for them.
import test from 'node:test';
import assert from 'node:assert/strict';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';
import { until } from './lib/wait.mjs';

test('changes from the page', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const b = new Broker(server.remoting, { cluster: 'C', name: 'broker-a', id: 0, addr: '10.0.0.1:10911' });
  await b.serve({ Keep: {}, Other: {} }).register();
  b.live();
  t.after(() => b.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;

  await t.test('a viewer finds nothing to press', async () => {
    for (const view of ['#/brokers/broker-a', '#/topics/Keep', '#/kv', '#/config']) {
      await browser.show(server, view);
      await page.locator('main h1').waitFor();
      assert.deepEqual(await page.locator('main .btn.danger, main .btn.primary, main #kv-new').count(), 0, view);
    }
    await page.getByRole('button', { name: 'Account: anonymous, viewer' }).waitFor();
    assert.equal((await fetch(server.base + '/api/v1/topics/Keep', { method: 'DELETE' })).status, 401);
  });

  await browser.signIn(server);
  await page.reload(); // the role is learnt at the beginning
  await browser.show(server, '#/kv');

  // A topic that comes later: that of one that is there must name its queues.
  await t.test('a new key', async () => {
    await page.locator('#kv-new').click();
    await page.getByLabel('Namespace', { exact: true }).fill('ORDER_TOPIC_CONFIG');
    await page.getByLabel('Key', { exact: true }).fill('Later');
    await page.getByLabel(/^Value/).fill('broker-a:4');
    await page.getByRole('button', { name: 'Save' }).click();
    await browser.waitForView('#/kv/ORDER_TOPIC_CONFIG/Later');
    assert.equal((await server.call('GET', 'kv/ORDER_TOPIC_CONFIG/Later')).value, 'broker-a:4');
    assert.equal(await page.getByLabel('Queues (W / R)').inputValue(), '4');
  });

  await t.test('the form and the text are one', async () => {
    await page.locator('fieldset.order').getByRole('button', { name: 'Broker', exact: true }).click();
    await page.waitForFunction(() => document.querySelector('textarea').value.startsWith('broker-a:4;'));
    await page.getByRole('button', { name: 'Remove broker-a' }).first().click();
    await page.getByRole('button', { name: 'Undo' }).click();
    await page.waitForFunction(() => document.querySelector('textarea').value === 'broker-a:4');
  });

  await t.test('somebody else was faster: take theirs', async () => {
    await page.getByLabel(/^Value/).fill('broker-a:5');
    await server.call('PUT', 'kv/ORDER_TOPIC_CONFIG/Later', { value: 'broker-a:9' });
    await page.getByText('This key was changed while').waitFor();
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Another user has changed this key').waitFor();
    assert.equal((await server.call('GET', 'kv/ORDER_TOPIC_CONFIG/Later')).value, 'broker-a:9', 'nothing was overwritten');
    assert.deepEqual(await browser.axe(), []);
    await page.locator('#keep-theirs').click();
    await page.waitForFunction(() => document.querySelector('textarea').value === 'broker-a:9');
  });

  await t.test('somebody else was faster: keep mine', async () => {
    await page.getByLabel(/^Value/).fill('broker-a:6');
    await server.call('PUT', 'kv/ORDER_TOPIC_CONFIG/Later', { value: 'broker-a:7' });
    await page.getByText('This key was changed while').waitFor();
    await page.getByRole('button', { name: 'Compare' }).click();
    await page.locator('#keep-mine').click();
    await until('my value', async () => (await server.call('GET', 'kv/ORDER_TOPIC_CONFIG/Later')).value === 'broker-a:6');
    await page.locator('#keep-mine').waitFor({ state: 'detached' }); // the page has the new ETag
  });

  await t.test('a key is removed only by its name', async () => {
    await page.getByRole('button', { name: 'Delete…' }).click();
    const go = page.locator('dialog .btn.danger');
    assert.ok(await go.isDisabled());
    await page.locator('dialog').getByText('This changes this server only').waitFor();
    await page.locator('dialog input.in').fill('Later');
    await go.click();
    await browser.waitForView('#/kv/ORDER_TOPIC_CONFIG');
    await assert.rejects(server.call('GET', 'kv/ORDER_TOPIC_CONFIG/Later'), /404/);
  });
  // A conflict is a normal response, but the browser logs it to the console.
  await browser.quiet('key-value', /412|404/);

  await t.test('a setting, first a wrong value, then a right one', async () => {
    await browser.show(server, '#/config?q=scanNotActive');
    await page.getByRole('button', { name: 'Change scanNotActiveBrokerInterval' }).click();
    const dialog = page.locator('dialog');
    await dialog.getByLabel(/^Value/).fill('7');
    await dialog.getByRole('button', { name: 'Check' }).click();
    await dialog.getByRole('alert').waitFor();
    await dialog.getByLabel(/^Value/).fill('4000');
    await dialog.getByRole('button', { name: 'Check' }).click();
    await dialog.getByText('take effect immediately').waitFor();
    assert.equal((await server.call('GET', 'config')).items.find((i) => i.key === 'scanNotActiveBrokerInterval').value, '5000', 'a check changes nothing');
    await dialog.getByRole('button', { name: 'Apply' }).click();
    await page.locator('main .dt').getByText('4000').waitFor();
    assert.equal((await server.call('GET', 'config')).items.find((i) => i.key === 'scanNotActiveBrokerInterval').value, '4000');
  });

  await t.test('a topic, with what would come back', async () => {
    await browser.show(server, '#/topics/Keep');
    await page.locator('#delete-topic').click();
    await page.locator('dialog').getByText('Likely to register it again').waitFor();
    await page.locator('dialog input.in').fill('Keep');
    await page.locator('dialog .btn.danger').click();
    await browser.waitForView('#/topics');
    await assert.rejects(server.call('GET', 'topics/Keep'), /404/);
  });

  await t.test('a member that came over REST', async () => {
    await server.call('PUT', 'brokers/bridge/members/0', { clusterName: 'C', brokerAddr: '10.0.0.9:10911', topicConfigTable: { B: { readQueueNums: 1, writeQueueNums: 1, perm: 6 } } });
    await browser.show(server, '#/brokers/bridge');
    await page.getByRole('button', { name: 'Unregister…' }).click();
    await page.locator('dialog input').fill('bridge');
    await page.locator('dialog .btn.danger').click();
    await page.getByRole('button', { name: 'Unregister…' }).waitFor({ state: 'detached' }); // a service that ended is not missed
    await assert.rejects(server.call('GET', 'brokers/bridge'), /404/);
  });

  await t.test('every change has its actor', async () => {
    const { items } = await server.call('GET', 'events?limit=50');
    const mine = items.filter((e) => e.cause.face === 'dashboard');
    assert.ok(mine.length >= 6 && mine.every((e) => e.cause.actor === 'token:admin'), JSON.stringify(mine.map((e) => e.cause)));
  });
  await browser.quiet('actions', /400|404/);
});
