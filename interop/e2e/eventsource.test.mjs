// The manual's EventSource example goes on after a restart behind nginx, which ends a plain EventSource.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';
import { until } from './lib/wait.mjs';

const docs = path.resolve(import.meta.dirname, '../../docs');
const nginx = [...process.env.PATH.split(':'), '/usr/sbin'].map((dir) => path.join(dir, 'nginx')).find(existsSync);
const skip = !nginx && process.env.CI !== 'true' && 'nginx is not installed';

async function freePort() {
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address();
  await once(listener.close(), 'close');
  return port;
}

/** Serves an empty page, the example, and the server as the manual configures it. Returns the origin. */
async function startNginx(t, server) {
  const manual = /```nginx\n([^`]*)```/.exec(readFileSync(path.join(docs, 'dashboard.md'), 'utf8'))[1];
  const forwarding = manual.match(/^ *proxy_(?!set_header Authorization).*$/gm).join('\n'); // without TLS and the password
  const address = `127.0.0.1:${await freePort()}`;
  const dir = mkdtempSync(path.join(tmpdir(), 'nginx-'));
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path temp;`);
  const config = `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; ${temporary.join(' ')}
      server {
        listen ${address};
        location = / { default_type text/html; return 200 '<!doctype html><title>Example</title>'; }
        location = /watch.js { default_type text/javascript; alias "${docs}/examples/watch.js"; }
        location /mq/ { proxy_pass ${server.base}/; ${forwarding} }
      }
    }`;
  writeFileSync(path.join(dir, 'nginx.conf'), config);
  const child = spawn(nginx, ['-p', dir, '-c', 'nginx.conf', '-e', 'stderr'], { stdio: 'inherit' });
  const exited = once(child, 'exit');
  t.after(async () => {
    child.kill('SIGKILL');
    await exited;
    rmSync(dir, { recursive: true, force: true });
  });
  await until('nginx', async () => (await fetch(`http://${address}/`)).ok);
  return `http://${address}`;
}

test('the EventSource example through a restart', { skip }, async (t) => {
  assert.ok(nginx, 'nginx is not installed');
  let server = await Server.start();
  t.after(() => server.stop());
  const origin = await startNginx(t, server);
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  const received = (text) => page.waitForFunction((text) => JSON.stringify(globalThis.items).includes(text), text);

  await page.goto(origin);
  await page.evaluate(async () => {
    const { watch } = await import('/watch.js');
    globalThis.items = [];
    watch('/mq/api/v1/watch?kind=kv', (item) => globalThis.items.push(item));
    globalThis.plain = new EventSource('/mq/api/v1/watch?kind=kv');
  });
  await received('hello');
  await server.call('PUT', 'kv/example/before-restart', { value: '1' });
  await received('before-restart');

  const refused = page.waitForResponse((response) => response.status() === 502 && response.url().includes('since='));
  await server.stop({ keep: true });
  await refused;
  await page.waitForFunction(() => globalThis.plain.readyState === EventSource.CLOSED);

  server = await Server.start({ dir: server.dir, ...server.ports });
  await received('"reason":"restarted"'); // only a stream that resumes is told
  await server.call('PUT', 'kv/example/after-restart', { value: '2' });
  await received('after-restart');
});
