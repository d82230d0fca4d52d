// Runs nginx with the configuration in the manual. Only addresses and the folder are replaced.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

export const staff = { username: 'staff', password: 'made-up' };

/** @param {string} page below docs */
export function exampleIn(page) {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  const example = /```nginx\n([^`]+)```/.exec(text);
  assert.ok(example, `${page} has no nginx configuration`);
  return example[1];
}

/**
 * Starts nginx on the manual's port, which is free because each test file has a network of its own.
 * @param {string[]} nodes the URLs of the name servers
 * @returns {{certificate: string, stop: () => Promise<void>}}
 */
export function startNginx(nodes) {
  const dir = mkdtempSync(path.join(tmpdir(), 'nginx-'));
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=ops -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-keyout', 'ops.key', '-out', 'ops.pem'], {
    cwd: dir,
    stdio: 'pipe',
  });
  writeFileSync(path.join(dir, 'ops.htpasswd'), `${staff.username}:{PLAIN}${staff.password}\n`);
  const example = exampleIn('dashboard.md')
    .replaceAll('/etc/nginx', dir)
    .replace('listen ', 'listen 127.0.0.1:')
    .replace(/http:\/\/10\.0\.0\.(\d):8876/g, (_, n) => nodes[Number(n) - 1]);
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path temp;`);
  // In a user namespace, root is the only user.
  const config = `daemon off; master_process off; user root; pid nginx.pid; error_log stderr crit; events {}
    http { access_log off; gzip on; ${folders.join(' ')} ${example} }`;
  writeFileSync(path.join(dir, 'nginx.conf'), config);
  const nginx = spawn('nginx', ['-p', dir, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(nginx, 'exit');
  return {
    certificate: path.join(dir, 'ops.pem'),
    async stop() {
      nginx.kill();
      await ended;
      rmSync(dir, { recursive: true });
    },
  };
}
