// Takes the pictures of the README and of docs/dashboard.md from `fingerpost demo`: make pictures
// It waits for the demo's third event, which takes over four minutes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Browser } from './lib/browser.mjs';

const [program, folder] = process.argv.slice(2);
if (!program || !folder) throw new Error('usage: node tour.mjs PROGRAM FOLDER');

const width = 1366;
const fileSuffixes = { en: '', 'zh-CN': '-zh' };
const heartbeatTimeoutWithMargin = 9000;
const outageShown = 115_000; // the demo ends its first outage after 150 seconds

const browser = await Browser.open({ deviceScaleFactor: 1.5 });
const demo = spawn(program, ['demo'], { env: { ...process.env, LC_ALL: 'C' }, stdio: ['ignore', 'pipe', 'inherit'] });
const ended = once(demo, 'exit');
const lines = createInterface({ input: demo.stdout })[Symbol.asyncIterator]();

/**
 * Waits until the demo prints a text, and returns that line.
 * @param {string} text
 * @returns {Promise<string>}
 */
async function printed(text) {
  for (let line = await lines.next(); !line.done; line = await lines.next()) {
    if (line.value.includes(text)) return line.value.trim();
  }
  throw new Error(`the demo ended before it printed "${text}"`);
}

/**
 * Saves the top of a view in each language.
 * @param {{name: string, view: string, height: number}} picture
 * @returns {Promise<void>}
 */
async function take({ name, view, height }) {
  const { page } = browser;
  await page.setViewportSize({ width, height });
  await browser.show({ base: new URL(page.url()).origin }, view);
  for (const [language, suffix] of Object.entries(fileSuffixes)) {
    if ((await page.locator('html').getAttribute('lang')) !== language) {
      await page.locator('#language').dispatchEvent('click'); // a real click would leave the button highlighted
    }
    await page.locator(`html[lang="${language}"]`).waitFor();
    await browser.settled();
    await pause(1000); // for transitions
    await page.screenshot({ path: path.join(folder, `${name}${suffix}.png`) });
  }
}

try {
  await browser.page.goto(await printed('signin='));

  await printed('The master of demo-1 fails');
  const outageHasLasted = pause(outageShown);
  await pause(heartbeatTimeoutWithMargin);
  await take({ name: 'topic', view: '#/topics/DemoPaymentCreated', height: 500 });
  await outageHasLasted;
  await take({ name: 'overview', view: '#/', height: 768 });

  await printed('goes down');
  await pause(heartbeatTimeoutWithMargin);
  await take({ name: 'events', view: '#/events', height: 500 });
} finally {
  demo.kill();
  await Promise.all([ended, browser.close()]);
}
