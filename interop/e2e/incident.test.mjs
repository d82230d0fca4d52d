// The console's pages during an incident. The name server is real; what brokers report is mocked.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser, rewrite, withProblem } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

const ago = (seconds) => new Date(Date.now() - seconds * 1000).toISOString();
const noRates = { inPerSecond: undefined, outPerSecond: undefined };
const fromSlave = { brokerName: 'broker-a', source: 'slave', cause: 'offline', error: 'no master is registered' };
const lastRead = { brokerName: 'broker-b', source: 'last-read', cause: 'unreachable', readAt: ago(35) };
const denied = { brokerName: 'broker-c', source: 'none', cause: 'denied', setting: 'console.keyFile', error: 'no key' };
const incomplete = { state: 'unknown', attention: 'incomplete', ...noRates };
const healthy = { state: 'fine', lag: 0, inPerSecond: 40, outPerSecond: 40, retrying: 0, deadLetters: 0, clients: 2 };

const groups = [
  { group: 'audit' },
  { group: 'billing', state: 'failing', attention: 'failing', deadLetters: 1204, deadLettersPerSecond: 3.9 },
  { group: 'coupons', state: 'stuck', attention: 'stuck-queues', lag: 900, stuckQueues: 4, stuckHosts: ['10.0.0.31'] },
  {
    group: 'delivery',
    ...incomplete,
    lag: 2263,
    deadLetters: 829,
    stale: true,
    readAt: ago(35),
    brokerIssues: [lastRead],
  },
  {
    group: 'exports',
    ...incomplete,
    lagUnknown: true,
    clients: undefined,
    missingBrokers: ['broker-c'],
    brokerIssues: [denied],
  },
  { group: 'fraud', state: 'catching-up', lag: 2569, brokerIssues: [fromSlave], offsetsResetAt: ago(60) },
].map((group) => ({ ...healthy, ...group }));

const slave = { brokerId: 1, brokerAddr: '10.0.1.1:10911', version: '4.9.7', diskUsed: 0.43, readAt: ago(1) };
const masters = [
  { brokerName: 'broker-a', state: 'ok', readAt: ago(1), inPerSecond: 1200, outPerSecond: 2400, slaves: [slave] },
  {
    brokerName: 'broker-b',
    state: 'unreachable',
    stale: true,
    readAt: ago(35),
    diskUsed: 0.7,
    inPerSecond: 500,
    issue: lastRead,
  },
  { brokerName: 'broker-c', state: 'denied', issue: denied },
].map((master, i) => ({ brokerAddr: `10.0.0.${i + 1}:10911`, slaves: [], ...master }));

function detailOf(group) {
  const { lag, stale, lagUnknown } = group;
  if (lagUnknown) return { ...group, topics: [], consumers: [] };
  const stuck = group.state === 'stuck';
  const clientId = '10.0.0.31@1';
  const queues = [{ brokerName: 'broker-b', queueId: 0, end: lag, lag, stale, stuck, clientId }];
  const inGap = (i) => i >= 60 && i < 70;
  return {
    ...group,
    topics: [{ topic: 'Orders', type: 'normal', lag, queues }],
    consumers: [{ clientId, address: '10.0.0.31:51022', language: 'JAVA', version: '5.5.0', stuck }],
    lagHistory: Array.from({ length: 120 }, (_, i) => ({
      at: ago((119 - i) * 30),
      lag: inGap(i) ? undefined : i * 10,
    })),
  };
}

async function mockConsole(page, nameServers, brokerA) {
  const respond = (path, json) =>
    page.route(
      (url) => url.pathname + url.search === `/api/v1/${path}`,
      (route) => route.fulfill({ json }),
    );
  const list = (items) => ({ total: items.length, items });
  const brokerIssues = [lastRead, denied];
  await rewrite(page, '**/api/v1/whoami', (who) => ({ ...who, traffic: true, readOnly: true }));
  await rewrite(page, '**/api/v1/overview', (overview) => ({
    ...(brokerA.problem ? withProblem(overview, 'broker-a', brokerA.problem) : overview),
    nameServers,
  }));
  await respond('groups?limit=10000', { ...list(groups), brokerIssues });
  await respond('groups?attention=true&limit=1', { total: 4, items: [groups[1]], brokerIssues });
  await respond('peers', list(nameServers.map(({ address }) => ({ peer: address }))));
  await respond('traffic/brokers', list(masters));
  await respond(
    'traffic/topics?limit=10000',
    list([{ topic: 'Orders', groups: ['delivery'], largestLag: 2263, stale: true }]),
  );
  for (const group of groups) await respond(`groups/${group.group}`, detailOf(group));
}

