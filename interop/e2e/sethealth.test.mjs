// The overview, Brokers, Clusters and a set's own page show the same health.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

const open = { TBW102: { perm: 7 }, Orders: {} };
const closed = { TBW102: { perm: 4 }, Orders: { perm: 4 } };

// Each is the name of a broker set with a master and a slave.
const conditions = {
  healthy: { cause: async () => {} },
  archive: { cause: ({ master }) => master.serve({ Archive: { perm: 4 } }).register() },
  'closed-slave': { cause: ({ slave }) => slave.serve(closed).register() },
  'dead-slave': { cause: ({ slave }) => slave.unregister(), level: 'warn', label: 'slave offline' },
  'dead-master': { cause: ({ master }) => master.unregister(), level: 'warn', colour: 'bad', label: 'no master' },
  'all-dead': {
    cause: ({ master, slave }) => Promise.all([master.unregister(), slave.unregister()]),
    level: 'warn',
    colour: 'bad',
    label: 'offline',
  },
  wiped: {
    cause: ({ server }) => server.call('DELETE', 'brokers/wiped/write-perm'),
    level: 'warn',
    label: 'writes stopped',
  },
  closed: { cause: ({ master }) => master.serve(closed).register(), level: 'warn', label: 'read-only' },
  'only-wiped': {
    cause: async ({ master, server }) => {
      await master.serve({ Sole: {} }).register();
      await server.call('DELETE', 'brokers/only-wiped/write-perm');
    },
    level: 'bad',
    label: 'writes stopped',
  },
  'only-writer': {
    cause: async ({ master }) => {
      await master.serve({ Own: {} }).register();
      await master.server.call('GET', 'overview');
      await master.serve({ ...closed, Own: { perm: 4 } }).register();
    },
    level: 'bad',
    label: 'read-only',
  },
};

const inkOf = (element) => getComputedStyle(element).color;

test('one health on four pages', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  let port = 10_000;
  for (const [name, { cause }] of Object.entries(conditions)) {
    const [master, slave] = [0, 1].map(
      (id) =>
        new Broker(server.remoting, {
          cluster: 'c',
          name,
          id,
          addr: `127.0.0.1:${port++}`,
          timeoutMillis: 900_000,
          server,
        }),
    );
    for (const member of [master, slave]) t.after(() => member.stop());
    await master.serve(open).register();
    await slave.serve(open).register();
    await server.call('GET', 'overview');
    await cause({ master, slave, server });
  }
  const browser = await Browser.open({ viewport: { width: 1280, height: 1200 } });
  t.after(() => browser.close());
  const { page } = browser;
  const unhealthy = Object.keys(conditions).filter((name) => conditions[name].level);
  const linkTo = (name) => page.locator(`a[href="#/brokers/${name}"]`);

  await t.test('the map', async () => {
    await browser.show(server, '#/');
    await page.locator('.set.level-bad').nth(1).waitFor();
    const red = await linkTo('all-dead').and(page.locator('.set a')).evaluate(inkOf);
    for (const [name, { level = 'ok', colour = level, label }] of Object.entries(conditions)) {
      const tile = page.locator(`.set.level-${level}`).filter({ has: linkTo(name) });
      const why = await tile.locator('.why').allInnerTexts();
      assert.equal(await tile.count(), 1, name);
      assert.ok(label ? why[0].includes(label) : why.length === 0, `${name}: ${why}`);
      assert.equal((await tile.locator('a').evaluate(inkOf)) === red, colour === 'bad', name);
    }
    assert.equal(await page.locator('.nav .count.bad').count(), 1);
    assert.deepEqual(await browser.axe(), []);
  });

  await t.test('Brokers', async () => {
    await browser.show(server, '#/brokers?state=look');
    await page.getByRole('button', { name: `Needs attention ${2 * unhealthy.length}` }).waitFor();
    for (const [name, { level, colour = level, label }] of Object.entries(conditions)) {
      const rows = page.getByRole('row').filter({ has: linkTo(name) });
      if (label) await rows.locator(`.badge.${colour}`, { hasText: label }).first().waitFor();
      assert.equal(await rows.and(page.locator(`.away:not(.${colour})`)).count(), 0, name);
      assert.equal(await rows.count(), label ? 2 : 0, name);
    }
  });

  await t.test('Clusters', async () => {
    await browser.show(server, '#/clusters');
    await page.getByText(`${unhealthy.length} need attention`).waitFor();
    for (const [name, { level = 'ok', colour = level, label }] of Object.entries(conditions)) {
      const box = page.locator('.setbox').filter({ has: linkTo(name) });
      assert.equal(await box.and(page.locator('.broken')).count(), colour === 'bad' ? 1 : 0, name);
      assert.deepEqual(await box.locator(`> .small > .badge.${colour}`).allInnerTexts(), label ? [label] : [], name);
    }
  });

  await t.test('the page of each set', async () => {
    for (const [name, { level, colour = level, label }] of Object.entries(conditions)) {
      await browser.show(server, `#/brokers/${name}`);
      await page.getByRole('heading', { name, exact: true }).waitFor();
      const badges = page.locator(`main > .row > .badge${colour ? `.${colour}` : ''}`);
      assert.deepEqual(await badges.allInnerTexts(), label ? [label] : [], name);
    }
  });
  await browser.quiet('one health');
});
