// A gateway's own response is an error, and the server's response is none, however a relay has labelled it.

import assert from 'node:assert/strict';
import { test } from 'node:test';

globalThis.document = { documentElement: { lang: 'en' } };

const page = '\n<html>Blocked</html>';
const asHTML = { 'Content-Type': 'text/html' };
const fromServer = { 'Namesrv-Epoch': 'e' };
const refused = { code: 'proxy-refused', message: /proxy.*DELETE/ };

/** Returns a function that sends a request from a newly loaded page, and gives it a response. */
async function newPage(t) {
  const { send } = await import(`../../../static/lib/api.js?${encodeURIComponent(t.name)}`);
  const { mock } = t.mock.method(globalThis, 'fetch');
  return (method, response) => {
    mock.mockImplementation(async () => response);
    return send(method, 'kv/n/k');
  };
}

for (const status of [200, 202, 403, 405]) {
  test(`a page with the status ${status} is a refusal`, async (t) => {
    const exchange = await newPage(t);
    for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']) {
      await assert.rejects(exchange(method, new Response(page, { status, headers: asHTML })), refused);
    }
  });
}

test("where the server's headers arrive, a change without them has not succeeded", async (t) => {
  const exchange = await newPage(t);
  await exchange('GET', Response.json({}, { headers: fromServer }));
  for (const response of [Response.json({ code: 403 }), new Response('Blocked'), new Response()]) {
    await assert.rejects(exchange('DELETE', response), refused);
  }
  await exchange('DELETE', new Response(null, { status: 204, headers: fromServer }));
});

test('a relay may remove headers and label JSON as HTML, and a value may be a page', async (t) => {
  const exchange = await newPage(t);
  for (const method of ['GET', 'PUT']) {
    const { body } = await exchange(method, Response.json({ value: page }, { headers: asHTML }));
    assert.equal(body.value, page);
  }
  await exchange('DELETE', new Response('', { headers: asHTML }));
});
