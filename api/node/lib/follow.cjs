// Keeps routes in memory, by the rules of api/follow.go.
/** @import { FollowOptions, Routes, TopicRoute } from '../index.cjs' */
/** @import { Node, Reply } from './http.cjs' */
const { asFailure, combine, FingerpostError } = require('./errors.cjs');
const { beginningWith, isTimeout, NODE_TIMEOUT_MILLIS } = require('./http.cjs');
const { childController, notifySafely, sleep } = require('./tasks.cjs');
const { Topic } = require('./topic.cjs');

const WAIT_MILLIS = 5000; // of a long poll, and the longest delay while no node responds
const MIN_BACKOFF_MILLIS = 1000;
const MIN_POLL_INTERVAL_MILLIS = 100; // nodes behind a balancer that disagree respond to every long poll at once
// After a timeout, a node is not searched for missing topics, which would delay the others.
const FROZEN_PERIOD_MILLIS = 30_000;
const MAX_POLL_TOPICS = 200;
const MAX_QUERY_BYTES = 6000; // nginx and Apache httpd accept a request line of 8 kB

/** @param {{queueDatas?: unknown} | undefined} body */
const isRoute = (body) => Array.isArray(body?.queueDatas);

/** @param {{items?: unknown, notFound?: unknown}} body */
function isRouteList({ items, notFound }) {
  return Array.isArray(items) && notFound !== undefined && items.every((item) => isRoute(item?.route));
}

/**
 * @param {Node[]} nodes
 * @param {string[]} names
 * @param {string[][]} query
 * @param {FollowOptions} options
 * @returns {Routes}
 */
function follow(nodes, names, query, options) {
  const { signal } = childController(options.signal);
  /** @type {NonNullable<FollowOptions['notify']>} */
  const notify = (topic, route, error) => {
    if (!signal.aborted) notifySafely(() => options.notify?.(topic, route, error));
  };
  const topics = new Map(names.map((name) => [name, new Topic(name, notify)]));
  for (const batch of batches(topics.values())) new Poll(nodes, batch, query, signal).run();
  return {
    async get(name) {
      const topic = topics.get(name);
      if (!topic) throw new TypeError(`the topic ${JSON.stringify(name)} is not followed`);
      return topic.get();
    },
  };
}

/**
 * Splits topics into groups that fit into a URL.
 * @param {Iterable<Topic>} topics
 * @returns {Generator<Topic[]>}
 */
function* batches(topics) {
  /** @type {Topic[]} */
  let batch = [];
  let size = 0;
  for (const topic of topics) {
    const { length } = `&${new URLSearchParams({ topic: topic.name })}`;
    const isFull = batch.length === MAX_POLL_TOPICS || size + length > MAX_QUERY_BYTES;
    if (batch.length > 0 && isFull) {
      yield batch;
      batch = [];
      size = 0;
    }
    batch.push(topic);
    size += length;
  }
  if (batch.length > 0) yield batch;
}

/** One long poll for several topics. */
class Poll {
  #nodes; // the first one gets the long poll
  #topics;
  #query;
  #signal;
  /** @type {Map<string, Reply>} the last response to each query */
  #pages = new Map();
  /** @type {Map<Node, number>} */
  #frozenUntil = new Map();

  /**
   * @param {Node[]} nodes
   * @param {Topic[]} topics
   * @param {string[][]} query
   * @param {AbortSignal} signal
   */
  constructor(nodes, topics, query, signal) {
    this.#nodes = nodes;
    this.#topics = topics;
    this.#query = query;
    this.#signal = signal;
  }

