import assert from 'node:assert/strict';
import { test } from 'node:test';
import { send } from '../../../static/lib/api.js';

globalThis.document = { documentElement: { lang: 'en' } };

const failures = {
  'a lost connection': () => Promise.reject(new TypeError('failed')),
  'half a response': async () =>
    new Response(new ReadableStream({ pull: (stream) => stream.error(new TypeError('failed')) })),
  'the timeout of a proxy': async () => new Response('<h1>Gateway Time-out</h1>', { status: 504 }),
};

const errorOf = (method, address) => send(method, address).then(assert.fail, (error) => error.message);

for (const [name, fail] of Object.entries(failures)) {
  test(`after ${name}, only a change may have been applied`, async (t) => {
    t.mock.method(globalThis, 'fetch', fail);
    assert.match(await errorOf('PUT', 'topics/T/brokers'), /may have been applied/);
    assert.doesNotMatch(await errorOf('PUT', 'topics/T/brokers?dryRun=true'), /applied/);
    assert.doesNotMatch(await errorOf('GET', 'topics'), /applied/);
    assert.doesNotMatch(await errorOf('POST', 'session'), /applied/);
  });
}

test('a refusal keeps the words of the server', async (t) => {
  t.mock.method(globalThis, 'fetch', async () =>
    Response.json({ code: 'not-saved', detail: 'The disk is full.' }, { status: 503 }),
  );
  assert.equal(await errorOf('PUT', 'kv/n/k'), 'The disk is full.');
});
