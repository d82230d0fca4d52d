// A broker that stops responding to probes is shown as suspended, live, and one that cannot be probed says why.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Responder } from './lib/responder.mjs';
import { Server } from './lib/server.mjs';

test('a suspended broker', async (t) => {
  const server = await Server.start({ flags: ['--broker-probe-timeout', '2s'] });
  t.after(() => server.stop());
  const register = async (name, addr, topics) => {
    const broker = new Broker(server.remoting, { cluster: 'c', name, addr, timeoutMillis: 600_000 });
    t.after(() => broker.stop());
    await broker.serve(topics).register();
    broker.live();
  };
  const responder = await Responder.start();
  t.after(() => responder.stop());
  await register('a', responder.addr, { Both: {}, OnlyA: {} });
  await register('b', '127.0.0.2:10911', { Both: {}, OnlyB: {} }); // not the host that it registers from
  const browser = await Browser.open({});
  t.after(() => browser.close());
  const { page } = browser;

  await browser.show(server, '#/');
  await page.getByRole('heading', { name: 'b cannot be probed', level: 2 }).waitFor();
  await page.getByText('list it in remoting.access.brokerAddresses').waitFor();
  await responder.responded;

  await browser.show(server, '#/brokers/a');
  responder.frozen = true;
  await page.getByText(/Member 0 has been suspended since .*: it does not respond to probes/).waitFor();
  await page.getByRole('cell', { name: 'suspended' }).waitFor();
  assert.deepEqual(await browser.axe(), []);

  await browser.show(server, '#/');
  await page.getByRole('heading', { name: /^1 topic has not been writable since/ }).waitFor();
  await page.getByRole('heading', { name: 'The master of a is suspended' }).waitFor();
  assert.deepEqual(await browser.axe(), []);

  await browser.show(server, '#/brokers');
  await page.getByRole('row', { name: /^a c .*suspended/ }).waitFor();
  await page.getByRole('row', { name: /^b c .*not probed/ }).waitFor();
  await browser.show(server, '#/topics');
  await page.getByRole('row', { name: /Both.*8 \(of 16\) \/ 8 \(of 16\)/ }).waitFor();
  await browser.show(server, '#/topics/OnlyA');
  await page.getByText('kept in the route').waitFor();
  await browser.show(server, '#/topics/Both');
  await page.getByText('1 of 2 broker sets is not writable.').waitFor();
  await page.getByRole('columnheader', { name: 'Consumers 8 queues on 1 broker set' }).waitFor();

  responder.frozen = false;
  await page.getByRole('columnheader', { name: 'Producers 16 queues on 2 broker sets' }).waitFor();
  await browser.show(server, '#/brokers/a');
  await page.getByRole('cell', { name: 'online' }).waitFor();
  assert.equal(await page.locator('main .problem').count(), 0);
  await browser.quiet('a suspended broker');
});
