// Polls and reconnections check the session, also while the sign-in page is open.

import assert from 'node:assert/strict';
import test from 'node:test';
import { send, signedOut, whoami } from '../../../static/lib/api.js';

test('a check of the session', async (t) => {
  globalThis.document = { documentElement: { lang: 'en' } };
  const { mock } = t.mock.method(globalThis, 'fetch');
  /** @param {string} role */
  const checkAs = (role) => {
    mock.mockImplementation(async () => Response.json({ role }));
    return whoami();
  };
  /** @param {string} method @param {string} address */
  const refuse = (method, address) => {
    mock.mockImplementation(async () =>
      Response.json(
        { code: 'unauthenticated' },
        { status: 401, headers: { 'Content-Type': 'application/problem+json' } },
      ),
    );
    return assert.rejects(send(method, address), { status: 401 });
  };

  await t.test('opens the sign-in page while the user may not read', async () => {
    assert.equal(await checkAs('none'), 'no');
    assert.equal(signedOut.value, true);
    await checkAs('viewer');
    assert.equal(signedOut.value, false);
  });

  await t.test('closes the page after a passing refusal', async () => {
    await refuse('GET', 'overview');
    assert.equal(signedOut.value, true);
    await checkAs('viewer');
    assert.equal(signedOut.value, false);
  });

  await t.test('keeps the page that the user has opened, also after a wrong token', async () => {
    signedOut.value = true;
    assert.equal(await checkAs('viewer'), 'yes');
    assert.equal(signedOut.value, true);
    await refuse('POST', 'session');
    await checkAs('viewer');
    assert.equal(signedOut.value, true);
  });
});
