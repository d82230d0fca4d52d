// Gets requests past connections that a firewall has forgotten.
/** @import { NodesOptions } from '../index.cjs' */

const GLOBAL_DISPATCHER = Symbol.for('undici.globalDispatcher.2'); // that of undici 8
const RESET_CODES = ['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'];
const MAX_ATTEMPTS = 4; // each reset removes only one idle connection from the pool

/**
 * Is the global fetch with its proxy and certificates, but without HTTP/2, which undici 8 turns on. An aborted request
 * does not close a connection of HTTP/2, so all later ones would time out on it too.
 * @param {string} url
 * @param {RequestInit} init
 */
function fetchOverHTTP1(url, init) {
  const mayUseHTTP2 = url.startsWith('https:') && process.versions.undici?.startsWith('8.');
  if (!mayUseHTTP2) return fetch(url, init);
  new Headers(); // loads undici, which creates the dispatcher
  const agent = Reflect.get(globalThis, GLOBAL_DISPATCHER);
  if (!agent || agent.isMockActive) return fetch(url, init);
  /** @type {(options: object, handler: object) => boolean} */
  const dispatch = (options, handler) => agent.dispatch({ ...options, allowH2: false }, handler);
  return fetch(url, /** @type {RequestInit} */ ({ ...init, dispatcher: { dispatch } }));
}

/**
 * Repeats a request whose connection is reset before the response.
 * @param {NonNullable<NodesOptions['fetch']>} send
 * @param {string} url
 * @param {RequestInit} init
 */
async function repeatIfReset(send, url, init) {
  const mayReplaceSuccessor = init.method === 'PUT';
  for (let attempt = 1; ; attempt++) {
    try {
      return await send(url, init);
    } catch (error) {
      const wasReset = RESET_CODES.includes(Object(error).cause?.code);
      if (!wasReset || mayReplaceSuccessor || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

module.exports = { fetchOverHTTP1, repeatIfReset };
