// Shows the health that the server has given a broker set. No page judges a set for itself.

import { t } from '../lib/i18n.js';
import { present } from '../lib/overview.js';
import { html } from '../vendor/preact.js';
import { Badge } from './atoms.js';

/** @typedef {{name: string, level: string, problems: string[], members: unknown[]}} BrokerSet */

/** @type {Record<string, () => string>} */
const labels = {
  'no-master': () => t('no master'),
  'slave-gone': () => t('slave offline'),
  suspended: () => t('suspended'),
  'member-late': () => t('no heartbeat'),
  'member-suspect': () => t('no heartbeat'),
  'member-unconfirmed': () => t('not registered again'),
  'write-perm-wiped': () => t('writes stopped'),
  'partly-stopped': () => t('writes partly stopped'),
  'read-only': () => t('read-only'),
  'name-in-two-clusters': () => t('in two clusters'),
  'missing-topics': () => t('missing topics'),
  'order-conf': () => t('wrong order configuration'),
  'unreadable-queues': () => t('unreadable queues'),
  'duplicate-id': () => t('duplicate ID'),
  'foreign-service': () => t('topics of another cluster'),
  unprobed: () => t('not probed'),
  advertise: () => t('address problem'),
  'partly-suspended': () => t('partly suspended'),
  disk: () => t('disk full'),
  'broker-disk-filling': () => t('disk nearly full'),
  'broker-refusing': () => t('refuses messages'),
  'broker-slow-writes': () => t('slow writes'),
  'broker-replication': () => t('replication problem'),
  'broker-unreachable': () => t('no response'),
  'broker-busy': () => t('slow'),
  'broker-denied': () => t('access denied'),
  'statistics-unread': () => t('no statistics'),
};

/** @type {Record<string, string>} */
const icons = { suspended: 'pause', 'write-perm-wiped': 'lock', 'partly-stopped': 'lock', 'read-only': 'lock' };

/** @param {{level: string}} set */
export const needsAttention = (set) => set.level !== 'ok';

/**
 * A problem in a few words. A later server may send codes that have no label here.
 * @param {string} code
 */
export const problemLabel = (code) => labels[code]?.() ?? code;

/**
 * The colour of a set on every page. Without a master it is red, even if its level says that no topic is harmed.
 * @param {{level: string, problems?: string[]}} set
 */
export const colourOf = (set) => (set.problems?.includes('no-master') ? 'bad' : set.level);

/**
 * The colour of the least healthy set.
 * @param {{level: string}[]} sets
 */
export const worstColour = (sets) => ['bad', 'warn'].find((colour) => sets.map(colourOf).includes(colour)) ?? 'ok';

/**
 * @param {BrokerSet} set
 * @param {string} code
 */
function badgeText(set, code) {
  const wipeCounts = code === 'partly-stopped' && partialWipeOf(set.name)?.what.values;
  if (wipeCounts) return t('stopped on {n} of {all}', wipeCounts);
  return code === 'no-master' && set.members.length === 0 ? t('offline') : problemLabel(code);
}

/** @param {{set: BrokerSet, limit?: number}} props */
export function ProblemBadges({ set, limit }) {
  const isPartlyWiped = set.problems.includes('partly-stopped');
  const codes = set.problems.filter((code) => code !== 'write-perm-wiped' || !isPartlyWiped);
  return codes
    .slice(0, limit)
    .map(
      (code) =>
        html`<${Badge} key=${code} level=${colourOf(set)} icon=${icons[code] ?? 'warn'}>${badgeText(set, code)}<//>`,
    );
}

/** @typedef {import('../lib/types.js').Sentence} Text */
/** @typedef {{brokerNames: string[], what: Text & {values: {n: number, all: number}}, effect: Text, help: Text}} Incident */

/** @returns {Incident[]} */
export function partialWipes() {
  const incidents = /** @type {(Incident & {kind: string})[]} */ (
    /** @type {unknown} */ (present.value?.incidents ?? [])
  );
  return incidents.filter(({ kind }) => kind === 'partly-stopped');
}

/** @param {string} broker */
export const partialWipeOf = (broker) => partialWipes().find(({ brokerNames }) => brokerNames[0] === broker);
