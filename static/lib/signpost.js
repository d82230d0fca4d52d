// What clients get from each broker of a topic, read from the server's explanation of its route.
import { PERM_READ, PERM_WRITE, sortNaturally } from './format.js';
import { parseOrder } from './order.js';

/**
 * One side of a board of the signpost.
 * @typedef {{state: 'open'|'shut'|'off', why?: string, queues: number, member?: object, since?: string, by?: string}} Arm
 *   `member` is who answers, or who did before it left
 */

const most = 24; // brokers that have a row each
const few = 3; // brokers that are alike and have a row each nevertheless

/** The order configuration that producers follow, or null. */
export const orderOf = ({ orderConf }) => (orderConf.carried && orderConf.value ? parseOrder(orderConf.value) : null);

/** What producers get from a broker. @returns {Arm} */
function writes(b, order) {
  const master = b.members.find((m) => m.brokerId === 0);
  const queues = order ? order.find((x) => x.broker === b.brokerName)?.queues ?? 0 : b.writeQueueNums;
  if (b.writableQueues > 0) return { state: 'open', queues: b.writableQueues, member: master };
  if (!master) {
    const member = b.gone.find((m) => m.brokerId === 0) ?? (b.members.length === 0 ? b.gone[0] : undefined);
    return { state: 'off', why: b.members.length === 0 ? 'gone' : 'no-master', queues, member, since: member?.goneSince };
  }
  if (master.suspended) return { state: 'off', why: 'suspended', queues, member: master, since: master.probe.since };
  const shut = { state: 'shut', queues, member: master };
  if (order && queues === 0) return { ...shut, why: 'not-ordered' };
  if (!(b.registeredPerm & PERM_WRITE)) return { ...shut, why: 'read-only' };
  return b.wipedBy ? { ...shut, why: 'stopped', since: b.wipedBy.at, by: b.wipedBy.actor } : { ...shut, why: 'no-queues' };
}

/** What consumers get from a broker. @returns {Arm} */
function reads(b) {
  const responding = b.members.filter((m) => !m.suspended);
  const member = b.members.find((m) => m.brokerId === 0) ?? responding.find((m) => m.role === 'actingMaster') ?? responding[0] ?? b.members[0];
  if (member?.suspended) return { state: 'off', why: 'suspended', queues: 0, member, since: member.probe.since };
  if (!member) return { state: 'off', why: 'gone', queues: 0, member: b.gone[0], since: b.gone[0]?.goneSince };
  if (b.readableQueues > 0) return { state: 'open', queues: b.readableQueues, member };
  return { state: 'shut', why: b.perm & PERM_READ ? 'no-queues' : 'write-only', queues: b.readQueueNums, member };
}

/**
 * One row for brokers that are alike. The row has a time only if all brokers share the minute.
 * @param {{brokers: object[], w: Arm, r: Arm}[]} rows
 */
function merge(rows) {
  /** @param {Arm[]} arms */
  const shared = (arms) => {
    const { state, why, queues, since } = arms[0];
    const minutes = new Set(arms.map((arm) => Math.floor(Date.parse(arm.since ?? '') / 60_000)));
    return { state, why, queues, since: minutes.size === 1 ? since : undefined };
  };
  return { brokers: rows.flatMap((row) => row.brokers), w: shared(rows.map((row) => row.w)), r: shared(rows.map((row) => row.r)) };
}

/**
 * When the last of a topic's brokers stopped accepting writes, if that is known.
 * @param {any} explanation
 * @returns {string|undefined}
 */
export function lastWriteLoss(explanation) {
  const order = orderOf(explanation);
  return explanation.brokers.flatMap((b) => writes(b, order).since ?? []).sort().at(-1);
}

const ranks = { off: 0, shut: 1, open: 2 };

/**
 * The rows of the signpost. Each is one broker, or many that are alike if there is no room for
 * all: then those unlike the others come first, the worst on top.
 * @returns {{brokers: object[], w: Arm, r: Arm}[]}
 */
export function rowsOf(explanation) {
  const order = orderOf(explanation);
  const all = sortNaturally(explanation.brokers, (b) => b.brokerName).map((b) => ({ brokers: [b], w: writes(b, order), r: reads(b) }));
  if (all.length <= most) return all;
  const alike = new Map();
  for (const row of all) {
    const look = [row.w, row.r].map((a) => [a.state, a.why, a.queues]).join();
    if (!alike.has(look)) alike.set(look, []);
    alike.get(look).push(row);
  }
  const rank = ({ w, r }) => Math.min(ranks[w.state], ranks[r.state]);
  return [...alike.values()].flatMap((rows) => (rows.length > few ? [merge(rows)] : rows))
    .sort((a, b) => rank(a) - rank(b) || a.brokers.length - b.brokers.length);
}

/** The queues that work for producers (w) or consumers (r), and on how many brokers they are. */
export function working(rows, side) {
  const open = rows.filter((row) => row[side].state === 'open');
  return { queues: open.reduce((n, row) => n + row.brokers.length * row[side].queues, 0), brokers: open.reduce((n, row) => n + row.brokers.length, 0) };
}
