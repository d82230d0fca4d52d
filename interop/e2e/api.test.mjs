// The API page as a reference and as a client, and names and values that are hard to show.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

const ROUTE = 'get /api/v1/topics/{topic}/route';
const MEMBER = 'put /api/v1/brokers/{brokerName}/members/{brokerId}';

/** Starts a server with one broker, and a browser that is signed in. */
async function start(t, topics) {
  const server = await Server.start();
  t.after(() => server.stop());
  const broker = new Broker(server.remoting, { cluster: 'C', name: 'broker-a' });
  t.after(() => broker.stop());
  await broker.serve(Object.fromEntries(topics.map((name) => [name, {}]))).register();
  broker.live();
  const browser = await Browser.open();
  t.after(() => browser.close());
  await browser.signIn(server);
  return { server, broker, browser, page: browser.page };
}

test('the API page', async (t) => {
  const { server, browser, page } = await start(t, ['Invoices', 'OrderCreated', '%RETRY%g']);
  const open = async (op, query = {}) => {
    await browser.show(server, `#/api?${new URLSearchParams({ op, q: op.split(' ')[1], ...query })}`);
    await page.locator('.event.open > .head', { hasText: op.split(' ')[1] }).waitFor();
    await page.waitForFunction(() => getComputedStyle(document.querySelector('.api-request')).display === 'grid');
  };
  const input = (name) => page.getByRole('textbox', { name, exact: true });
  const enter = async (name, value) => {
    await input(name).fill(value);
    await input(name).press('Enter');
  };
  const response = (status) => page.getByRole('group', { name: `Response ${status}` });
  const definition = (name) => page.locator('.api-definition', { has: page.getByText(name, { exact: true }) }).first();

  await t.test('every operation opens', async () => {
    await browser.show(server, '#/api');
    const count = await page.locator('.event.api').count();
    assert.ok(count > 50);
    for (const operation of await page.locator('.event.api').all()) {
      await operation.locator('> .head').dispatchEvent('click');
      await operation.locator('.api-responses').waitFor();
    }
  });

  await t.test('nested fields and headers are read with the keyboard', async () => {
    await open(ROUTE);
    assert.match(await definition('queueDatas').innerText(), /QueueData\[\]\s+required/);
    assert.match(await definition('actingMaster').innerText(), /enum\s+auto\s+off/);
    await definition('ETag').waitFor();
    assert.equal(await definition('writeQueueNums').count(), 0);
    await page.getByText('Fields of queueDatas').press('Enter');
    assert.match(await definition('writeQueueNums').innerText(), /integer/);
  });

  await t.test('a lookup is prefilled with a topic that exists', async () => {
    await page.locator('.api-request', { hasText: 'topics/Invoices/route' }).waitFor();
  });

  await t.test('Enter sends, with the name escaped or not', async () => {
    for (const name of ['%25RETRY%25g', '%RETRY%g']) {
      await enter('topic', 'nowhere');
      await response(404).getByText('topic-not-found').waitFor();
      await enter('topic', name);
      await response(200).getByText('broker-a').waitFor();
    }
  });

  await t.test('headers are sent and shown', async () => {
    const [, etag] = (await page.getByRole('group', { name: 'Response headers' }).innerText()).match(/^etag: (.*)/m);
    await enter('If-None-Match', etag);
    await page.getByText('Response 304').waitFor();
    assert.ok((await page.getByRole('group', { name: 'curl' }).innerText()).includes(`If-None-Match: ${etag}`));
  });

  await t.test('a change is sent only after a confirmation', async () => {
    await open('put /api/v1/kv/{namespace}/{key}');
    await page.getByRole('button', { name: 'Use the example' }).click();
    assert.match(await input('Body').inputValue(), /"value"/);
    await input('key').fill('OrderCreated');
    await input('Body').fill('{"value": "v"}');
    await enter('namespace', 'n');
    await input('namespace').press('Enter');
    await assert.rejects(server.call('GET', 'kv/n/OrderCreated'), /404/);
    await page.getByRole('button', { name: 'Confirm PUT' }).press('Enter');
    await response(201).waitFor();
    assert.equal((await server.call('GET', 'kv/n/OrderCreated')).value, 'v');
    assert.equal(await page.locator(':focus').innerText(), 'Send…');
  });

  await t.test('dots do not lead to another operation', async () => {
    await input('namespace').fill('..');
    await enter('key', 'drain');
    await page.getByRole('button', { name: 'Confirm PUT' }).click();
    await page.getByRole('alert').getByText('A browser cannot send').waitFor();
    assert.ok(!browser.requests.some((url) => url.endsWith('/drain')));
  });

  await t.test('roles are shown, enums are chosen, and a websocket gets its own command', async () => {
    await open('get /api/v1/events');
    assert.match(await page.locator('.event.open > .head').innerText(), /viewer/);
    assert.doesNotMatch(await definition('wait').innerText(), /pattern/);
    await page.getByRole('checkbox', { name: 'kv' }).check();
    await page.getByRole('checkbox', { name: 'member' }).check();
    await page.getByRole('combobox', { name: 'format' }).selectOption('text');
    await page.getByRole('button', { name: 'Send' }).click();
    assert.match(await response(200).getByText('REVISION').innerText(), /OrderCreated.*broker-a/s);
    await open('get /ws');
    assert.match(await page.getByRole('group', { name: 'wscat' }).innerText(), /-s namesrv.v1 -c 'ws:.*\/ws/);
  });

  await t.test('a stream is shown while it arrives', async () => {
    await open('get /api/v1/watch');
    await page.getByRole('combobox', { name: 'snapshot' }).selectOption('true');
    await page.getByRole('button', { name: 'Send' }).click();
    await response(200).getByText('OrderCreated').waitFor();
    await page.getByRole('button', { name: 'Stop waiting' }).click();
    await page.getByRole('button', { name: 'Stop waiting' }).waitFor({ state: 'detached' });
  });

  for (const [op, width, lang, colorScheme] of [
    [ROUTE, 1280, 'en', 'light'],
    ['get /ws', 390, 'en', 'light'],
    [MEMBER, 390, 'zh-CN', 'dark'],
  ]) {
    await t.test(`${op} fits ${width} px and is accessible: ${lang}, ${colorScheme}`, async () => {
      await page.setViewportSize({ width, height: 844 });
      await page.emulateMedia({ colorScheme });
      await open(op, { lang });
      await page.reload();
      await open(op, { lang });
      assert.equal(await page.locator('html').getAttribute('lang'), lang);
      await page.locator('.api-root button').first().click();
      await page.locator('.api-fields .api-fields').first().waitFor();
      const { overflow, narrowest } = await page.evaluate(() => ({
        overflow: document.documentElement.scrollWidth - document.documentElement.clientWidth,
        narrowest: Math.min(
          ...[...document.querySelectorAll('.api-operation .in, .api-definition')].map((e) => e.offsetWidth),
        ),
      }));
      assert.equal(overflow, 0);
      assert.ok(narrowest >= 200, `a field is ${narrowest} px wide`);
      assert.deepEqual(await browser.axe(), []);
    });
  }
  await browser.quiet('the end', /404/);
});

test('names of dots, and topics without a broker', async (t) => {
  const { server, broker, browser, page } = await start(t, ['.', '..', 'Orders']);

  await t.test('keys and namespaces show their values', async () => {
    for (const [namespace, key] of [
      ['n', '..'],
      ['n', '.'],
      ['..', 'drain'],
      ['.', '..'],
    ]) {
      const value = `value of ${namespace} ${key}`;
      await broker.putKey(namespace, key, value);
      await browser.show(server, `#/kv/${namespace}`);
      await page.locator('main tr', { hasText: value }).getByRole('link', { name: key, exact: true }).click();
      assert.equal(await page.getByRole('textbox', { name: 'Value' }).inputValue(), value);
    }
    assert.deepEqual(await browser.axe(), []);

    // The command on the page works for a client that leaves the path as it is.
    const command = await page.getByRole('group', { name: 'Delete' }).innerText();
    assert.match(command, /^curl --path-as-is .* -X DELETE /);
    const headers = { Authorization: `Bearer ${server.token}` };
    const deletion = request(server.base, { method: 'DELETE', path: command.split(server.base)[1], headers });
    const [deleted] = await once(deletion.end(), 'response');
    assert.equal(deleted.resume().statusCode, 204);
    await page.getByText('This key is not set').waitFor();
  });

  await t.test('topics show their routes', async () => {
    for (const name of ['.', '..']) {
      await browser.show(server, `#/topics/${name}`);
      await page.getByRole('group', { name: 'TopicRouteData' }).getByText('broker-a').waitFor();
    }
  });

  await t.test('the CSV file leaves empty what is unknown', async () => {
    const exported = async () => {
      await page.getByText('Download', { exact: true }).click();
      const [file] = await Promise.all([page.waitForEvent('download'), page.getByText('CSV').click()]);
      return readFileSync(await file.path(), 'utf8').split('\r\n')[1];
    };
    await browser.show(server, '#/topics?q=Orders');
    assert.match(await exported(), /^Orders,normal,NORMAL,C,1,8\/8,RW-,,2\d{3}-/);
    broker.stop();
    await page.reload();
    await page.locator('main .dt').getByText('not writable').waitFor();
    assert.equal(await exported(), 'Orders,normal,,,0,0/0,,,');
  });
  await browser.quiet('the end');
});
