// The client of several nodes. index.d.ts documents it.
/** @import * as api from '../index.js' */
/** @import { RequestOptions } from './http.js' */
import { asFailure, combine } from './errors.js';
import { follow, isRoute } from './follow.js';
import { beginningWith, NODE_TIMEOUT_MILLIS, Node, segment } from './http.js';
import { keepAlive } from './keepalive.js';
import { Lease } from './lease.js';

/** @param {api.RouteOptions} options */
function queryOf({ zone, actingMaster, advertised }) {
  return Object.entries({ zone, actingMaster, advertised })
    .filter(([, value]) => value)
    .map(([name, value]) => [name, String(value)]);
}

/**
 * Rejects a callback or a token in place of the options, where it would be ignored.
 * @param {unknown} options
 * @param {string} example
 */
function checkOptions(options, example) {
  if (typeof options !== 'object') throw new TypeError(`the options must be an object, such as ${example}`);
}

/** @implements {api.Nodes} */
export class Nodes {
  #nodes; // in the order in which a read asks them

  /**
   * @param {readonly string[]} urls
   * @param {api.NodesOptions} options
   */
  constructor(urls, options = {}) {
    if (!Array.isArray(urls) || urls.length === 0) throw new TypeError('urls must be an array of at least one URL');
    checkOptions(options, '{ token }');
    // An option such as ca must not be ignored silently.
    const unknown = Object.keys(options).find((name) => !['token', 'fetch'].includes(name));
    if (unknown) throw new TypeError(`unknown option ${unknown}: the options are token and fetch`);
    this.#nodes = urls.map((url) => new Node(url, options));
    const distinctURLs = new Set(this.#nodes.map((node) => node.url));
    if (distinctURLs.size < urls.length) throw new TypeError("a node's URL is given twice");
  }

  /**
   * @param {string} topic
   * @param {api.RouteOptions} options
   * @returns {Promise<api.TopicRoute>}
   */
  async route(topic, options = {}) {
    const path = `topics/${segment(topic)}/route`;
    return this.#read(path, { query: queryOf(options), signal: options.signal, expect: isRoute });
  }

  /**
   * @param {api.ReadOptions} options
   * @returns {Promise<api.ClusterInfo>}
   */
  async clusterInfo({ advertised, signal } = {}) {
    const query = queryOf({ advertised });
    return this.#read('cluster-info', { query, signal, expect: (body) => Boolean(body.brokerAddrTable) });
  }

  /**
   * @param {readonly string[]} topics
   * @param {api.FollowOptions} options
   */
  follow(topics, options = {}) {
    if (!Array.isArray(topics) || !topics.every((name) => name && typeof name === 'string')) {
      throw new TypeError('topics must be an array of strings that are not empty');
    }
    checkOptions(options, '{ notify }');
    return follow(this.#nodes, topics, queryOf(options), options);
  }

  /**
   * @param {string} brokerName
   * @param {api.Registration} registration
   * @param {api.KeepAliveOptions} options
   */
  async keepAlive(brokerName, registration, options = {}) {
    checkOptions(options, '{ notify }');
    const { brokerId = 0 } = options;
    if (!Number.isSafeInteger(brokerId)) throw new TypeError('brokerId must be an integer');
    if (!registration?.brokerAddr) throw new TypeError('the registration must have a brokerAddr');
    const path = `brokers/${segment(brokerName)}/members/${brokerId}`;
    const snapshot = JSON.parse(JSON.stringify(registration)); // fails here, and not in each retry, if it is not JSON
    const leases = this.#nodes.map((node) => new Lease(node, path, snapshot));
    await keepAlive(leases, options);
  }

  /**
   * @param {string} path
   * @param {Omit<RequestOptions, 'timeout'>} options
   */
  async #read(path, options) {
    const { signal } = options;
    signal?.throwIfAborted();
    const failures = [];
    for (const node of this.#nodes) {
      try {
        const { body } = await node.request('GET', path, { ...options, timeout: NODE_TIMEOUT_MILLIS });
        this.#nodes = beginningWith(node, this.#nodes);
        return body;
      } catch (thrown) {
        const error = asFailure(thrown);
        if (!error.temporary) throw error;
        // The caller's timeout counts against the node, or a short one would never get past a paused node.
        const isCanceled = signal?.aborted && signal.reason?.name !== 'TimeoutError';
        if (!isCanceled && this.#nodes[0] === node) this.#nodes = [...this.#nodes.slice(1), node];
        signal?.throwIfAborted();
        failures.push(error);
      }
    }
    throw combine(failures);
  }
}
