// The manual's HAProxy configuration before three nodes, which are drained and restarted under an open dashboard.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { request } from 'playwright-core';
import { Broker } from './lib/broker.mjs';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';
import { until } from './lib/wait.mjs';

// The ports are free, because each test file has a network of its own.
const origin = 'https://127.0.0.1:8443';
const token = 'fp_one-token-for-all-nodes-0123456789';
const numbers = [1, 2, 3];

function exampleIn(page) {
  const text = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8');
  return /```haproxy\n([^`]+)```/.exec(text)[1];
}

/** Only the example's addresses and its folder are replaced. */
async function startHAProxy(t) {
  const dir = mkdtempSync(path.join(tmpdir(), 'haproxy-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const certificate = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=ops -keyout ops.pem -out ops.pem';
  execFileSync('openssl', certificate.split(' '), { cwd: dir, stdio: 'pipe' });
  const config = exampleIn('rest-reference.md')
    .replace('/etc/haproxy/', '')
    .replace('bind ', 'bind 127.0.0.1')
    .replace(/10\.0\.0\.(\d):8876/g, '127.0.0.1:887$1');
  writeFileSync(path.join(dir, 'haproxy.cfg'), config);
  const haproxy = spawn('haproxy', ['-db', '-n', '200', '-f', 'haproxy.cfg'], { cwd: dir, stdio: 'inherit' });
  t.after(() => haproxy.kill());
  await once(haproxy, 'spawn');
}

async function startNode(t, number) {
  const dir = mkdtempSync(path.join(tmpdir(), 'fingerpost-e2e-'));
  writeFileSync(path.join(dir, 'admin-token'), token, { mode: 0o600 });
  const node = await Server.start({
    dir,
    httpPort: 8870 + number,
    remotingPort: 9870 + number,
    flags: [
      `--http-external-url=${origin}`,
      '--http-trusted-proxies=127.0.0.1',
      '--shutdown-grace=5s',
      `--peers=${numbers.map((n) => `127.0.0.1:987${n}`).join(';')}`,
    ],
  });
  t.after(() => node.stop({ signal: 'SIGKILL' }));
  return node;
}

async function register(node, topics) {
  const broker = new Broker(node.remoting, { cluster: 'C', name: 'broker-a', timeoutMillis: 1_200_000 });
  for (const topic of topics) broker.serve({ [topic]: {} });
  await broker.register();
}

test('the Chinese page has the same configuration', () => {
  assert.equal(exampleIn('zh-CN/rest-reference.md'), exampleIn('rest-reference.md'));
});

test('behind HAProxy, the dashboard and lookups leave each drained node', async (t) => {
  const topics = ['Orders', 'Payments'];
  const nodes = new Map();
  for (const number of numbers) nodes.set(number, await startNode(t, number));
  for (const node of nodes.values()) await register(node, topics);
  await startHAProxy(t);
  const browser = await Browser.open({ args: ['--ignore-certificate-errors'] });
  t.after(() => browser.close());
  const { page, context } = browser;

  /** Looks the route up as a service does, and returns the epoch of the node that responds. */
  async function lookUp() {
    const service = await request.newContext({ ignoreHTTPSErrors: true });
    try {
      const response = await service.get(`${origin}/api/v1/topics/Orders/route`);
      assert.match(await response.text(), /broker-a/);
      return response.headers()['namesrv-epoch'];
    } finally {
      await service.dispose();
    }
  }
  const countNodesInUse = async () => new Set([await lookUp(), await lookUp(), await lookUp()]).size;

  for (const number of numbers) {
    await until('the balancer to use all nodes', async () => (await countNodesInUse()) === 3, 120_000);
    const drained = nodes.get(number);
    await page.goto('about:blank');
    await context.addCookies([{ name: 'namesrv-node', value: `ns${number}`, url: origin }]);
    await page.goto((await drained.call('POST', 'session/link')).url);
    await page.getByRole('button', { name: 'Account: token:admin' }).waitFor();
    await browser.show({ base: origin }, '#/topics');
    await page.getByRole('link', { name: 'Orders' }).waitFor();

    await drained.call('PUT', 'drain');
    await until('the balancer to leave the node', async () => (await countNodesInUse()) === 2);
    topics.push(`AfterDrain${number}`);
    for (const node of nodes.values()) {
      if (node !== drained) await register(node, topics);
    }
    await page.getByRole('link', { name: topics.at(-1) }).waitFor({ timeout: 60_000 });

    await drained.stop();
    await lookUp();
    nodes.set(number, await startNode(t, number));
    await register(nodes.get(number), topics);
  }
});
