// How long a request waits for a silent server.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { send } from '../../../static/lib/api.js';

globalThis.document = { documentElement: { lang: 'en' } };
delete AbortSignal.any; // as in Chromium 108 and Firefox 115

/**
 * Sends a request to a server that the test plays, in virtual time.
 * @param {import('node:test').TestContext} t
 * @param {Parameters<typeof send>} request
 */
function start(t, ...request) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const exchange = { outcome: 'pending', methods: [] };
  const stream = new ReadableStream({ start: (body) => Object.assign(exchange, { body }) });
  t.mock.method(globalThis, 'fetch', async (_, { method, signal }) => {
    exchange.methods.push(method);
    if (method === 'HEAD') return new Response();
    return new Promise((resolve, reject) => {
      exchange.sendHeaders = () => resolve(new Response(stream));
      signal.onabort = () => {
        reject(signal.reason);
        exchange.body.error(signal.reason);
      };
    });
  });
  send(...request).then(
    ({ body }) => Object.assign(exchange, { outcome: body }),
    (error) => Object.assign(exchange, { outcome: error.status === 0 ? error.code : error.name }),
  );
  exchange.outcomeAfter = async (seconds) => {
    await settle();
    t.mock.timers.tick(seconds * 1000);
    await settle();
    return exchange.outcome;
  };
  return exchange;
}

test('a read without a response fails, and tries the other connections', async (t) => {
  const exchange = start(t, 'GET', 'overview');
  assert.equal(await exchange.outcomeAfter(29), 'pending');
  assert.equal(await exchange.outcomeAfter(1), 'unreachable');
  assert.deepEqual(exchange.methods, ['GET', ...Array(6).fill('HEAD')]);
});

test('a read whose body stalls fails', async (t) => {
  const exchange = start(t, 'GET', 'overview');
  exchange.sendHeaders();
  exchange.body.enqueue(Buffer.from('{'));
  assert.equal(await exchange.outcomeAfter(30), 'unreachable');
});

test('a slow response may take minutes', async (t) => {
  const exchange = start(t, 'GET', 'overview');
  await exchange.outcomeAfter(29);
  exchange.sendHeaders();
  for (const byte of Buffer.from('订单')) {
    assert.equal(await exchange.outcomeAfter(29), 'pending');
    exchange.body.enqueue(Uint8Array.of(byte));
  }
  exchange.body.close();
  assert.equal(await exchange.outcomeAfter(60), '订单');
  assert.deepEqual(exchange.methods, ['GET']);
});

for (const [method, address] of Object.entries({ GET: 'events?wait=20s', DELETE: 'topics/T' })) {
  test(`${method} ${address} is neither aborted nor repeated`, async (t) => {
    const exchange = start(t, method, address);
    assert.equal(await exchange.outcomeAfter(3600), 'pending');
    assert.deepEqual(exchange.methods, [method]);
  });
}

test('a read that its caller aborts is no failure of the server', async (t) => {
  const control = new AbortController();
  const exchange = start(t, 'GET', 'topics', { signal: control.signal });
  control.abort();
  assert.equal(await exchange.outcomeAfter(60), 'AbortError');
  assert.deepEqual(exchange.methods, ['GET']);
});

test('a read that was aborted beforehand is not sent', async (t) => {
  const exchange = start(t, 'GET', 'topics', { signal: AbortSignal.abort() });
  assert.equal(await exchange.outcomeAfter(0), 'AbortError');
  assert.deepEqual(exchange.methods, []);
});
