// Folds events into one row: equal changes of a topic, which each broker set reports in a change set of its own, and
// many brokers that go or come together, as in the outage of a zone.

import { fields } from './describe.js';

/** @typedef {import('./types.js').ChangeSet} ChangeSet */
/** @typedef {{sets: ChangeSet[], brokers: Set<string>, signature: string, template?: string}} Row */
/** @typedef {{row: Row, kind: string, barred: Set<string>}} OpenRow a row that older change sets may join */

const MAX_PAUSE_MILLIS = 60_000;
const MIN_BROKERS = 5; // fewer keep their own rows, with addresses

/**
 * The server's headlines about one broker set, and its wording for several.
 * @type {Record<string, string>}
 */
export const plurals = {
  '{broker} went offline': '{brokers} went offline: {broker}',
  '{broker} lost its master': '{brokers} lost their masters: {broker}',
  '{broker} lost a slave': '{brokers} lost slaves: {broker}',
  'The master of {broker} is suspended': 'The masters of {brokers} are suspended: {broker}',
  'A slave of {broker} is suspended': 'Slaves of {brokers} are suspended: {broker}',
  '{broker} is no longer suspended': '{brokers} are no longer suspended: {broker}',
  '{broker} cannot be probed': '{brokers} cannot be probed: {broker}',
  '{broker} responds to probes': '{brokers} respond to probes: {broker}',
  '{broker} has a new master': '{brokers} have new masters: {broker}',
  '{broker} registered': '{brokers} registered: {broker}',
  'Master of {broker} registered': 'Masters of {brokers} registered: {broker}',
  'Slave of {broker} registered': 'Slaves of {brokers} registered: {broker}',
};

const WENT_OFFLINE = plurals['{broker} went offline'];

/** @param {import('./types.js').Sentence} sentence */
const namesBrokers = (sentence) => sentence.values?.broker !== undefined;

/** @param {ChangeSet} set */
const topicChanges = (set) => set.changes?.filter(({ kind }) => kind === 'topic') ?? [];

/**
 * What a change set did to topics, apart from where; '' if it is about something else, or not known in full.
 * @param {ChangeSet} set
 */
function signatureOf(set) {
  const changes = topicChanges(set);
  if (!set.headline?.what.values?.topic || set.truncated || changes.length === 0) return '';
  const details = set.headline.detail?.filter((sentence) => !namesBrokers(sentence)).map(({ values }) => values);
  return JSON.stringify([set.cause?.face, details, changes.map((change) => [change.topic, change.op, fields(change)])]);
}

/** @type {(row: Row, older: Row) => boolean} */
function continues(row, older) {
  const repeatsBroker = [...older.brokers].some((broker) => row.brokers.has(broker));
  return row.signature !== '' && row.signature === older.signature && followsSoon(row, older.sets[0]) && !repeatsBroker;
}

/** @type {(row: Row, older: ChangeSet) => boolean} */
const followsSoon = (row, older) =>
  Date.parse(row.sets[row.sets.length - 1].time) - Date.parse(older.time) <= MAX_PAUSE_MILLIS;

/** @type {(open: OpenRow, older: ChangeSet, broker: string) => boolean} */
const accepts = (open, older, broker) => !open.barred.has(broker) && followsSoon(open.row, older);

/**
 * Finds the rows of brokers with the same headline. A broker's event never moves above a newer one of another kind,
 * such as its return.
 * @param {ChangeSet[]} sets newest first
 * @returns {Map<ChangeSet, Row>}
 */
function brokerRows(sets) {
  /** @type {Row[]} */
  const rows = [];
  /** @type {Map<string, OpenRow>} */
  const openByTemplate = new Map();
  for (const set of sets) {
    const broker = set.headline?.what.values?.broker;
    if (!set.headline || typeof broker !== 'string') continue;
    const { kind, what } = set.headline;
    for (const [key, other] of openByTemplate) {
      if (other.kind === kind) continue;
      other.barred.add(broker);
      // Brokers that had returned before this one left were not away with it, as in a rolling restart.
      if (kind === 'gone' && other.row.brokers.has(broker)) openByTemplate.delete(key);
    }
    // A set that went offline counts only there, and not also among those that lost a master or a slave.
    const offline = openByTemplate.get(WENT_OFFLINE);
    const ledToOffline = kind === 'gone' && offline?.row.brokers.has(broker) && accepts(offline, set, broker);
    const template = ledToOffline ? WENT_OFFLINE : plurals[what.template];
    if (!template) continue;
    let open = openByTemplate.get(template);
    if (!open || !accepts(open, set, broker)) {
      open = { row: { sets: [], brokers: new Set(), signature: '', template }, kind, barred: new Set() };
      openByTemplate.set(template, open);
      rows.push(open.row);
    }
    open.row.sets.push(set);
    open.row.brokers.add(broker);
  }
  const large = rows.filter((row) => row.brokers.size >= MIN_BROKERS);
  return new Map(large.flatMap((row) => row.sets.map((set) => [set, row])));
}

/**
 * A row may reach across other events, but not across a different change of its topic.
 * @param {ChangeSet[]} sets newest first
 * @returns {Row[]}
 */
export function fold(sets) {
  const rows = [];
  /** @type {Map<string, Row>} */
  const lastRowByTopic = new Map();
  const ofBrokers = brokerRows(sets);
  for (const set of sets) {
    const shared = ofBrokers.get(set);
    if (shared) {
      if (shared.sets[0] === set) rows.push(shared);
      continue;
    }
    const topic = JSON.stringify(set.headline?.what.values?.topic);
    const brokers = new Set(topicChanges(set).map(({ brokerName }) => brokerName));
    const own = { sets: [set], brokers, signature: signatureOf(set) };
    const last = lastRowByTopic.get(topic);
    if (last && continues(last, own)) {
      last.sets.push(set);
      for (const broker of brokers) last.brokers.add(broker);
    } else {
      rows.push(own);
      lastRowByTopic.set(topic, own);
    }
  }
  return rows;
}

/**
 * The details that all change sets have and that need no value, such as "connection closed".
 * @param {ChangeSet[]} sets
 */
function sharedReasons(sets) {
  const [first, ...others] = sets.map((set) => set.headline?.detail ?? []);
  return first.filter(
    ({ template, values }) => !values && others.every((detail) => detail.some((part) => part.template === template)),
  );
}

/**
 * The headline of a row's newest change set, with the brokers of all.
 * @param {Row} row
 */
export function headlineOf({ sets, brokers, template }) {
  const { headline } = sets[0];
  if (sets.length === 1) return headline;
  const broker = { names: [...brokers].sort().slice(0, 2), more: brokers.size - 2 };
  if (template) {
    const what = { template, values: { brokers: brokers.size, broker } };
    return { ...headline, what, detail: sharedReasons(sets) };
  }
  const detail = headline?.detail?.map((part) => (namesBrokers(part) ? { ...part, values: { broker } } : part));
  return { ...headline, detail };
}
