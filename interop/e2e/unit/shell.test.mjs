import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { curl } from '../../../static/lib/commands.js';
import { chooseShell, posix, powerShell } from '../../../static/lib/shell.js';

const userAgent = 'Mozilla/5.0 (Windows NT 10.0; Win64; x64)';
Object.defineProperty(globalThis, 'navigator', { value: { userAgent } });

test('PowerShell is for a server on the Windows machine of the browser', () => {
  assert.equal(chooseShell({ userAgent, hostname: '127.0.0.1', tokenFile: 'C:\\admin-token' }), powerShell);
  assert.equal(chooseShell({ userAgent, hostname: 'localhost' }), powerShell);
  assert.equal(chooseShell({ userAgent, hostname: 'localhost', tokenFile: '/admin-token' }), posix);
  assert.equal(chooseShell({ userAgent, hostname: 'ns1' }), posix);
  assert.equal(chooseShell({ userAgent: 'Mozilla/5.0 (X11; Linux)', hostname: 'localhost' }), posix);
});

test('no shell runs a part of a word for PowerShell', () => {
  assert.equal(powerShell.word('a&b'), '"a&b"');
  assert.equal(powerShell.word("it's $5"), "'it''s $5'");
  assert.equal(powerShell.word('"&b'), `('"'+[char]38+'b')`);
  assert.equal(powerShell.mqadmin(['-n', 'a;b']), 'bin\\mqadmin.cmd -n "a;b"');
  assert.equal(powerShell.mqadmin(['-t', '%DLQ%g']), 'sh bin/mqadmin -t %DLQ%g');
  assert.equal(powerShell.mqadmin(['-t', 'a|b']), 'sh bin/mqadmin -t "a|b"');
});

test('PowerShell pipes JSON into curl.exe as ASCII', () => {
  assert.equal(
    curl('PUT', 'kv/a/b', { value: '订' }),
    `echo '{"value":"\\u8ba2"}' | curl.exe -K "$HOME/.fingerpost.curlrc" -X PUT ` +
      '-H "Content-Type: application/json" --data-binary "@-" http://localhost/api/v1/kv/a/b',
  );
});

test('a value that begins with @ is not taken for a file', () => {
  assert.match(curl('PUT', 'kv/a/b', '@all'), / --data-raw "@all" /);
});

test('a word has no keys for the terminal, and sh reads its value back', () => {
  const characters = Array.from({ length: 0xa0 }, (_, i) => String.fromCharCode(i + 1));
  for (const word of [characters.join(''), characters.join("1'"), 'a\r\n']) {
    const quoted = posix.word(word);
    assert.doesNotMatch(quoted.replaceAll('\n', ''), /\p{Cc}/u);
    assert.equal(execFileSync('sh', ['-c', `printf %s ${quoted}`], { encoding: 'utf8' }), word);
  }
});
