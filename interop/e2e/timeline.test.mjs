// The timeline's span grows with the history, and the chosen time stays.

import assert from 'node:assert/strict';
import test from 'node:test';
import { register, stage } from './lib/stage.mjs';
import { until } from './lib/wait.mjs';

test('the timeline of a young server', async (t) => {
  const { server, browser, page } = await stage(t);
  await register(server, { name: 'a', port: 1, queues: { Orders: 4 } });
  // In its first second a server has no history, and an overview without one has no timeline.
  await until('a history', async () => (await server.call('GET', 'overview')).oldest);
  const hour = await server.call('GET', 'timeline?span=1h');
  const overview = await server.call('GET', 'overview');
  const end = Date.parse(hour.from) + 3_600_000;
  const quiet = hour.brokers.map(() => 0);
  let historyMinutes = 2;
  /** @type {object[]} */
  let trouble = [];
  await page.route('**/timeline?span=1h', (r) =>
    r.fulfill({ json: { ...hour, brokers: quiet, topics: quiet, trouble, kept: 240 - 4 * historyMinutes } }),
  );
  await page.route('**/overview?at=*', (r) => r.fulfill({ json: { ...overview, past: true } }));
  await browser.show(server, '#/');

  const slider = page.getByRole('slider');
  /** @param {string} name */
  const hasTitle = (name) => page.getByRole('heading', { name }).waitFor();
  /** @param {number} seconds before the timeline's end */
  const hasChosen = async (seconds) => {
    await page.waitForURL((url) => url.hash.includes(new Date(end - seconds * 1000).toISOString().slice(0, 19)));
    assert.equal(await slider.evaluate((input) => Math.round((input.max - input.value) * 15)), seconds);
  };

  await t.test('holds its span until a drag ends, also outside of it', async () => {
    await hasTitle('Last 3 min');
    const { x, y, width } = await slider.boundingBox();
    await page.mouse.move(x + width - 12, y + 20);
    await page.mouse.down();
    await page.mouse.move(x + 12 + (width - 24) * 0.75, y - 100);
    await hasChosen(45);

    historyMinutes = 4;
    await page.waitForRequest('**/timeline?*');
    await page.waitForRequest('**/timeline?*'); // the page has handled the first
    await page.mouse.move(x + width / 2, y - 100);
    await hasChosen(90);

    await page.mouse.up();
    await hasTitle('Last 5 min');
    await hasChosen(90);
  });

  await t.test('keeps an earlier state while its span grows, and in a link', async () => {
    historyMinutes = 31;
    await hasTitle('The last hour');
    await hasChosen(90);

    historyMinutes = 8;
    await page.reload();
    await hasTitle('Last 10 min');
    await hasChosen(90);
  });

  await t.test('shows an outage between two steps, by a click and by the keys', async () => {
    /** @param {number} seconds before the timeline's end */
    const before = (seconds) => new Date(end - seconds * 1000).toISOString();
    historyMinutes = 2;
    trouble = [{ from: before(58), to: before(48), level: 'bad', what: overview.answer }];
    await page.reload();
    await hasTitle('Last 3 min');

    const band = await page.locator('rect.soft.bad').boundingBox();
    await page.mouse.click(band.x + band.width / 2, band.y + band.height / 2);
    await hasChosen(53);

    for (const [key, seconds] of [
      ['ArrowRight', 45],
      ['ArrowLeft', 58],
      ['ArrowLeft', 120],
      ['ArrowRight', 58],
    ]) {
      await slider.press(key);
      await hasChosen(seconds);
    }
  });

  await t.test('returns to now if a drag ends just before the end', async () => {
    const { x, y, width } = await slider.boundingBox();
    await page.mouse.move(x + width / 2, y + 20);
    await page.mouse.down();
    await hasChosen(90);

    await page.mouse.move(x + width - 18, y + 20);
    await page.mouse.up();
    await page.waitForURL((url) => !url.hash.includes('at='));
  });

  await t.test('moves by one step with Ctrl and an arrow key', async () => {
    await slider.press('Control+ArrowLeft');
    await hasChosen(15);
    await slider.press('Control+ArrowLeft');
    await hasChosen(30);
    await slider.press('Control+ArrowRight');
    await hasChosen(15);
  });

  await t.test('keeps its time if a finger scrolls from it, and follows a tap', async () => {
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('Emulation.setTouchEmulationEnabled', { enabled: true });
    /** @param {number[]} rises how far above its start the finger is after each move */
    const touchMiddle = async (...rises) => {
      const { x, y, width } = await slider.boundingBox();
      for (const rise of [0, ...rises]) {
        const touchPoints = [{ x: x + width / 2, y: y + 40 - rise }];
        await devTools.send('Input.dispatchTouchEvent', { type: rise ? 'touchMove' : 'touchStart', touchPoints });
      }
      await devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    };

    await touchMiddle(20, 40, 60, 80);
    await hasChosen(15);
    await touchMiddle();
    await hasChosen(90);
  });
});
