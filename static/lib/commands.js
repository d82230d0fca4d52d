// Writes requests as commands for a terminal.

import { base, locate, me } from './api.js';
import { chooseShell, pipeJson, powerShell } from './shell.js';

/** The shell for which commands are written. */
export const userShell = () =>
  chooseShell({
    userAgent: globalThis.navigator?.userAgent,
    hostname: new URL(base).hostname,
    tokenFile: me.value?.tokenFile,
  });

/**
 * The same request as a line for a terminal. The credential is not in it: a change takes it
 * from the file that "fingerpost curlrc" writes.
 * @param {string} method
 * @param {string} address
 * @param {unknown} [body]
 * @param {Record<string, string>} [headers]
 */
export function curl(method, address, body, headers = {}) {
  const { url, hasDots } = locate(address);
  const shell = userShell();
  const words = hasDots ? [shell.curl, '--path-as-is'] : [shell.curl];
  if (method !== 'GET') words.push('-K', shell.curlrc, '-X', method);
  for (const [k, v] of Object.entries(headers)) words.push('-H', shell.word(`${k}: ${v}`));
  if (body !== undefined) {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const type = headers['Content-Type'] ?? (typeof body === 'string' ? 'text/plain' : 'application/json');
    if (!headers['Content-Type']) words.push('-H', shell.word(`Content-Type: ${type}`));
    if (shell === powerShell && type.endsWith('json')) {
      words.unshift(pipeJson(text));
      words.push('--data-binary', shell.word('@-'));
    } else {
      const looksLikeFile = text.startsWith('@');
      words.push(looksLikeFile ? '--data-raw' : '--data-binary', shell.word(text));
    }
  }
  words.push(shell.word(url));
  return words.join(' ');
}

/**
 * A line for a terminal that opens a websocket, which most builds of curl cannot.
 * @param {string} address
 * @param {string} subprotocol
 */
export function wscat(address, subprotocol) {
  const shell = userShell();
  return `npx wscat -s ${shell.word(subprotocol)} -c ${shell.word(locate(address).url.replace(/^http/, 'ws'))}`;
}
