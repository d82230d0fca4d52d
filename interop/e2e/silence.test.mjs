// Behind a silent or slow link, each page becomes current again or says that it is not.
// The tests move the page's clock instead of waiting for its time limits.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Link } from './lib/link.mjs';
import { register, stage } from './lib/stage.mjs';
import { detailOf, groupList } from './lib/traffic.mjs';
import { until } from './lib/wait.mjs';

const POLL_MILLIS = 5000;
const READ_LIMIT_MILLIS = 30_000;
const FEED_LIMIT_MILLIS = 38_000;
const EDITOR = '#/kv/NS/key';

/**
 * Each page, with a change after which it shows a given number.
 * @param {import('./lib/server.mjs').Server} server
 * @param {Link} link
 * @returns {Record<string, (n: number) => unknown>}
 */
function changesByPage(server, link) {
  const addBroker = (n) => register(server, { name: `b${n}`, port: n, queues: { Orders: 4, [`T${n}`]: 4 } });
  const addTopic = (n) => register(server, { name: 'a', port: 1, queues: { Orders: 4, [`T${n}`]: 4 } });
  const setValue = (n) => server.call('PUT', 'kv/NS/key', { value: String(n) });
  const changeSetting = (n) => server.call('PATCH', 'config', { scanNotActiveBrokerInterval: String(n) });
  const invent = (address, body) => Object.assign(link.invented, { [`/api/v1/${address}`]: body });
  const list = (item) => ({ total: 1, items: [item] });
  const peer = (n) => ({
    peer: 'p',
    state: 'reachable',
    software: 'java',
    version: String(n),
    since: new Date(),
    notes: [],
  });
  const [group] = groupList();
  return {
    '#/': addBroker,
    '#/clusters': addBroker,
    '#/brokers': addBroker,
    '#/brokers/a?tab=topics': addTopic,
    '#/topics': addTopic,
    '#/topics/Orders': addBroker,
    '#/events?kind=config': changeSetting,
    '#/kv/NS': setValue,
    [EDITOR]: setValue,
    '#/config?q=scanNotActive': changeSetting,
    '#/connections': (n) =>
      invent('connections', list({ remoteAddress: `127.0.0.1:${n}`, kind: 'client', requests: 1 })),
    '#/peers': (n) => invent('peers', list(peer(n))),
    '#/peers/p': (n) => invent('peers/p/diff', { peer: peer(n), total: 0, items: [] }),
    '#/groups': (n) => invent('groups', list({ ...group, group: `g${n}` })),
    '#/groups/g': (n) => invent('groups/g', detailOf({ ...group, group: `g${n}` })),
  };
}