  async run() {
    let backoff = 0;
    while (!this.#signal.aborted) {
      const began = performance.now();
      const failures = await this.#lookUp(this.#topics, this.#nodes, { wait: backoff === 0 });
      if (failures) {
        await this.#lookUpSingly(failures);
        backoff = Math.min(Math.max(MIN_BACKOFF_MILLIS, 2 * backoff), WAIT_MILLIS);
        await sleep(backoff, this.#signal);
        continue;
      }
      backoff = 0;
      const hasNews = this.#topics.some((topic) => topic.changedAt >= began);
      const interval = hasNews ? MIN_POLL_INTERVAL_MILLIS : MIN_BACKOFF_MILLIS; // in case a proxy does not wait
      await sleep(began + interval - performance.now(), this.#signal);
    }
    for (const topic of this.#topics) topic.aborted(this.#signal.reason);
  }

  /**
   * A node that is behind refuses a whole request for one topic that it lacks, but may have the others.
   * @param {Map<Node, FingerpostError>} failures
   */
  async #lookUpSingly(failures) {
    const error = combine([...failures.values()]);
    let lastFailures = failures;
    let behind = this.#topics.length > 1 ? this.#nodes : [];
    const deadline = performance.now() + NODE_TIMEOUT_MILLIS; // then the other nodes get their turn again
    for (const topic of [...this.#topics].sort((a, b) => a.askedSinglyAt - b.askedSinglyAt)) {
      behind = behind.filter((node) => lastFailures.get(node)?.code === 'name-server-not-ready');
      if (behind.length > 0 && performance.now() > deadline) {
        if (!topic.answered) topic.failed(error);
        continue;
      }
      topic.askedSinglyAt = performance.now();
      const newFailures = await this.#lookUp([topic], behind, { wait: false });
      if (newFailures) {
        lastFailures = newFailures;
        topic.failed(error);
      }
    }
  }

  /**
   * Asks one node after the other until each topic has a route. One node's word that a topic is missing is not enough,
   * because a node without peers is ready while it is empty.
   * @param {Topic[]} topics
   * @param {Node[]} nodes
   * @param {{wait: boolean}} options
   * @returns {Promise<Map<Node, FingerpostError> | null>} the errors, if no node responds
   */
  async #lookUp(topics, nodes, { wait }) {
    const pending = new Map(topics.map((topic) => [topic.name, topic]));
    const failures = new Map();
    /** @type {(string | null)[]} */
    const epochs = [];
    let fullest = null;
    for (const node of nodes) {
      const onlySearches = epochs.length > 0 && [...pending.values()].every((topic) => topic.isMissing);
      if (onlySearches && performance.now() < (this.#frozenUntil.get(node) ?? 0)) continue;
      const result = await this.#ask(node, topics, { wait: wait && node === nodes[0] }).catch(asFailure);
      if (this.#signal.aborted) return null;
      if (result instanceof FingerpostError) {
        failures.set(node, result);
        if (isTimeout(result)) this.#frozenUntil.set(node, performance.now() + FROZEN_PERIOD_MILLIS);
        continue;
      }
      this.#frozenUntil.delete(node);
      if (!fullest || result.items.length > fullest.count) fullest = { node, count: result.items.length };
      for (const { topic, route } of result.items) {
        pending.get(topic)?.forgetSenders(epochs);
        pending.get(topic)?.found(route, result.epoch);
        pending.delete(topic);
      }
      epochs.push(result.epoch);
      if (pending.size === 0) break;
    }
    if (!fullest) return failures;
    for (const topic of pending.values()) topic.missing(epochs);
    this.#nodes = beginningWith(fullest.node, this.#nodes);
    return null;
  }

  /**
   * Returns a node's routes and its epoch. Only the request for the first page waits.
   * @param {Node} node
   * @param {Topic[]} topics
   * @param {{wait: boolean}} options
   * @returns {Promise<{items: {topic: string, route: TopicRoute}[], epoch: string | null}>}
   */
  async #ask(node, topics, { wait }) {
    const items = [];
    let after = '';
    for (let pageCount = 0; pageCount < topics.length; pageCount++) {
      const query = [...this.#query, ...topics.map((topic) => ['topic', topic.name])];
      if (after) query.push(['after', after]);
      const key = JSON.stringify([node.url, query]);
      const cached = this.#pages.get(key);
      const waits = wait && cached && !after;
      if (waits) query.push(['wait', `${WAIT_MILLIS / 1000}s`]);
      const page = await node.request('GET', 'routes', {
        query,
        timeout: NODE_TIMEOUT_MILLIS + (waits ? WAIT_MILLIS : 0),
        expect: isRouteList,
        cached,
        signal: this.#signal,
      });
      this.#pages.set(key, page);
      for (const item of page.body.items) items.push(item);
      if (!page.body.next) return { items, epoch: page.epoch };
      if (page.body.next === after) throw new FingerpostError(`${node.url}: the same page of routes was sent twice`);
      after = page.body.next;
    }
    this.#pages.clear();
    throw new FingerpostError(`${node.url}: the routes have more pages than topics`);
  }
}

module.exports = { FROZEN_PERIOD_MILLIS, isRoute, follow };
