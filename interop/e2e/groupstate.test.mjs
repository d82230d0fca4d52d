// The list of groups names the trouble that the overview names.

import assert from 'node:assert/strict';
import test from 'node:test';
import { stage } from './lib/stage.mjs';
import { actAsConsole, groupList } from './lib/traffic.mjs';

const cases = [
  [{ state: 'unknown', attention: 'offline' }, 'offline', 'last known state'],
  [{ state: 'unknown', attention: 'stuck-queues', stuckQueues: 2 }, 'stuck', 'last known state · 2 queues stuck'],
  [{ state: 'unknown', attention: 'offset-ahead' }, 'offset ahead', 'last known state'],
  [{ state: 'unknown', attention: 'dead-letters' }, 'new dead letters', 'last known state'],
  [{ state: 'unknown', attention: 'incomplete' }, 'unknown'],
  [{ state: 'unknown' }, 'unknown'],
  [{ state: 'offline', attention: 'offline' }, 'offline'],
];

test('a group whose state is unknown keeps its trouble, marked as old', async (t) => {
  const { server, browser, page } = await stage(t);
  await actAsConsole(page);
  const items = cases.map(([fields], n) => ({ ...groupList()[0], ...fields, group: `group-${n}` }));
  await page.route('**/api/v1/groups?*', (r) => r.fulfill({ json: { total: items.length, items } }));
  await browser.show(server, '#/groups');
  for (const [n, [, ...lines]] of cases.entries()) {
    const state = page.locator('tr', { hasText: `group-${n}` }).locator('.two:has(.state)');
    assert.deepEqual((await state.innerText()).split('\n'), lines);
  }
});
