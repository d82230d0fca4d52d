// The manual's nginx configuration: TLS, a password, and two nodes below prefixes, used by a browser and by services.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { exampleIn, staff, startNginx } from './lib/nginx.mjs';
import { Server } from './lib/server.mjs';
import { within } from './lib/wait.mjs';

const origin = 'https://127.0.0.1:8443';
const urls = [`${origin}/ns1`, `${origin}/ns2`];
const token = 'fp_one-token-for-both-nodes-0123456789';

test('the Chinese page has the same configuration', () => {
  assert.equal(exampleIn('zh-CN/dashboard.md'), exampleIn('dashboard.md'));
});

test('behind nginx', async (t) => {
  const nodes = [];
  for (const url of urls) {
    const dir = mkdtempSync(path.join(tmpdir(), 'fingerpost-e2e-'));
    writeFileSync(path.join(dir, 'admin-token'), token, { mode: 0o600 });
    const node = await Server.start({
      dir,
      flags: ['--http-external-url', url, '--http-trusted-proxies', '127.0.0.1'],
    });
    t.after(() => node.stop());
    nodes.push(node);
  }
  const nginx = startNginx(nodes.map((node) => node.base));
  t.after(() => nginx.stop());
  const browser = await Browser.open({ args: ['--ignore-certificate-errors'], httpCredentials: staff });
  t.after(() => browser.close());
  const { page } = browser;
  const isAdmin = () => page.getByRole('button', { name: 'Account: token:admin' }).waitFor();

  function statusOf(address, ...flags) {
    const options = '-s --noproxy * --path-as-is --retry 6 --retry-connrefused -o /dev/null -w %{http_code}'.split(' ');
    return Number(execFileSync('curl', [...options, '--cacert', nginx.certificate, ...flags, urls[0] + address]));
  }

  await t.test('a wrong credential opens nothing', () => {
    const wrong = [[], ['-u', 'staff:wrong'], ['--oauth2-bearer', 'wrong'], ['-H', 'Authorization: Bearer ']];
    for (const address of ['/ui/', '/api/v1/topics', '/ws', '/healthz', '/metrics', '/api/../healthz']) {
      for (const flags of wrong) assert.equal(statusOf(address, ...flags), 401, `${address} ${flags}`);
    }
  });

  await t.test("the proxy's password grants no role", () => {
    const password = ['-u', `${staff.username}:${staff.password}`];
    assert.equal(statusOf('/api/v1/topics', ...password), 200);
    assert.equal(statusOf('/api/v1/export', ...password), 401);
    assert.equal(statusOf('/api/v1/export', '--oauth2-bearer', token), 200);
  });

  await t.test('each node keeps its own session', async () => {
    for (const node of nodes) {
      await page.goto((await node.call('POST', 'session/link')).url);
      await isAdmin();
    }
    for (const url of urls) {
      const frame = page.waitForEvent('websocket').then((socket) => socket.waitForEvent('framereceived'));
      await page.goto(url);
      assert.ok(page.url().startsWith(`${url}/ui/`), page.url());
      await isAdmin();
      await frame;
    }
    assert.deepEqual(await browser.context.cookies(`${origin}/wiki/`), []);
  });

  const built = mkdtempSync(path.join(tmpdir(), 'service-'));
  t.after(() => rmSync(built, { recursive: true }));
  execFileSync('go', ['build', '-o', built, './testdata/service'], { cwd: import.meta.dirname });
  const services = {
    go: [path.join(built, 'service')],
    python: ['python3', '-B', 'testdata/service.py'],
    node: [process.execPath, 'testdata/service.mjs'],
  };
  for (const [name, [program, ...args]] of Object.entries(services)) {
    await t.test(`a service in ${name} registers on both nodes and follows its route`, async (sub) => {
      await browser.show({ base: urls[1] }, '#/brokers');
      const service = spawn(program, [...args, ...urls], {
        cwd: import.meta.dirname,
        env: {
          PATH: process.env.PATH,
          HOME: process.env.HOME,
          PYTHONPATH: '../../api/python',
          FINGERPOST_TOKEN: token,
          SSL_CERT_FILE: nginx.certificate,
          NODE_EXTRA_CA_CERTS: nginx.certificate,
        },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      sub.after(() => service.kill());
      assert.match(String(await within(60_000, 'the route', once(service.stdout, 'data'))), /^routed/);
      for (const node of nodes) await node.call('GET', `topics/${name}/route?wait=50s`);
      await page
        .getByRole('link', { name: `broker-${name}` })
        .first()
        .waitFor();
    });
  }
});
