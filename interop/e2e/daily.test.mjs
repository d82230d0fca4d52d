// Daily use on a laptop, with 100 brokers and long names that differ at their end.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { longBroker, longFleet, longTopics } from './lib/longnames.mjs';
import { Server } from './lib/server.mjs';
import { register, stage } from './lib/stage.mjs';
import { actAsConsole } from './lib/traffic.mjs';
import { until } from './lib/wait.mjs';

/** Runs in the page: the names in the first column that are cut. */
function cutNames() {
  const links = [...document.querySelectorAll('.dt tbody th a')];
  if (links.length === 0) return ['no rows'];
  const isCut = (el) => el.scrollWidth > el.clientWidth + 1 || el.scrollHeight > el.clientHeight + 4;
  return links.filter((link) => isCut(link) || isCut(link.closest('th'))).map((link) => link.textContent);
}

/** Runs in the page. */
const scrollPosition = () => Math.round(scrollY + (document.querySelector('.dt')?.scrollTop ?? 0));

test('long names on a laptop', async (t) => {
  const server = await Server.start({ flags: ['--product-env-name', 'staging'] });
  t.after(() => server.stop());
  const fleet = await longFleet(server);
  for (const broker of fleet) t.after(() => broker.stop());
  const browser = await Browser.open({ viewport: { width: 1280, height: 600 } });
  t.after(() => browser.close());
  await browser.signIn(server);
  const { page } = browser;
  const reopen = async (view) => {
    await page.goto('about:blank');
    await browser.show(server, view);
  };

  await t.test('names are whole', async () => {
    for (const lang of ['en', 'zh-CN']) {
      for (const view of ['topics?', 'brokers?cluster=logistics-production-shanghai&']) {
        await reopen(`#/${view}lang=${lang}`);
        await page.locator('.dt tbody th a').first().waitFor();
        assert.deepEqual(await page.evaluate(cutNames), [], `${view} ${lang}`);
      }
    }
  });

  await t.test('a column that gave way can be chosen, and the choice is kept', async () => {
    const heading = page.getByRole('columnheader', { name: 'Version' });
    await reopen('#/brokers');
    assert.equal(await heading.count(), 0);
    await page.getByRole('button', { name: 'Columns' }).click();
    await page.getByRole('checkbox', { name: 'Version' }).check();
    await reopen('#/brokers');
    await heading.waitFor();
  });

  await t.test('the title names the environment', () =>
    until('the title', async () => (await page.title()) === 'staging · Brokers · Fingerpost'),
  );

  await t.test('Back restores the position and the filters', async () => {
    for (let i = 0; i < 260; i++) await fleet[0].putKey('Notes', `key-${i}`, 'value');
    for (const [view, top] of [
      ['#/topics?q=prod&sort=-topic', 900],
      ['#/brokers?cluster=trade-production-hangzhou', 900],
      ['#/clusters?by=zone', 900],
      ['#/events?kind=kv', 900],
      ['#/events?kind=kv', 9000], // beyond the first page
    ]) {
      await browser.show(server, view);
      if (top > 900) {
        await page.getByRole('button', { name: 'Older changes' }).click();
        await page.locator('.event').nth(199).waitFor();
        await page.getByRole('button', { name: 'Older changes' }).click();
        await page.locator('.event').nth(259).waitFor();
      }
      await until(`${view} to scroll`, async () => {
        await page.evaluate((y) => (document.querySelector('.dt') ?? window).scrollTo(0, y), top);
        return (await page.evaluate(scrollPosition)) === top;
      });
      await browser.show(server, `#/brokers/${longBroker(1)}`);
      await until('a new page to begin at its top', async () => (await page.evaluate(scrollPosition)) === 0);
      await page.goBack();
      await browser.waitForView(view);
      await until(`${view} at ${top}`, async () => (await page.evaluate(scrollPosition)) === top);
      await browser.show(server, '#/peers');
    }
  });

  await t.test('a pasted name may have spaces around it', async () => {
    for (const [view, name] of [
      ['topics?q', longTopics[1]],
      ['brokers?q', longBroker(41)],
      ['events?broker', longBroker(41)],
    ]) {
      await reopen(`#/${view}=+${name}+`);
      await page.locator('main').getByRole('link', { name }).first().waitFor();
    }
  });

  await t.test('the buttons of a long dialog are in view', async () => {
    await browser.show(server, `#/topics/${longTopics[0]}`);
    await page.locator('#delete-topic').click();
    await page.getByText('It would be removed from 50 broker sets').waitFor();
    assert.equal(await page.locator('dialog').getByText(longBroker(49)).count(), 1);
    await page.setViewportSize({ width: 1280, height: 400 });
    await page.locator('dialog').evaluate((dialog) => dialog.scrollTo(0, 0));
    const { y, height } = await page.locator('dialog .actions').boundingBox();
    assert.ok(y + height <= 400, `the buttons end at ${y + height}`);
    await page.keyboard.press('Escape');
    await page.setViewportSize({ width: 1280, height: 600 });
  });

  await t.test('the API page has what works here', async () => {
    await browser.show(server, `#/api?${new URLSearchParams({ op: 'get /api/v1/routes' })}`);
    await page.getByRole('button', { name: 'Send', exact: true }).click();
    await page.getByRole('status').getByText('Response 200').waitFor();
    assert.equal(await page.getByText('/api/v1/traffic/topics').count(), 0);
  });

  await t.test('the outage of a zone takes one row, which Back leaves open', async () => {
    const zone = fleet.filter((broker) => broker.zone.endsWith('c'));
    for (const broker of zone) await broker.unregister();
    await browser.show(server, '#/events');
    const rows = page.locator('main > .stack > .event');
    await rows.nth(0).getByText('16 broker sets went offline').waitFor();
    await rows.nth(0).getByRole('button', { name: '32 events' }).click();
    await rows.nth(0).locator('.event').nth(31).waitFor();
    await browser.show(server, '#/peers');
    await page.goBack();
    await rows.nth(0).locator('.event').nth(31).waitFor();
    await browser.quiet('daily use');
  });

  await t.test('names are whole on a console, which has more columns', async () => {
    await actAsConsole(page);
    const items = longTopics.slice(-4).map((topic) => ({ group: topic, state: 'fine', lag: 0, deadLetters: 0 }));
    await page.route('**/api/v1/groups?*', (route) => route.fulfill({ json: { items } }));
    await page.evaluate(() => localStorage.clear());
    for (const view of ['topics', 'groups', 'brokers?cluster=logistics-production-shanghai']) {
      await reopen(`#/${view}`);
      await page.locator('.dt tbody th a').first().waitFor();
      assert.deepEqual(await page.evaluate(cutNames), [], view);
    }
    await browser.show(server, '#/api');
    await page.getByText('/api/v1/traffic/topics').waitFor();
  });
});

