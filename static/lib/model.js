// Derives from the store the rows and numbers that views show.
import { permText } from './format.js';

// Topics and groups that RocketMQ reserves. Brokers register them automatically.
const systemNames = new Set([
  'TBW102', 'SCHEDULE_TOPIC_XXXX', 'BenchmarkTest', 'TRANS_CHECK_MAX_TIME_TOPIC', 'SELF_TEST_TOPIC', 'OFFSET_MOVED_EVENT', 'CHECKPOINT_TOPIC',
  'RMQ_SYS_TRACE_TOPIC', 'RMQ_SYS_TRANS_HALF_TOPIC', 'RMQ_SYS_TRANS_OP_HALF_TOPIC', 'RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC', 'RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC',
]);

/** The types in the order in which chips show them. */
export const types = ['normal', 'retry', 'dlq', 'lmq', 'reply', 'system'];

/** The message types that a new topic can have. */
export const messageTypes = ['NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'PRIORITY', 'LITE', 'MIXED'];

/**
 * The type of a topic, by its name. Brokers register topics named after themselves and
 * their cluster; those are the system's too.
 * @param {string} name
 * @param {(name: string) => boolean} isPeer whether a cluster or broker has that name
 */
export function typeOf(name, isPeer) {
  if (name.startsWith('%')) {
    if (name.startsWith('%RETRY%')) return 'retry';
    if (name.startsWith('%DLQ%')) return 'dlq';
    if (name.startsWith('%LMQ%')) return 'lmq';
  }
  if (name.endsWith('_REPLY_TOPIC')) return 'reply';
  if (systemNames.has(name) || name.startsWith('rmq_sys_') || isPeer(name)) return 'system';
  return 'normal';
}

/** What tells one member from another. */
export const memberKey = (m) => m.brokerName + '/' + m.brokerId;

/** @typedef {{brokerName: string, readQueueNums: number, writeQueueNums: number, perm: number, topicSysFlag: number}} Queue */

/**
 * A topic. It is never changed, only replaced, so that a row is drawn again exactly
 * when its topic is another object.
 */
export class Topic {
  /**
   * @param {string} name
   * @param {Queue[]} queues sorted by broker; shared between topics with the same queues
   * @param {{updatedAt?: number, messageType?: string, order?: boolean, mapping?: boolean}} [facts]
   */
  constructor(name, queues, facts = {}) {
    this.name = name;
    this.queues = queues;
    this.updatedAt = facts.updatedAt ?? 0;
    this.messageType = facts.messageType ?? '';
    this.order = Boolean(facts.order);
    this.mapping = Boolean(facts.mapping);
  }

  get #sums() {
    return sumsOf(this.queues);
  }

  get readQueues() { return this.#sums.read; }
  get writeQueues() { return this.#sums.write; }
  get permText() { return this.#sums.perm; }
  get permMixed() { return this.#sums.mixed; }
  get unit() { return (this.#sums.flags & 1) !== 0; }
  get unitSub() { return (this.#sums.flags & 2) !== 0; }

  /** The topic with one broker's queues replaced, or taken out if queue is null. */
  with(brokerName, queue, facts) {
    const queues = this.queues.filter((q) => q.brokerName !== brokerName);
    if (queue) {
      const at = queues.findIndex((q) => q.brokerName > brokerName);
      queues.splice(at < 0 ? queues.length : at, 0, queue);
    }
    return new Topic(this.name, queues, { ...this, ...facts });
  }
}

/** The names of the flags that are set on a topic. */
export const flagsOf = (topic) => ['order', 'unit', 'unitSub', 'mapping'].filter((flag) => topic[flag]);

// Thousands of topics share one list of queues, so its sums are computed once.
const sums = new WeakMap();

function sumsOf(queues) {
  let s = sums.get(queues);
  if (!s) {
    s = { read: 0, write: 0, flags: 0, mixed: false, perm: '' };
    for (const q of queues) {
      s.read += q.readQueueNums;
      s.write += q.writeQueueNums;
      s.flags |= q.topicSysFlag;
      if (q.perm !== queues[0].perm) s.mixed = true;
    }
    s.perm = queues.length ? permText(queues.reduce((p, q) => p | q.perm, 0)) : '---';
    sums.set(queues, s);
  }
  return s;
}

/** A snapshot while its parts come in: nothing of it counts until it is whole. */
export class Staged {
  #layouts = []; // numbered over all parts

  constructor() {
    this.members = new Map();
    this.topics = new Map();
    this.topicsHidden = false;
    this.wipes = new Map();
  }

  /** Takes one part. */
  add(part) {
    for (const m of part.members ?? []) this.members.set(memberKey(m), m);
    for (const w of part.writePerms ?? []) this.wipes.set(w.brokerName, w);
    if (part.layouts) this.#layouts.push(...part.layouts);
    this.topicsHidden ||= Boolean(part.topicsHidden);
    for (const t of part.topics ?? []) {
      const { topic, layout, ...facts } = t;
      if (facts.updatedAt) facts.updatedAt = Date.parse(facts.updatedAt);
      this.topics.set(topic, new Topic(topic, this.#layouts[layout], facts));
    }
  }
}

/**
 * Milliseconds until the member expires without a heartbeat. Heartbeats reach the page seconds later,
 * so the countdown of a live member stops where it would be late.
 */
export function leftOf({ state, lastUpdateTimestamp, heartbeatTimeoutMillis }, now) {
  const least = state === 'live' ? heartbeatTimeoutMillis / 2 : 0;
  return Math.max(least, lastUpdateTimestamp + heartbeatTimeoutMillis - now);
}

/**
 * The broker sets, sorted by name.
 * @param {import('./store.js').Store} store
 * @param {Map<string, number>} counts topics by broker name
 */
export function groups(store, counts) {
  const byName = new Map();
  for (const m of store.members.values()) {
    let g = byName.get(m.brokerName);
    if (!g) {
      g = { name: m.brokerName, cluster: m.clusterName, zone: '', members: [], topics: counts.get(m.brokerName) ?? 0, wipe: store.wipes.get(m.brokerName) ?? null };
      byName.set(m.brokerName, g);
    }
    g.members.push(m);
    if (m.zoneName) g.zone = m.zoneName;
  }
  for (const g of byName.values()) {
    g.members.sort((a, b) => a.brokerId - b.brokerId);
    g.cluster = g.members[0].clusterName;
    g.hasMaster = g.members.some((m) => m.brokerId === 0);
    g.masterSuspended = g.members.some((m) => m.brokerId === 0 && m.suspended);
    g.readsSuspended = g.masterSuspended || g.members.every((m) => m.suspended);
    g.acting = g.hasMaster ? null : g.members.find((m) => m.brokerId > 0 && m.role === 'actingMaster') ?? null;
  }
  return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * What a store holds as sorted lines, for comparing with another reader of the registry.
 * Times of heartbeats are left out: they are no content.
 */
export function linesOf({ members, topics }) {
  const lines = [];
  for (const m of members.values()) lines.push(`member ${m.clusterName} ${m.brokerName} ${m.brokerId} ${m.brokerAddr}`);
  for (const t of topics.values()) {
    for (const q of t.queues) lines.push(`queue ${t.name} ${q.brokerName} ${q.readQueueNums} ${q.writeQueueNums} ${q.perm} ${q.topicSysFlag}`);
  }
  return lines.sort();
}

/** How many topics each broker name serves. */
export function topicCounts(store) {
  if (store.topicsHidden) return new Map([...store.members.values()].map((m) => [m.brokerName, m.topicCount]));
  // Topics share their lists of queues, so lists are counted first and read once.
  const lists = new Map();
  for (const t of store.topics.values()) lists.set(t.queues, (lists.get(t.queues) ?? 0) + 1);
  const out = new Map();
  for (const [queues, n] of lists) for (const q of queues) out.set(q.brokerName, (out.get(q.brokerName) ?? 0) + n);
  return out;
}