test('a link that goes silent', async (t) => {
  const { server, browser, page } = await stage(t);
  const link = await Link.to(server);
  t.after(() => link.close());
  const changes = changesByPage(server, link);
  let serial = 7100;
  await register(server, { name: 'a', port: 1, queues: { Orders: 4 } });
  await browser.signIn({ base: link.base, token: server.token });
  await page.clock.install();
  await browser.show(link, '#/');
  await until('the last view to be prefetched', () =>
    link.requests.some((request) => request.endsWith('/views/api.js')),
  );
  await browser.show(link, '#/api');

  const says = async (label) => (await page.locator('.pill').innerText()).startsWith(label);
  const content = (main) => main.textContent + main.querySelector('textarea')?.value;
  const shows = async (n) => (await page.locator('main').evaluate(content)).includes(n);
  // The pauses between jumps grow, so that responses arrive in time on a busy machine too.
  const passTimeUntil = (what, isDone) => {
    let checks = 0;
    return until(what, async () => {
      if (await isDone()) return true;
      const isJump = Number.isInteger(Math.sqrt(checks++));
      if (isJump) await page.clock.fastForward(link.stalled.size > 0 ? READ_LIMIT_MILLIS : POLL_MILLIS);
      return false;
    });
  };
  const becomesCurrent = () => passTimeUntil('current data', async () => (await shows(serial)) && says('Live'));
  const open = async (view) => {
    await changes[view](++serial);
    await browser.show(link, view);
    // The editor lists the peers after it appears. If that fails, it waits for the user.
    if (view === EDITOR) await page.getByText(/this server only|On all name servers/).waitFor();
    await becomesCurrent();
  };
  t.afterEach(() => Object.assign(link, { stalls: null }));

  for (const [view, change] of Object.entries(changes)) {
    await t.test(`${view} says that it is stale, and recovers`, async () => {
      await open(view);
      link.stallsInBody = !link.stallsInBody;
      link.stalls = /overview/;
      link.silence();
      await change(++serial);
      await page.clock.fastForward(FEED_LIMIT_MILLIS);
      const { revision } = await server.call('GET', 'clusters');
      const feedIsBack = async () => (await page.locator('.rev').innerText()) === revision;
      await passTimeUntil('the warning', async () => (await feedIsBack()) && says('Stale since'));
      link.stalls = null;
      await becomesCurrent();
    });
    link.closeSilent(); // the next page loads in real time, so its first read must not get one of these
  }

  const ownReads = {
    [EDITOR]: '**/v1/kv/NS/key',
    '#/config?q=scanNotActive': '**/v1/config',
    '#/events?kind=config': '**/v1/events?*',
  };
  for (const [view, url] of Object.entries(ownReads)) {
    await t.test(`${view} repeats a read that failed while the feed worked`, async () => {
      await open(view);
      await page.route(url, (route) => route.fulfill({ status: 504 }));
      await changes[view](++serial);
      await until('the warning', () => says('Partial data'));
      await page.unroute(url);
      await page.clock.fastForward(POLL_MILLIS);
      await until('current data', async () => (await shows(serial)) && says('Live'));
    });
  }

  await t.test('the editor lists the peers again only when the user asks', async () => {
    await page.route('**/v1/peers', (route) => route.fulfill({ status: 504 }));
    await browser.show(link, EDITOR);
    const warning = page.getByRole('status').filter({ hasText: 'could not be listed' });
    await warning.waitFor();
    await page.unroute('**/v1/peers');
    await page.clock.fastForward(POLL_MILLIS);
    await changes[EDITOR](++serial);
    await until('the value beside the warning', async () => (await shows(serial)) && says('Partial data'));
    await warning.getByRole('button', { name: 'Try again' }).click();
    await until('complete data', () => says('Live'));
  });

  await t.test('changes do not abort a slow read, and the last one is read too', async () => {
    await open('#/kv/NS');
    const held = [];
    await page.route('**/v1/kv/NS', (route) => held.push(route));
    await changes['#/kv/NS'](++serial);
    await until('the read', () => held.length > 0);
    const { revision } = await changes['#/kv/NS'](serial + 1);
    await page.locator('.rev', { hasText: revision }).waitFor();
    for (const i of [0, 1]) {
      await until('the read', () => held.length > i);
      await held[i].fulfill({ json: { table: { key: String(serial + i) } } });
      await until('its result', () => shows(serial + i));
    }
    await page.unroute('**/v1/kv/NS');
  });

  await t.test('a change is sent once, cannot be cancelled, and reports a late failure', async () => {
    link.invented = {};
    await browser.show(link, '#/brokers/a');
    await page.locator('#wipe').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('textbox').fill('a');
    link.stalls = /write-perm$/;
    await dialog.getByRole('button', { name: 'Stop writes' }).click();
    const pending = () => [...link.stalled].find(({ req }) => req.method === 'DELETE');
    await until('the change', pending);
    // While the clock is paused no frame is drawn, so the failure arrives in the same frame as "Close".
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 10 * READ_LIMIT_MILLIS);
    await dialog.getByRole('button', { name: 'Close' }).click();
    await dialog.waitFor({ state: 'detached' });
    const failure = page.waitForEvent('requestfinished', (request) => request.method() === 'DELETE');
    pending().writeHead(504).end();
    await failure;
    await page.clock.resume();
    await page.locator('.sr', { hasText: 'may have been applied' }).waitFor();
    assert.equal(link.requests.filter((request) => request.endsWith('/write-perm')).length, 1);
  });
});

test('one failed read of the overview is repeated without waiting for the next poll', async (t) => {
  const { server, browser, page } = await stage(t);
  await register(server, { name: 'a', port: 1, queues: { Orders: 4 } });
  await browser.show(server, '#/brokers');
  await page.locator('.pill', { hasText: 'Live' }).waitFor();
  const held = [];
  await page.route('**/v1/overview', (route) => held.push(route));
  await until('a poll', () => held.length > 0);
  await page.getByRole('button', { name: /^Pause/ }).click();
  await held[0].fulfill({ status: 502 });
  await until('the repetition', () => held.length > 1);
});

test('a dialog stays closed if its change empties the page before the response arrives', async (t) => {
  const { server, browser, page } = await stage(t);
  const expiring = { clusterName: 'C', brokerAddr: '127.0.0.1:1', heartbeatTimeoutMillis: 1000, topicConfigTable: {} };
  await server.call('PUT', 'brokers/a/members/0', expiring);
  await browser.show(server, '#/brokers');
  await page.route('**/v1/brokers/a/gone', async (route) => {
    const response = await route.fetch();
    await page.getByText('No broker has registered yet').waitFor();
    await route.fulfill({ response });
  });
  await page.getByRole('button', { name: 'Forget a…' }).click();
  await page.locator('dialog .btn.primary').click();
  await page.locator('.toast', { hasText: 'a removed from the list' }).waitFor();
  await register(server, { name: 'b', port: 2 });
  await page.locator('main').getByRole('link', { name: 'b', exact: true }).waitFor();
  assert.equal(await page.locator('dialog').count(), 0);
});