test('short names leave room for all columns', async (t) => {
  const { server, browser, page } = await stage(t);
  await register(server, { name: 'broker-a', port: 1 });
  await browser.show(server, '#/brokers');
  await page.getByRole('columnheader', { name: 'Version' }).waitFor();
});

test('the draft of a key outlasts the session', async (t) => {
  const { server, browser, page } = await stage(t, ['--auth-anonymous-role', 'none']);
  await server.call('PUT', 'kv/Notes/plan', { value: 'old' });
  await browser.show(server, '#/kv/Notes/plan');
  await page.locator('textarea').fill('new');
  // If the session ended before the click, a read could open the sign-in page first.
  await page.route('**/api/v1/kv/Notes/plan*', async (route) => {
    if (route.request().method() !== 'PUT') return route.continue();
    await browser.context.clearCookies();
    return route.fulfill({ response: await browser.context.request.put(route.request().url(), { data: {} }) });
  });
  await page.getByRole('button', { name: 'Save' }).click();
  await page.locator('.login input[type=password]').fill(server.token);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Undo' }).waitFor();
  assert.equal(await page.locator('textarea').inputValue(), 'new');
});

// A cached element keeps the DOM nodes of its former trees alive, so an open tab would grow.
test('templates make new elements each time', async (t) => {
  const { server, browser, page } = await stage(t);
  await browser.show(server, '#/');
  const isCached = await page.evaluate(async () => {
    const { html } = await import(document.querySelector('link[href$="vendor/preact.js"]').href);
    const draw = () => html`<i />`;
    const first = draw();
    return draw() === first;
  });
  assert.equal(isCached, false);
});
