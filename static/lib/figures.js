// Describes the age and completeness of figures that were read from brokers.
import { serverNow } from './clock.js';
import { rate, visible, when } from './format.js';
import { comma, number, t } from './i18n.js';

/**
 * Why the figures of a broker do not come fresh from its master.
 * @typedef {object} BrokerIssue
 * @property {string} brokerName
 * @property {'slave'|'last-read'|'none'} source
 * @property {string} cause
 * @property {string} [error]
 * @property {string} [setting]
 * @property {string} [readAt]
 */

/**
 * The fields that groups, topics, brokers and their lists have in common.
 * @typedef {object} Figures
 * @property {boolean} [stale]
 * @property {string} [readAt]
 * @property {string[]} [missingBrokers]
 * @property {BrokerIssue[]} [brokerIssues]
 * @property {BrokerIssue} [issue]
 */

/** @typedef {Figures & {state: string, inPerSecond?: number, outPerSecond?: number}} BrokerTraffic */

export const UNKNOWN = '–';

const MAX_NAMES = 2;
// Idle topics are read every five minutes.
const MAX_AGE_MILLIS = 360_000;
const MAX_SLAVE_AGE_MILLIS = 120_000;

/** @param {string[]} names */
export function shortList(names) {
  const shown = names.slice(0, MAX_NAMES).map(visible).join(comma());
  return names.length > MAX_NAMES ? t('{names} and {n} more', { names: shown, n: names.length - MAX_NAMES }) : shown;
}

/** @param {string} timestamp */
export const localTime = (timestamp) => when(Date.parse(timestamp), serverNow());

/**
 * Whether a part is stale or missing. What was read from a slave is current.
 * @param {Figures} figures
 */
export function isIncomplete({ stale, missingBrokers = [], brokerIssues = [], issue }) {
  const issues = issue ? [issue] : brokerIssues;
  return Boolean(stale) || missingBrokers.length > 0 || issues.some(({ source }) => source !== 'slave');
}

/**
 * A short note on what is missing, stale or read from a slave; empty if nothing is.
 * @param {Figures} figures
 */
export function caveat({ stale, readAt, missingBrokers = [], brokerIssues = [] }) {
  const notes = [];
  if (missingBrokers.length > 0) notes.push(t('without {brokers}', { brokers: shortList(missingBrokers) }));
  if (readAt && (stale || serverNow() - Date.parse(readAt) > MAX_AGE_MILLIS)) {
    notes.push(t('as of {time}', { time: localTime(readAt) }));
  }
  const fromSlaves = brokerIssues.filter(({ source }) => source === 'slave').map(({ brokerName }) => brokerName);
  if (fromSlaves.length > 0) notes.push(t('{brokers} read from a slave', { brokers: shortList(fromSlaves) }));
  return notes.join(' · ');
}

/**
 * A sum over brokers: "≈" marks a last known value and "≥" a partial one. Zero is only shown if it is certain.
 * @param {number} sum
 * @param {Figures} figures
 */
export function sumText(sum, figures) {
  if (!isIncomplete(figures)) return number(sum);
  if (sum === 0) return UNKNOWN;
  return `${figures.stale ? '≈' : '≥'} ${number(sum)}`;
}

/**
 * A TPS summed over brokers: "≥" marks one that lacks a broker. Zero is only shown if it is certain.
 * @param {number|undefined} sum
 * @param {Figures} figures
 */
export function rateText(sum, figures) {
  if (!isIncomplete(figures)) return rate(sum);
  return sum ? `≥ ${rate(sum)}` : UNKNOWN;
}

/**
 * The lag of a group, or of one of its topics.
 * @param {Figures & {state: string, lag: number, lagUnknown?: boolean}} group
 */
export function lagText(group, lag = group.lag) {
  return group.lagUnknown || group.state === 'broadcasting' ? UNKNOWN : sumText(lag, group);
}

/**
 * Whether a master's disk usage and TPS are current.
 * @param {BrokerTraffic} broker
 */
export const isCurrent = ({ state, stale }) => !stale && (state === 'ok' || state === 'busy');

/**
 * Whether the figures of a slave are older than its last request, which is made once a minute.
 * @param {{readAt?: string}} slave
 */
export const isOutdated = ({ readAt }) =>
  readAt !== undefined && serverNow() - Date.parse(readAt) > MAX_SLAVE_AGE_MILLIS;

/**
 * Sums the TPS of the masters whose figures are current. Without any, the sums are undefined.
 * @param {BrokerTraffic[]} brokers
 */
export function totalTps(brokers) {
  const current = brokers.filter((broker) => isCurrent(broker) && broker.inPerSecond !== undefined);
  /** @param {'inPerSecond'|'outPerSecond'} field */
  const sum = (field) => {
    const rates = current.flatMap((broker) => broker[field] ?? []);
    return rates.length > 0 ? rates.reduce((a, b) => a + b) : undefined;
  };
  return { produce: sum('inPerSecond'), consume: sum('outPerSecond'), counted: current.length };
}

/**
 * Whether a master's offsets can be read, but not its disk usage and TPS.
 * @param {{issue?: BrokerIssue, error?: string, stale?: boolean, readAt?: string}} broker
 */
export const lacksStatistics = ({ issue, error, stale, readAt }) => !issue && Boolean(error) && (stale || !readAt);
