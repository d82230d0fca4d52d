// A rolling restart of brokers that are so large that the dashboard reloads all topics, over a compressed websocket.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { staff, startNginx } from './lib/nginx.mjs';
import { Server } from './lib/server.mjs';
import { until } from './lib/wait.mjs';

const proxied = 'https://127.0.0.1:8443/ns1';
const clusters = 10;
const brokersPerCluster = 4;

async function registerBrokers(t, server) {
  const brokers = [];
  for (let i = 0; i < clusters * brokersPerCluster; i++) {
    const cluster = `C${i % clusters}`;
    const topics = Object.fromEntries(Array.from({ length: 2000 }, (_, n) => [`${cluster}-topic-${n}`, {}]));
    const broker = new Broker(server.remoting, { cluster, name: `broker-${i}`, addr: `127.0.1.${i + 1}:10911` });
    t.after(() => broker.stop());
    await broker.serve(topics).register();
    brokers.push(broker.live(20_000));
  }
  return brokers;
}

for (const isProxied of [false, true]) {
  test(`the dashboard follows a rolling restart ${isProxied ? 'through nginx' : 'directly'}`, async (t) => {
    const server = await Server.start({ flags: isProxied ? ['--http-external-url', proxied] : [] });
    t.after(() => server.stop());
    if (isProxied) {
      const nginx = startNginx([server.base, server.base]);
      t.after(() => nginx.stop());
    }
    const brokers = await registerBrokers(t, server);
    const browser = await Browser.open({ args: ['--ignore-certificate-errors'], httpCredentials: staff });
    t.after(() => browser.close());
    const { page } = browser;
    const client = await browser.context.newCDPSession(page);
    const handshakes = [];
    client.on('Network.webSocketHandshakeResponseReceived', (event) => handshakes.push(event.response.headersText));
    await client.send('Network.enable');
    await page.goto(`${isProxied ? proxied : server.base}/ui/#/topics`);
    await page.getByText('20,000 rows').waitFor();

    for (const [i, broker] of brokers.slice(0, 4).entries()) {
      await broker.unregister();
      await broker.serve({ [`Added-${i}`]: {} }).register();
      await page.getByText(`20,00${i + 1} rows`).waitFor();
    }
    await brokers[4].unregister();
    await until('page and registry to be equal', async () => {
      assert.deepEqual(await browser.dump(), await server.dump());
      return true;
    });
    assert.match(handshakes.at(-1), /permessage-deflate/);
  });
}
