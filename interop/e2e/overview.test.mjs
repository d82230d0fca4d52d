// The overview: it answers whether all routes are writable and readable, and if not, why and what helps.
import test from 'node:test';
import assert from 'node:assert/strict';
import { Broker } from './lib/broker.mjs';
import { Browser, rewrite, withProblem } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';
import { until } from './lib/wait.mjs';

const names = (prefix, n) => Object.fromEntries(Array.from({ length: n }, (_, i) => [prefix + i, {}]));

/** Three broker sets of a cluster, each with a slave. The first has 4 topics of its own, the first two share 5. */
async function cluster(server) {
  const fleet = {};
  for (const [i, name] of ['trade-a', 'trade-b', 'trade-c'].entries()) {
    for (const id of [0, 1]) {
      const b = new Broker(server.remoting, { cluster: 'TradeCluster', name, id, addr: `10.8.${i}.1${id}:10911` });
      b.serve({ ...(i === 0 && names('Only', 4)), ...(i < 2 && names('Both', 5)), ...names('All', 6) });
      await b.register();
      fleet[name + '/' + id] = b.live();
    }
  }
  return fleet;
}

/** Looks back in an hour that is invented, because the server has just started. */
async function lookBack({ page }) {
  const steps = 240;
  const from = Math.floor(Date.now() / 15_000) * 15_000 - (steps - 1) * 15_000;
  const at = (step) => new Date(from + step * 15_000).toISOString();
  const lane = (...changed) => Array.from({ length: steps }, (_, i) => (changed.includes(i) ? 3 : 0));
  await page.route('**/api/v1/timeline?*', (r) => r.fulfill({ json: {
    from: at(0), stepMillis: 15_000, kept: 20, brokers: lane(100), topics: lane(50), byHand: lane(), lookups: lane(30),
    trouble: [{ from: at(100.5), to: at(120), level: 'bad', what: { text: '', template: '{topics} not writable', values: { topics: 7 } } }],
  } }));
  await page.route('**/api/v1/overview?at=*', async (r) => {
    const moment = new URL(r.request().url()).searchParams.get('at');
    const now = await (await r.fetch({ url: r.request().url().replace(/\?.*/, '') })).json();
    await r.fulfill({ json: { ...now, past: true, at: moment, answer: { text: '', template: 'Looked at {name}', values: { name: moment } } } });
  });
  const slider = page.getByRole('slider', { name: 'Selected time' });
  await page.locator('.mark', { hasText: '7 topics not writable' }).waitFor();
  const shows = (step) => page.locator('h1.answer', { hasText: 'Looked at ' + at(step) }).waitFor();
  await page.setViewportSize({ width: 1280, height: 400 });
  await slider.focus();
  assert.equal(await page.evaluate(() => scrollY), 0, 'what it shows stays in sight');
  await page.setViewportSize({ width: 1280, height: 800 });
  for (const [key, step] of [['ArrowLeft', 120], ['ArrowLeft', 101], ['ArrowLeft', 51], ['ArrowRight', 101], ['PageDown', 61], ['Home', 20]]) {
    await page.keyboard.press(key);
    await shows(step);
  }
  assert.match(await slider.getAttribute('aria-valuetext'), /^\d\d:\d\d, Looked at/);
  await page.keyboard.press('End');
  await page.locator('.banner.past').waitFor({ state: 'detached' });
  const box = await slider.boundingBox();
  await page.mouse.move(box.x + box.width - 12, box.y + 20);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width / 2, box.y + 20, { steps: 10 });
  await page.mouse.up();
  await shows(steps / 2);
  await page.waitForFunction((text) => location.hash.includes(text), 'at=' + at(steps / 2).slice(0, 19));
  await page.locator('#back').click();
  await page.waitForFunction(() => !location.hash.includes('at='));
  await page.unroute('**/api/v1/timeline?*');
  await page.unroute('**/api/v1/overview?at=*');
}

