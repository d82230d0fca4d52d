// The timeline's span grows with the history, and the chosen time stays.

import assert from 'node:assert/strict';
import test from 'node:test';
import { register, stage } from './lib/stage.mjs';

test('the timeline of a young server', async (t) => {
  const { server, browser, page } = await stage(t);
  await register(server, { name: 'a', port: 1, queues: { Orders: 4 } });
  const hour = await server.call('GET', 'timeline?span=1h');
  const overview = await server.call('GET', 'overview');
  const end = Date.parse(hour.from) + 3_600_000;
  let historyMinutes = 2;
  await page.route('**/timeline?span=1h', (r) => r.fulfill({ json: { ...hour, kept: 240 - 4 * historyMinutes } }));
  await page.route('**/overview?at=*', (r) => r.fulfill({ json: { ...overview, past: true } }));
  await browser.show(server, '#/');

  const slider = page.getByRole('slider');
  /** @param {string} name */
  const hasTitle = (name) => page.getByRole('heading', { name }).waitFor();
  /** @param {number} seconds before the timeline's end */
  const hasChosen = async (seconds) => {
    await page.waitForURL((url) => url.hash.includes(new Date(end - seconds * 1000).toISOString().slice(0, 19)));
    assert.equal(await slider.evaluate((input) => input.max - input.value), seconds / 15);
  };

  await t.test('holds its span until a drag ends, also outside of it', async () => {
    await hasTitle('Last 3 min');
    const { x, y, width } = await slider.boundingBox();
    await page.mouse.move(x + width - 12, y + 20);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.75, y - 100);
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
});
