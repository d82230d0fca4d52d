// Takes pictures of one page in many sizes. They are looked at by people, not compared by a test.
// The pictures of the manual come from tour.mjs.
//   FINGERPOST=…/fingerpost node shots.mjs shots overview
import path from 'node:path';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { demo, topicNames } from './lib/demo.mjs';
import { Server } from './lib/server.mjs';

const out = path.resolve(process.argv[2] ?? '.');
const pause = (ms) => new Promise((r) => setTimeout(r, ms));

/** Two broker sets share topics: one loses its master while writes to the other are stopped. */
async function incident(server) {
  const fleet = [];
  for (const [i, name] of ['trade-a', 'trade-b', 'trade-c'].entries()) {
    for (const id of [0, 1]) {
      const b = new Broker(server.remoting, { cluster: 'TradeCluster', name, id, addr: `10.8.${id}.1${i}:10911` });
      b.serve(Object.fromEntries(topicNames(90).map((topic) => [(i < 2 ? 'Trade' : 'Asset') + topic.replace(/\W/g, ''), {}])));
      await b.register();
      fleet.push(b.live());
    }
  }
  await server.call('DELETE', 'brokers/trade-b/write-perm');
  fleet.shift().stop();
  return fleet;
}

/** The server has just started, so the hour before is invented. */
async function anHour(page) {
  const steps = 240;
  await page.route('**/api/v1/timeline?*', async (r) => {
    const line = await (await r.fetch()).json();
    const lane = (every, most) => Array.from({ length: steps }, (_, i) => (i % every === 7 ? 1 + (i * 7) % most : 0));
    const lookups = Array.from({ length: steps }, (_, i) => 410 + 30 * Math.sin(i / 31) + 9 * Math.sin(i * 1.7));
    const was = (list, invented) => invented.map((n, i) => (i < line.kept ? n : list[i]));
    await r.fulfill({ json: { ...line, kept: 0, brokers: was(line.brokers, lane(83, 3)), topics: was(line.topics, lane(29, 40)), byHand: was(line.byHand, lane(101, 2)), lookups } });
  });
}

const pages = { overview: '#/', clusters: '#/clusters', brokers: '#/brokers', broker: '#/brokers/trade-a', topics: '#/topics', topic: '#/topics/TradeOrderCreated', events: '#/events', connections: '#/connections' };
const all = Object.entries(pages).flatMap(([name, view]) => [
  { name: name + '-1440', view, width: 1440, height: 900 }, { name: name + '-1440-dark', view, width: 1440, height: 900, colorScheme: 'dark' },
  { name: name + '-1024', view, width: 1024, height: 768 }, { name: name + '-390', view, width: 390, height: 844 }, { name: name + '-zh-390', view, width: 390, height: 844, locale: 'zh-CN' },
]);

const server = await Server.start();
const fleet = [];
try {
  fleet.push(...await demo(server, { topics: 240 }), ...await incident(server));
  const browser = await Browser.open();
  try {
    const { page } = browser;
    await browser.signIn(server);
    await anHour(page);
    for (const { name, view, locale = 'en', width = 1280, height = 960, colorScheme = 'light' } of all.filter((x) => x.name.startsWith(process.argv[3] ?? ''))) {
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ colorScheme });
      await browser.show(server, view + '?lang=' + locale);
      if (await page.evaluate(() => document.documentElement.lang) !== locale) await page.locator('#language').click();
      if (view === '#/') await page.locator('.band').waitFor();
      await page.mouse.move(width / 2, height - 2);
      await page.evaluate(() => document.activeElement?.blur());
      await pause(300);
      await page.screenshot({ path: path.join(out, name + '.png') });
      console.log(name);
    }
  } finally {
    await browser.close();
  }
} finally {
  fleet.forEach((b) => b.stop());
  await server.stop();
}
