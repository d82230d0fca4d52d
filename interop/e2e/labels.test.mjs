// Pages agree with the overview, with the settings and with the reader's clock.

import assert from 'node:assert/strict';
import test from 'node:test';
import { rewrite } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';
import { register, stage } from './lib/stage.mjs';
import { actAsConsole } from './lib/traffic.mjs';

test('labels', async (t) => {
  const { server, browser, page } = await stage(t, ['--scan-not-active-broker-interval', '1000']);
  const main = page.locator('main');

  await t.test('a slave without a master needs attention, until the master registers', async () => {
    await register(server, { name: 'a', id: 1, port: 2 });
    await browser.show(server, '#/brokers?state=look');
    await main.getByRole('row', { name: /no master/ }).waitFor();
    await main.getByText('Broker sets that need attention: 1.').waitFor();
    await register(server, { name: 'a', port: 1, queues: { Orders: 4, Old: 4 } });
    await main.getByText('All brokers online.').waitFor();
    await main.getByRole('button', { name: /Needs attention\s*0/ }).waitFor();
  });

  await t.test('the environment is shown unless it is the default', async () => {
    await server.call('PATCH', 'config', { productEnvName: '<b>prod' });
    await page.locator('.environment').getByText('<b>prod').waitFor();
    await server.call('PATCH', 'config', { productEnvName: null });
    await page.locator('.environment').waitFor({ state: 'detached' });
  });

  await t.test('a deleted topic has its times in one zone', async () => {
    await server.call('DELETE', 'topics/Old');
    await browser.show(server, '#/topics/Old');
    const reason = await main.getByText('It was removed from').innerText();
    assert.ok(reason.includes(await main.locator('time').innerText()), reason);
    assert.doesNotMatch(reason, /\dT\d/);
  });

  await t.test('the backdrop closes a dialog, and its scrollbar does not', async () => {
    await page.setViewportSize({ width: 1280, height: 400 });
    await page.keyboard.press('?');
    const dialog = page.getByRole('dialog');
    const { x, y, width, height } = await dialog.boundingBox();
    await page.mouse.click(x + width - 6, y + height - 40);
    await page.waitForFunction(() => document.querySelector('dialog').scrollTop > 0);
    await page.mouse.click(x - 20, y + 50);
    await dialog.waitFor({ state: 'detached' });
  });

  await t.test('buttons and lists do not depend on the wording', async () => {
    const reworded = { template: 'Reworded', text: 'Reworded' };
    await rewrite(page, '**/api/v1/overview', (overview) => ({
      ...overview,
      incidents: overview.incidents.map((incident) => ({ ...incident, help: reworded })),
      news: [{ kind: 'late', time: overview.at, what: reworded }],
    }));
    const expiring = {
      clusterName: 'C',
      brokerAddr: '127.0.0.1:1',
      heartbeatTimeoutMillis: 1000,
      topicConfigTable: { Orders: { readQueueNums: 4, writeQueueNums: 4 } },
    };
    await server.call('PUT', 'brokers/a/members/0', expiring);
    await browser.show(server, '#/');
    await main.getByRole('button', { name: 'Forget the master of a…' }).waitFor();
    await browser.show(server, '#/events');
    await main.getByText('Reworded').waitFor();
  });

  await t.test('a phone marks an unwritable topic in a console', async () => {
    await actAsConsole(page);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.goto('about:blank');
    await browser.show(server, '#/topics');
    await main
      .getByRole('row', { name: /Orders/ })
      .getByRole('img', { name: 'not writable' })
      .waitFor();
  });
  await browser.quiet('labels');
});

test('a drained node with a peer shows its own data, and a warning', async (t) => {
  const peer = await Server.start();
  t.after(() => peer.stop());
  const { server, browser, page } = await stage(t, ['--peers', peer.remoting]);
  await register(server, { name: 'a', port: 1, queues: { Here: 4 } });
  await register(peer, { name: 'a', port: 1, queues: { There: 4 } });
  await server.call('PUT', 'drain');
  for (const [view, text] of [
    ['', 'This server was taken out of service'],
    ['topics', 'Here'],
    ['topics/Here', '127.0.0.1:1'],
    ['topics/There', 'This name server is drained'],
    ['brokers', '127.0.0.1:1'],
    ['events?face=rest', 'a registered'],
  ]) {
    await browser.show(server, `#/${view}`);
    await page.locator('main').getByText(text).filter({ visible: true }).first().waitFor();
    await page.locator('.bar .pill.warn').waitFor();
  }
  await browser.quiet('drained', /503/);
});