test('a master is lost, writes stop, all is well again', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const fleet = await cluster(server);
  t.after(() => Object.values(fleet).forEach((b) => b.stop()));
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  await browser.signIn(server);
  await browser.show(server, '#/');
  const answer = (text) => page.locator('h1.answer', { hasText: text }).waitFor();
  let calm; // a moment at which all was well
  const tile = (name) => page.locator('.set', { hasText: name });

  await t.test('calm while all is well', async () => {
    await answer('All topics have a writable master.');
    assert.equal(await page.locator('.incident, .set:is(.torn, .late, .shut)').count(), 0);
    assert.match(await page.locator('.reach').innerText(), /15 of 15[\s\S]*15 of 15/);
    assert.deepEqual(await browser.axe(), []);
  });

  await t.test('the sentence, a card and the tile tell of a lost master; other tiles are not drawn again', async () => {
    await page.evaluate(() => {
      globalThis.drawn = new Set();
      new MutationObserver((list) => {
        for (const m of list) globalThis.drawn.add((m.target.closest?.('.set') ?? m.target.parentElement?.closest('.set'))?.querySelector('b').textContent);
      }).observe(document.querySelector('.fields'), { subtree: true, childList: true, characterData: true, attributes: true });
    });
    const begin = calm = Date.now();
    fleet['trade-a/0'].stop();
    await answer('4 topics have not been writable since');
    t.diagnostic(`told after ${Date.now() - begin} ms`);
    const card = page.locator('.incident.bad');
    assert.match(await card.innerText(), /trade-a lost its master/);
    assert.equal(await card.count(), 1);
    assert.match(await tile('trade-a').innerText(), /no master/);
    assert.match(await page.locator('.reach').innerText(), /11 of 15[\s\S]*15 of 15/);
    assert.equal(await page.locator('.reach .ok').count(), 0, 'only some consumers can read from a slave');
    const drawn = await page.evaluate(() => [...globalThis.drawn].filter(Boolean));
    assert.deepEqual(drawn, ['trade-a']);
    assert.match(await page.title(), /^\(1\) /);
    assert.equal(await page.locator('.nav .count.bad').innerText(), `${Object.keys(fleet).length - 1}/${Object.keys(fleet).length}`);
    assert.deepEqual(await browser.axe(), []);
  });

  await t.test('an earlier moment, from a link', async () => {
    await browser.show(server, '#/?at=' + new Date(calm).toISOString());
    await answer('all topics had routes');
    await page.locator('.banner', { hasText: '(read-only)' }).waitFor();
    assert.match(await tile('trade-a').innerText(), /now without master/);
    assert.equal(await page.locator('.incident').count(), 0);
    assert.deepEqual(await browser.axe(), []);
    await page.keyboard.press('Escape');
    await answer('4 topics have not been writable since');
    await page.waitForFunction(() => !location.hash.includes('at='));
  });

  await t.test('the band is dragged back, and by keyboard', () => lookBack(browser));

  await t.test('two causes that act together name each other, and the button helps', async () => {
    await fleet['trade-b/0'].declare('OnlyOnB');
    await server.call('DELETE', 'brokers/trade-b/write-perm');
    await answer('10 topics are not writable');
    assert.equal(await page.locator('.incident', { hasText: 'partly because of' }).count(), 2);
    await page.locator('.incident p a', { hasText: '9 topics' }).click();
    await page.locator('.chip', { hasText: /your topics\s*9$/ }).waitFor(); // as many as the card says
    await browser.show(server, '#/');
    await page.getByRole('button', { name: 'Allow writes to trade-b…' }).click();
    await page.locator('dialog[open]').getByText(/registered by trade-b: 12\./).waitFor(); // its own, not those of the card
    await page.locator('dialog[open]').getByRole('button', { name: 'Allow writes' }).click();
    await server.call('DELETE', 'topics/OnlyOnB');
    await answer('4 topics have not been writable since');
  });

  await t.test('the card leads to its topics', async () => {
    await page.locator('.incident p a').click();
    await browser.waitForView(/^#\/topics\?(writable=false&broker=trade-a|broker=trade-a&writable=false)$/);
    await browser.show(server, '#/');
  });

  await t.test('the map has one tab stop, arrows move, Enter opens', async () => {
    await page.locator('.fields h3 a').focus();
    await page.keyboard.press('Tab');
    const at = () => page.evaluate(() => document.activeElement.querySelector('b')?.textContent);
    assert.equal(await at(), 'trade-a');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    assert.equal(await at(), 'trade-c');
    await page.keyboard.press('Shift+Tab');
    await page.keyboard.press('Tab');
    assert.equal(await at(), 'trade-c', 'the tab stop moved along');
    await page.keyboard.press('Home');
    await page.keyboard.press('Enter');
    await browser.waitForView('#/brokers/trade-a');
    await browser.show(server, '#/');
  });

  await t.test('a picture for the channel of the incident', async () => {
    await page.evaluate(() => { navigator.clipboard.write = () => Promise.reject(new Error('not allowed')); });
    const [file] = await Promise.all([page.waitForEvent('download'), page.locator('#picture').click()]);
    assert.equal(file.suggestedFilename(), 'overview.png');
    if (process.env.KEEP) await file.saveAs(process.env.KEEP + '/picture.png');
  });

  await t.test('on a phone, in Chinese, dark', async () => {
    await page.setViewportSize({ width: 390, height: 844 });
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.keyboard.press('l');
    await page.locator('h1.answer', { hasText: '4 个 Topic 无法写入' }).waitFor();
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth), 0);
    assert.deepEqual(await browser.axe(), []);
    await page.keyboard.press('l');
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  await t.test('the master is back while another broker leaves with as many topics', async () => {
    const other = fleet['trade-d/0'] = new Broker(server.remoting, { cluster: 'TradeCluster', name: 'trade-d', addr: '10.8.3.10:10911' }).serve(names('Last', 4));
    await other.register();
    other.live();
    await tile('trade-d').waitFor();
    await browser.show(server, '#/topics?writable=false');
    await page.locator('main .dt tbody tr', { hasText: 'Only3' }).waitFor();
    await fleet['trade-a/0'].register();
    other.stop();
    await page.locator('main .dt tbody tr', { hasText: 'Last3' }).waitFor();
    assert.equal(await page.locator('main .dt tbody tr', { hasText: 'Only' }).count(), 0);
    await other.register();
    other.live();
    await browser.show(server, '#/');
  });

  await t.test('when all are back', async () => {
    await answer('All topics have a writable master.');
    await until('no card', async () => await page.locator('.incident').count() === 0);
  });
  await browser.quiet('the overview');
});

