// The calls that lead from an empty node to a route. Their examples must be harmless on a node in production.

import { t } from '../../lib/i18n.js';
import { store } from '../../lib/live.js';
import { present } from '../../lib/overview.js';
import { DEMO_TOPIC, EXAMPLE_QUEUES, knowsAllTopics } from '../../ui/guide.js';

/** @typedef {import('./request.js').Operation} Operation */
/** @typedef {[title: string, operations: Operation[]]} Section */

const REGISTRATION = 'put /api/v1/brokers/{brokerName}/members/{brokerId}';
const HEARTBEAT = 'post /api/v1/brokers/{brokerName}/members/{brokerId}/heartbeat';
const FIRST_CALLS = [REGISTRATION, HEARTBEAT, 'get /api/v1/topics/{topic}/route', 'get /api/v1/cluster-info'];

const MEMBER = { brokerName: 'example-broker', brokerId: '0' };
const ADDRESS = 'example.invalid:10911'; // no real broker can have it
const TIMEOUT_MILLIS = 600_000; // leaves time to read between the calls

/**
 * Moves the first calls to a section of their own, before the others.
 * @param {Section[]} sections
 * @returns {Section[]}
 */
export function withFirstCalls(sections) {
  const all = sections.flatMap(([, list]) => list);
  const first = FIRST_CALLS.flatMap((id) => all.filter((operation) => operation.id === id));
  /** @type {Section[]} */
  const others = sections.map(([title, list]) => [title, list.filter((operation) => !first.includes(operation))]);
  return [[t('First steps'), first], ...others];
}

function mayHaveRealBrokers() {
  store.membersMoved.value;
  const knownSets = present.value?.clusters.flatMap(({ sets }) => sets) ?? []; // includes those that are offline
  const brokers = [...store.members.values(), ...knownSets];
  const hasRealBrokers = brokers.some(({ brokerName }) => brokerName !== MEMBER.brokerName);
  return hasRealBrokers || !knowsAllTopics();
}

/**
 * The example of a change, if it has one. If-None-Match and brokerAddr spare a real broker of the same name.
 * @param {Operation} operation
 * @returns {{values: Record<string, string>, body?: string}|undefined}
 */
export function exampleOf({ id }) {
  // Once it expires, a made-up broker raises the same alarms as a real one. Beside real brokers, the user must name it.
  const member = mayHaveRealBrokers() ? undefined : MEMBER;
  if (id === HEARTBEAT) return { values: { ...member, brokerAddr: ADDRESS } };
  if (id !== REGISTRATION) return undefined;
  const body = {
    brokerAddr: ADDRESS,
    clusterName: 'Example',
    heartbeatTimeoutMillis: TIMEOUT_MILLIS,
    topicConfigTable: { [DEMO_TOPIC]: EXAMPLE_QUEUES },
  };
  return { values: { ...member, 'If-None-Match': '*' }, body: JSON.stringify(body, null, 2) };
}
