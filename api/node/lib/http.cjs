// Requests to one node.
/** @import { NodesOptions } from '../index.cjs' */
const { fetchOverHTTP1, repeatIfReset } = require('./connections.cjs');
const { FingerpostError, FOREIGN_ANSWER, retryAfter } = require('./errors.cjs');
const { childController } = require('./tasks.cjs');

// How long a node may be silent before a read moves on. A node that is behind needs up to 2 seconds to ask its peers.
const NODE_TIMEOUT_MILLIS = 5000;
const MAX_BODY_BYTES = 64 << 20;

/**
 * @typedef {object} Reply
 * @property {any} body
 * @property {string | null} etag
 * @property {string | null} epoch of the process that has responded
 */

/**
 * @typedef {object} RequestOptions
 * @property {number} timeout how many milliseconds the node may be silent
 * @property {string[][]} [query]
 * @property {object} [body]
 * @property {(body: any) => boolean} [expect] tells the API's response from a proxy's page with the status 200
 * @property {Reply} [cached]
 * @property {AbortSignal} [signal]
 */

/**
 * Escapes a name for use in a path.
 * @param {string} name
 */
function segment(name) {
  if (typeof name !== 'string' || ['', '.', '..'].includes(name)) {
    throw new TypeError(`${JSON.stringify(name)} cannot be the name of a topic or a broker`);
  }
  return encodeURIComponent(name);
}

/**
 * @param {Node} first
 * @param {Node[]} nodes
 */
function beginningWith(first, nodes) {
  const index = nodes.indexOf(first);
  return [...nodes.slice(index), ...nodes.slice(0, index)];
}

/**
 * @param {Response} response
 * @param {() => void} onProgress
 */
async function readText(response, onProgress) {
  const chunks = [];
  let size = 0;
  for await (const chunk of response.body ?? []) {
    onProgress();
    size += chunk.length;
    if (size > MAX_BODY_BYTES) throw new Error(`the response is longer than ${MAX_BODY_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/**
 * Returns an empty object for a body that is not JSON.
 * @param {string} text
 */
function parseBody(text) {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/**
 * Some firewalls refuse a request with a web page and the status 200.
 * @param {string} text
 */
const isWebPage = (text) => text.trimStart().startsWith('<');

/**
 * Returns the reason behind the message "fetch failed".
 * @param {unknown} error
 * @returns {string}
 */
function reasonOf(error) {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join(', ');
  if (!(error instanceof Error)) return String(error);
  return error.cause ? reasonOf(error.cause) : error.message;
}

class Timeout extends Error {}

/** @param {FingerpostError} error */
const isTimeout = (error) => error.cause instanceof Timeout;

class Node {
  #token;
  #fetch;

  /**
   * @param {string} url
   * @param {NodesOptions} options
   */
  constructor(url, { token, fetch }) {
    if (String(url).split('://').length > 2) {
      throw new TypeError("several URLs are in one string: give each node's URL separately");
    }
    if (!/^https?:\/\/[^/@?#]+(\/[^?#]*)?$/i.test(url)) {
      throw new TypeError("a node's URL must be such as http://127.0.0.1:8876, without a credential or a query");
    }
    this.url = new URL(url).href.replace(/\/+$/, '');
    this.#token = token;
    this.#fetch = fetch;
  }

  /**
   * Sends a request. Every failure is a FingerpostError, also that of an aborted request.
   * @param {string} method
   * @param {string} path
   * @param {RequestOptions} options
   * @returns {Promise<Reply>}
   */
  async request(method, path, options) {
    const { cached, expect = () => true } = options;
    const { response, text } = await this.#send(method, path, options);
    const epoch = response.headers.get('Namesrv-Epoch');
    if (cached && response.status === 304) return { ...cached, epoch };
    const body = parseBody(text);
    if (!response.ok || isWebPage(text) || !expect(body)) throw this.#error(response, body);
    return { body, etag: response.headers.get('ETag'), epoch };
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {RequestOptions} options
   */
  async #send(method, path, options) {
    const url = new URL(`${this.url}/api/v1/${path}`);
    url.search = new URLSearchParams(options.query).toString();
    const controller = childController(options.signal);
    const timer = setTimeout(() => controller.abort(new Timeout('the request has timed out')), options.timeout);
    try {
      const response = await repeatIfReset(this.#fetch ?? fetchOverHTTP1, url.href, {
        method,
        headers: this.#headersFor(options),
        body: JSON.stringify(options.body),
        redirect: 'manual',
        signal: controller.signal,
      });
      return { response, text: await readText(response, () => timer.refresh()) };
    } catch (cause) {
      if (cause instanceof FingerpostError) throw cause;
      throw new FingerpostError(`${this.url}: ${reasonOf(cause)}`, { cause });
    } finally {
      clearTimeout(timer);
      controller.abort();
    }
  }

  /** @param {RequestOptions} options */
  #headersFor({ body, cached }) {
    /** @type {Record<string, string>} */
    const headers = { 'user-agent': 'fingerpost-node', accept: 'application/json' };
    const value = (typeof this.#token === 'function' ? this.#token() : this.#token) ?? '';
    if (typeof value !== 'string') {
      const type = Object(value).constructor?.name;
      throw new FingerpostError(`${this.url}: the token must be a string, not ${type}`, { temporary: false });
    }
    const token = value.trim();
    // The error of fetch would show the token.
    if (token && /[^ -~]/.test(token)) {
      const temporary = typeof this.#token === 'function';
      throw new FingerpostError(`${this.url}: the token has invalid characters`, { temporary });
    }
    if (token) headers.authorization = `Bearer ${token}`;
    if (body) headers['content-type'] = 'application/json';
    if (cached?.etag) headers['if-none-match'] = cached.etag;
    return headers;
  }

  /**
   * @param {Response} response
   * @param {{code?: string, detail?: string, title?: string}} problem
   */
  #error({ ok, status, headers }, problem) {
    let code = FOREIGN_ANSWER;
    let detail = `the response with the status ${status} is not from the API`;
    if (ok) detail += ', but from a proxy or another program';
    if (status === 400) detail += "; if the node uses HTTPS, use https:// in its URL or in its proxy's settings";
    if (status === 401) detail += "; a proxy asks for a credential, so check the token and the URL's path";
    const location = headers.get('Location');
    if (location && status >= 300 && status < 400) {
      const withoutSecrets = location.replace(/(?<=\/\/)[^/?#]*@|[?#].*/g, '');
      detail += `; it is a redirect to ${withoutSecrets.slice(0, 200)}`;
    }
    let temporary = true;
    if (problem.code && headers.get('Content-Type')?.startsWith('application/problem+json')) {
      const tokenMayChange = status === 401 && typeof this.#token === 'function';
      code = problem.code;
      detail = problem.detail ?? problem.title ?? '';
      temporary = status >= 500 || [408, 429].includes(status) || tokenMayChange;
    }
    const error = new FingerpostError(`${this.url}: ${code}: ${detail}`, { code, status, temporary });
    retryAfter.set(error, 1000 * Number(headers.get('Retry-After')) || 0);
    return error;
  }
}

module.exports = { NODE_TIMEOUT_MILLIS, segment, beginningWith, isTimeout, Node };
