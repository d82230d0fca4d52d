// What the header says about the sources of the data: other name servers and, in a console, brokers.
import { time } from '../lib/format.js';
import { comma, t } from '../lib/i18n.js';
import { html, signal, useLayoutEffect } from '../vendor/preact.js';
import { Go, Icon } from './atoms.js';

/** @typedef {{address: string, state: 'unknown'|'reachable'|'unreachable', since?: string}} NameServer */
/** @typedef {{id?: string, kind: string, level?: string, brokerNames?: string[]}} Incident */
/** @typedef {{nameServers?: NameServer[], incidents: Incident[]}} Overview */

// The number of mounted components whose figures are incomplete.
const incompleteParts = signal(0);

/**
 * Tells the header whether the calling component shows stale or partial figures.
 * @param {boolean} incomplete
 */
export function useIncomplete(incomplete) {
  useLayoutEffect(() => {
    if (!incomplete) return undefined;
    incompleteParts.value++;
    return () => {
      incompleteParts.value--;
    };
  }, [incomplete]);
}

/** @param {NameServer} server */
const isDown = (server) => server.state === 'unreachable';

/**
 * Whether a console reaches none of its name servers.
 * @param {Overview|null} overview
 */
export const routesAreStale = (overview) => overview?.nameServers?.every(isDown) ?? false;

/**
 * Whether clients get the routes of a peer instead of those shown.
 * @param {Overview|null} overview
 */
export const isBehind = (overview) => overview?.incidents.some(({ kind }) => kind === 'behind') ?? false;

/**
 * A count of failed writes says nothing about topics: oversized messages are enough to raise it.
 * @param {Overview|null} overview
 */
const withoutFailedWrites = (overview) =>
  (overview?.incidents ?? []).filter(({ kind, level }) => kind !== 'broker-refusing' || level !== 'warn');

/**
 * Whether a topic that has a route may nevertheless not work.
 * @param {Overview} overview
 */
export function routesAreUncertain(overview) {
  const doubts = ['registering', 'broker-unreachable', 'broker-refusing', 'disk', 'foreign-service'];
  return routesAreStale(overview) || withoutFailedWrites(overview).some(({ kind }) => doubts.includes(kind));
}

// The kinds of incidents during which some requests of producers or consumers may fail, although topics have routes.
const MASTER_DOUBTS = ['silent', 'suspended', 'partly-suspended', 'broker-busy'];
const WRITE_DOUBTS = [...MASTER_DOUBTS, 'broker-slow-writes', 'broker-disk-filling'];
const READ_DOUBTS = [...MASTER_DOUBTS, 'no-master', 'gone', 'missing-topics', 'unreadable-queues'];

/**
 * Whether some producers may be unable to write to topics that count as writable.
 * @param {Overview} overview
 */
export const writesAreUncertain = ({ incidents }) => incidents.some(({ kind }) => WRITE_DOUBTS.includes(kind));

/**
 * Whether some consumers may be unable to read topics that count as readable.
 * @param {Overview} overview
 */
export const readsAreUncertain = ({ incidents }) =>
  incidents.some(({ kind, level }) => READ_DOUBTS.includes(kind) || (kind === 'group' && level === 'bad'));

// The kinds of incidents in which a master fails, or may, while routes still send producers to it.
const FAILING_IN_ROUTE = [
  'broker-unreachable',
  'silent',
  'partly-suspended',
  'broker-refusing',
  'disk',
  'broker-slow-writes',
];

/**
 * The first such incident of one of these brokers.
 * @param {Overview|null} overview
 * @param {string[]} brokers
 */
export const failureAmong = (overview, brokers) =>
  withoutFailedWrites(overview).find(
    ({ kind, brokerNames = [] }) =>
      FAILING_IN_ROUTE.includes(kind) && brokerNames.some((name) => brokers.includes(name)),
  );

/**
 * What the header shows instead of "Live", or null if all sources are current.
 * @param {Overview|null} overview
 * @returns {{level: string, label: string}|null}
 */
export function sourceWarning(overview) {
  const { nameServers = [], incidents = [] } = overview ?? {};
  if (nameServers.length > 0 && !nameServers.some(({ state }) => state === 'reachable')) {
    if (!routesAreStale(overview)) return { level: 'idle', label: t('Connecting') };
    const lostAt = Math.max(...nameServers.map(({ since = '' }) => Date.parse(since)));
    return { level: 'bad', label: lostAt ? t('Stale since {time}', { time: time(lostAt) }) : t('stale') };
  }
  if (isBehind(overview)) return { level: 'warn', label: t('Routes from a peer') };
  if (incidents.some(({ id }) => id === 'check/not-draining')) return { level: 'warn', label: t('Drained') };
  if (incidents.some(({ kind }) => kind === 'registering')) return { level: 'warn', label: t('Waiting for brokers') };
  return incompleteParts.value > 0 ? { level: 'warn', label: t('Partial data') } : null;
}

/**
 * The name servers that a console reads, unreachable ones first.
 * @param {{servers: NameServer[]}} props
 */
export function NameServers({ servers }) {
  const down = servers.filter(isDown).map(({ address }) => t('{address} (unreachable)', { address }));
  const others = servers.filter((server) => !isDown(server)).map(({ address }) => address);
  const label = `${t('Name server')} ${[...down, ...others].join(comma())}`;
  return html`<${Go} to=${['peers']} class=${down.length > 0 ? 'sources down' : 'sources'} title=${label}>
    <${Icon} name=${down.length > 0 ? 'warn' : 'peers'} size="14" />
    <span class="cut">${label}</span>
  <//>`;
}