test('a console during an incident', async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  for (const { brokerName, brokerId = 0, brokerAddr } of [...masters, { ...slave, brokerName: 'broker-a' }]) {
    const broker = new Broker(server.remoting, { cluster: 'Trade', name: brokerName, id: brokerId, addr: brokerAddr });
    await broker.serve({ Orders: {}, TBW102: {} }).register();
    broker.live();
    t.after(() => broker.stop());
  }
  const browser = await Browser.open({ viewport: { width: 1360, height: 850 } });
  t.after(() => browser.close());
  const { page } = browser;
  const nameServers = [{ address: '10.0.0.9:9876', state: 'reachable' }];
  const brokerA = { problem: null };
  await mockConsole(page, nameServers, brokerA);
  const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
  const cells = (name) => page.locator('.dt tbody tr', { hasText: name }).locator('td').allInnerTexts();

  await t.test('the overview sums only current TPS, and the header names the name servers', async () => {
    await browser.show(server, '#/');
    await shows('.totals', /1 of 3.*≥ 4/);
    assert.deepEqual(await page.locator('.totals dd').allInnerTexts(), ['≥ 1,200', '≥ 2,400', '1 of 3', '≥ 4']);
    await shows('.pill.warn', 'Partial data');
    await shows('.bar', 'Name server 10.0.0.9:9876');
    assert.equal(await page.locator('.rev').count(), 0);
    assert.deepEqual(await browser.axe(), []);
  });

  await t.test('the list gives reasons, and no zero for what is unknown', async () => {
    await browser.show(server, '#/groups?state=look');
    await shows('.dt', '4 queues stuck on 10.0.0.31');
    assert.deepEqual(await page.locator('.dt tbody th a').allInnerTexts(), [
      'billing',
      'coupons',
      'delivery',
      'exports',
    ]);
    assert.match((await cells('billing'))[0], /failing\s+3.9 dead letters\/s/);
    assert.deepEqual(await cells('delivery'), ['unknown', '≈ 2,263', '–', '–', '–', '–', '≈ 829', '2']);
    assert.deepEqual(await cells('exports'), ['unknown', '–', '–', '–', '–', '–', '–', '–']);
    await shows('.problem', /Access denied by broker-c.*console\.keyFile/);
    assert.deepEqual(await browser.axe(), []);
  });

  await t.test('stale figures are not live; those of a slave are', async () => {
    await browser.show(server, '#/groups/delivery');
    await shows('.problem', /No response from broker-b\. Showing the values of \d\d:\d\d:\d\d/);
    await shows('.pill.warn', 'Partial data');
    await browser.show(server, '#/groups/fraud');
    await shows('.problem', 'No master online for broker-a. Offsets are read from a slave.');
    assert.equal(await page.getByText(fromSlave.error).count(), 0, 'the cause is not repeated');
    assert.equal(await page.locator('.totals dd').first().innerText(), '2,569');
    await shows('.says', 'Consumer offsets moved back at');
    await shows('.pill.ok', 'Live');
    await browser.show(server, '#/groups/exports');
    await shows('main', 'Unknown while brokers cannot be read.');
    await browser.show(server, '#/topics');
    await shows('.dt', '≈ 2,263');
  });

  await t.test('search finds a group, whose page has the stuck client and a curve with a gap', async () => {
    await page.locator('#search').focus();
    await page.locator('#search[role=combobox]').fill('coup');
    await page.getByRole('option', { name: 'coupons' }).click();
    await shows('.says', 'Consumption is stuck. 4 queues stuck on 10.0.0.31.');
    await shows('.dt', /stuck 10\.0\.0\.31@1.*no offset/);
    const line = await page
      .getByRole('img', { name: /^Peak 1,190/ })
      .locator('.line')
      .getAttribute('d');
    assert.deepEqual(line.match(/M[\d.]+/g), ['M0.5', 'M70.5']);
    assert.deepEqual(await browser.axe(), []);
  });

  await t.test('brokers that cannot be read are marked, and slaves have disk and version', async () => {
    await browser.show(server, '#/brokers');
    await shows('.dt tr', /broker-c.*access denied/);
    assert.deepEqual((await cells('broker-b')).slice(4, 6), ['≈ 70%', '–']);
    assert.equal((await cells(slave.brokerAddr))[4], '43%');
    await browser.show(server, '#/brokers/broker-a');
    await shows('.facts', /Slave 1: disk used43%Slave 1: version4\.9\.7/);
  });

  await t.test('broker names have room in the queues of a group', async () => {
    await browser.show(server, '#/groups/coupons');
    const { width } = await page.locator('.dt td', { hasText: 'broker-b' }).boundingBox();
    assert.ok(width >= 192, `${width} px`);
  });

  await t.test('a stuck group is offered only commands that read', async () => {
    await browser.show(server, '#/groups/coupons');
    await shows('.code', 'queryMsgByOffset -n 10.0.0.9:9876 -t Orders -b broker-b -i 0 -o 0');
    await shows('.code', 'consumerStatus -n 10.0.0.9:9876 -g coupons -i 10.0.0.31@1');
    assert.equal(await page.locator('.code').count(), 2);
  });

  await t.test('a proven cause is shown with its help, and an unknown one is no alarm', async () => {
    const showWith = async (group) => {
      const json = detailOf({ ...groups[2], ...group });
      await page.route(`**/api/v1/groups/${group.group}`, (route) => route.fulfill({ json }));
      await browser.show(server, `#/groups/${group.group}`);
    };
    const what = { template: 'Group {group} has consumeEnable=false on {broker}' };
    const help = { template: 'Before you change the group, see docs/console.md#change-a-group-or-a-queue.' };
    const cause = { code: 'group-disabled', what: { ...what, values: { group: 'off', broker: 'broker-b' } }, help };
    await showWith({ group: 'off', cause });
    await shows('.problem.bad', /Group off has consumeEnable=false on broker-b\s*Before you change/);
    assert.deepEqual(await browser.axe(), []);
    await showWith({ group: 'odd', cause: { code: 'unknown', what: { template: 'The cause is unknown.' } } });
    await shows('.problem.info', 'The cause is unknown.');
    await showWith({ group: 'unread', state: 'unknown', attention: 'stuck', stuckQueues: undefined });
    await shows('.says.bad', /Consumption is stuck\..*No reading has shown a recovery yet\./);
  });

  await t.test('a stalled slave and slow writes stand out', async () => {
    const stalled = { ...slave, replication: 'stalled', behindBytes: 3 << 20 };
    const items = [{ ...masters[0], writeMillis: 8, slowWrites: true, slaves: [stalled] }];
    await page.route('**/api/v1/traffic/brokers', (route) => route.fulfill({ json: { items } }));
    brokerA.problem = 'broker-replication';
    await browser.show(server, '#/brokers/broker-a');
    await page.reload();
    await shows('.problem.warn', /Slave 1 copies no messages\..*haListenPort/);
    await shows('.facts .badge.bad', '1 s or more for some writes');
    await shows('.facts .badge.warn', /replication stalled · 3.*MiB behind/);
    assert.deepEqual(await browser.axe(), []);
    await browser.show(server, '#/brokers?state=look');
    await shows('.dt tr', /10\.0\.1\.1:10911.*replication stalled/);
    brokerA.problem = null;
    await page.unroute('**/api/v1/traffic/brokers');
  });

  await t.test('a disk that is not yet free enough is still the reason for a refusal', async () => {
    const items = [{ ...masters[0], refusal: 'disk-full', diskUsed: 0.88 }];
    await page.route('**/api/v1/traffic/brokers', (route) => route.fulfill({ json: { items } }));
    await browser.show(server, '#/brokers/broker-a');
    await page.reload();
    await shows('.problem.bad', 'broker-a rejects messages: a disk is full.');
    items[0] = { ...masters[0], refusal: 'store-failing', failedWrites: 12, highDiskUsed: 0.88 };
    await page.reload();
    await shows('.problem.warn', /broker-a may reject messages.*12 failed writes/);
    await page.unroute('**/api/v1/traffic/brokers');
  });

  await t.test('the refusal of a broker comes first', async () => {
    const broker = { ...masters[0], brokerName: 'broker-b', version: '5.5.0', refusal: 'overloaded' };
    const unread = { brokerName: 'broker-a', state: 'busy', error: 'request 28 timed out', slaves: [] };
    await page.route('**/api/v1/traffic/brokers', (route) => route.fulfill({ json: { items: [unread, broker] } }));
    await page.reload();
    await browser.show(server, '#/brokers/broker-b');
    await shows('.problem.bad', 'broker-b is overloaded');
    await browser.show(server, '#/brokers/broker-a');
    await shows('.problem', /disks are not being watched.*request 28 timed out/);
    await browser.show(server, '#/');
    await shows('main', /Not reporting TPS and disk usage: broker-a.*request 28 timed out/);
    await page.unroute('**/api/v1/traffic/brokers');
  });

  await t.test('groups that lose messages say how', async () => {
    const losses = [
      { attention: 'subscriptions-differ', note: 'subscriptions differ', says: 'have different subscriptions' },
      { attention: 'offset-ahead', note: 'offset ahead', says: 'New messages may be skipped' },
      { attention: 'dead-letters', note: 'Last dead letter 4 min ago', says: 'Last dead letter 4 min ago' },
    ];
    const failing = { ...healthy, state: 'failing', lastDeadLetterAt: ago(240) };
    const items = losses.map(({ attention }) => ({ ...failing, group: attention, attention }));
    const isList = (url) => url.pathname + url.search === '/api/v1/groups?limit=10000';
    await page.route(isList, (route) => route.fulfill({ json: { total: items.length, items } }));
    await browser.show(server, '#/groups?state=look');
    for (const { note } of losses) await shows('.dt', note);
    await page.unroute(isList);
    const consumers = [{ clientId: 'a', address: '10.0.0.31:51022', subscription: 'Orders: <A>' }];
    for (const [i, { attention, says }] of losses.entries()) {
      const json = { ...detailOf(items[i]), consumers };
      await page.route(`**/api/v1/groups/${attention}`, (route) => route.fulfill({ json }));
      await browser.show(server, `#/groups/${attention}`);
      await shows('.says', says);
      await shows('li', 'Subscription: Orders: <A>');
    }
  });

  await t.test('message types, lookups and unreported TPS are not made up', async () => {
    await browser.show(server, '#/topics');
    await shows('.dt', 'Orders');
    assert.equal(await page.getByText('Message type').count(), 0);
    const idle = { ...masters[0], inPerSecond: 0, outPerSecond: 0 };
    const items = [idle, { ...idle, ...noRates, brokerName: 'broker-b' }];
    await page.route('**/api/v1/traffic/brokers', (route) => route.fulfill({ json: { total: 2, items } }));
    await browser.show(server, '#/');
    await shows('.totals', /Store writes\/s–Consume TPS–.*1 of 2/);
    assert.doesNotMatch(await page.locator('.lanes').innerText(), /lookups/);
  });

  await t.test('a broker that has not been read yet is no warning', async () => {
    const brokerIssues = [{ brokerName: 'broker-a', source: 'none', cause: 'waiting' }];
    const json = detailOf({ ...healthy, group: 'young', brokerIssues });
    await page.route('**/api/v1/groups/young', (route) => route.fulfill({ json }));
    await browser.show(server, '#/groups/young');
    await shows('.problem.info', 'Waiting for data from broker-a.');
  });

  await t.test('on a phone figures have labels', async () => {
    await page.setViewportSize({ width: 390, height: 844 });
    await browser.show(server, '#/groups');
    await shows('.membercard', /billing.*Lag 0.*Delay –.*Produce TPS 40 · Consume TPS 40.*DLQ 1,204/);
    await browser.show(server, '#/groups/coupons');
    await shows('.membercard', 'Lag 900');
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  });

  await t.test('nothing is live without a name server', async () => {
    Object.assign(nameServers[0], { state: 'unreachable', since: ago(5) });
    await page.reload();
    await shows('.pill.bad', 'Stale since');
    await shows('.sources', '10.0.0.9:9876 (unreachable)');
    await browser.show(server, '#/');
    await shows('main[data-stale] .reach', 'With a writable master');
    assert.equal(await page.locator('.reach .ok').count(), 0);
    await browser.quiet('the incident');
  });
});