test('trouble is written out among many brokers', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const fleet = [];
  t.after(() => fleet.forEach((b) => b.stop()));
  for (let i = 10; i < 40; i++) {
    for (const id of [0, 1]) {
      const b = new Broker(server.remoting, { cluster: 'LogCluster', name: 'log-' + i, id, addr: `10.8.${i}.${11 + id}:10911` });
      await b.serve(names('All', 6)).register();
      fleet.push(b.live());
    }
  }
  const browser = await Browser.open({ viewport: { width: 1440, height: 900 } });
  t.after(() => browser.close());
  const { page } = browser;
  const trouble = (minutes, level, template) => ({ from: new Date(Date.now() - minutes * 60_000).toISOString(), level, what: { text: '', template } });
  await rewrite(page, '**/api/v1/timeline?*', (line) => ({ ...line, trouble: [trouble(4, 'warn', 'Writes to one broker are stopped'), trouble(3, 'bad', '7 topics not writable')] }));
  await browser.show(server, '#/');
  fleet[8].stop();
  await page.locator('h1.answer', { hasText: 'log-14 lost its master' }).waitFor();
  await page.locator('.mark.bad').waitFor();
  for (const width of [1440, 1024, 390]) {
    await page.setViewportSize({ width, height: 900 });
    await page.reload();
    await page.locator('.mark.bad').waitFor();
    await page.locator('.set.torn .addr').waitFor();
    assert.deepEqual(await page.evaluate(() => [...document.querySelectorAll('.torn :is(b, .cut, .addr), .mark.bad > span')].filter((e) => e.scrollWidth > e.clientWidth + 1 && e.clientWidth > 0).map((e) => e.textContent)), [], `cut at ${width} pixels`);
  }
  assert.deepEqual(await page.locator('.wall > li').evaluateAll((all) => all.filter((e) => e.offsetParent).map((e) => e.innerText.match(/log-14|29 healthy/)?.[0])), ['log-14', '29 healthy'], 'on a phone trouble does not hide among the others');
  await browser.quiet('many brokers');
});

test('before the first broker there are first steps', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  await browser.show(server, '#/');
  await browser.page.locator('h1.answer', { hasText: 'Waiting for the first broker' }).waitFor();
  await browser.page.getByText('sh bin/mqbroker -n').waitFor();
  assert.deepEqual(await browser.axe(), []);
  const b = await new Broker(server.remoting, { cluster: 'C', name: 'first', id: 0, addr: '10.0.0.1:10911' }).serve({ T: {}, U: {} });
  await b.register();
  b.live();
  t.after(() => b.stop());
  await browser.page.locator('.set', { hasText: 'first' }).waitFor();
  await browser.quiet('the first steps');
});

test('a master that does not respond to the console is green nowhere', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const broker = new Broker(server.remoting, { cluster: 'C', name: 'frozen', addr: '127.0.0.2:10911' });
  t.after(() => broker.stop());
  await broker.serve({ T: {}, U: {} }).register();
  broker.live();
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  const what = { template: 'No response from {broker}', values: { broker: 'frozen' } };
  const incident = { id: 'broker/frozen', level: 'warn', kind: 'broker-unreachable', brokerNames: ['frozen'], what, effect: what, help: what };
  await rewrite(page, '**/api/v1/overview', (overview) => ({ ...withProblem(overview, 'frozen', incident.kind), incidents: [incident] }));
  await browser.show(server, '#/');
  await page.locator('.set.late', { hasText: 'no response' }).waitFor();
  assert.equal(await page.locator('.reach .ok').count(), 0);
  await browser.show(server, '#/topics/T');
  await page.locator('.says.warn', { hasText: 'Some writes may fail. No response from frozen' }).waitFor();
});

test('missed heartbeats are among all events', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  const what = { template: '{broker} missed heartbeats', values: { broker: 'silent' } };
  const news = [{ kind: 'late', time: new Date().toISOString(), what }];
  await rewrite(page, '**/api/v1/overview', (overview) => Object.assign(overview, { news }));
  await browser.show(server, '#/events');
  await page.locator('.news li', { hasText: 'silent missed heartbeats' }).waitFor();
});
