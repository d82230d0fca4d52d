// The overview's meters can be read without colour.

import assert from 'node:assert/strict';
import test from 'node:test';
import { register, stage } from './lib/stage.mjs';

/** @param {SVGPathElement[]} paths */
const filledWidth = (paths) =>
  paths.filter((path) => getComputedStyle(path).fill !== 'none').reduce((sum, path) => sum + path.getBBox().width, 0);

test('a meter is filled only for the topics that work', async (t) => {
  const { server, browser, page } = await stage(t);
  await register(server, { name: 'a', port: 1, queues: { Orders: 4 } });
  await server.call('DELETE', 'brokers/a/write-perm');
  await browser.show(server, '#/');
  for (const [hasText, width] of Object.entries({ '0 of 1': 0, '1 of 1': 200 })) {
    const meter = page.locator('.reach li', { hasText });
    await meter.waitFor();
    assert.equal(await meter.locator('> svg path').evaluateAll(filledWidth), width, hasText);
  }
});
