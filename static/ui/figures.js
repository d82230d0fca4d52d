// Polls figures of brokers, and explains why some are stale or missing.
import { isIncomplete, localTime, shortList } from '../lib/figures.js';
import { gap, t } from '../lib/i18n.js';
import { traffic } from '../lib/live.js';
import { html, useMemo } from '../vendor/preact.js';
import { Icon } from './atoms.js';
import { useIncomplete } from './sources.js';
import { usePolled } from './states.js';

/** @typedef {import('../lib/figures.js').BrokerIssue} BrokerIssue */

/**
 * As usePolled. The header stops saying "Live" while the response is incomplete or cannot be refreshed.
 * @param {string|null} address
 */
export function useFigures(address) {
  const result = usePolled(address);
  const { data, error } = result;
  const incomplete = useMemo(() => data !== null && [data, ...(data.items ?? [])].some(isIncomplete), [data]);
  const failed = traffic.value && error !== null && error.status !== 404;
  useIncomplete(incomplete || failed);
  return result;
}

/**
 * @param {BrokerIssue} issue
 * @param {string} brokers
 */
function causeText({ cause, setting }, brokers) {
  if (setting === 'remoting.frameMaxLength') return t('The response of {brokers} is too large.', { brokers });
  switch (cause) {
    case 'waiting':
      return t('Waiting for data from {brokers}.', { brokers });
    case 'busy':
      return t('Requests to {brokers} are slow or fail.', { brokers });
    case 'denied':
      return t('Access denied by {brokers}.', { brokers });
    case 'offline':
      return t('No master online for {brokers}.', { brokers });
    case 'refused':
      return t('Request refused by {brokers}.', { brokers });
    default:
      return t('No response from {brokers}.', { brokers });
  }
}

/** @param {BrokerIssue[]} issues with the same source */
function sourceText(issues) {
  const { source } = issues[0];
  if (source === 'slave') return t('Offsets are read from a slave.');
  if (source === 'none') return t('This part of the data is missing.');
  const [oldest] = issues.flatMap(({ readAt }) => readAt ?? []).sort();
  return oldest ? t('Showing the values of {time}.', { time: localTime(oldest) }) : t('Showing the last known values.');
}

/** @param {{issues: BrokerIssue[]}} props issues with the same cause, source and setting */
function Notice({ issues }) {
  const { cause, setting, error } = issues[0];
  const level = cause === 'waiting' ? 'info' : 'warn';
  return html`<p class=${`problem ${level}`}>
    <${Icon} name=${level} />
    <span>
      <b>${causeText(issues[0], shortList(issues.map(({ brokerName }) => brokerName)))}</b>
      ${gap()}${sourceText(issues)}
      ${setting && gap() + t('Check the setting {setting}.', { setting })}
      ${error && cause !== 'offline' && html`<span class="detail mono small">${error}</span>`}
    </span>
  </p>`;
}

/**
 * One notice per cause, however many brokers it affects.
 * @param {{issues?: BrokerIssue[]}} props
 */
export function BrokerIssues({ issues = [] }) {
  /** @type {Map<string, BrokerIssue[]>} */
  const byCause = new Map();
  for (const issue of issues) {
    const key = [issue.cause, issue.source, issue.setting].join();
    byCause.set(key, [...(byCause.get(key) ?? []), issue]);
  }
  return [...byCause].map(([key, alike]) => html`<${Notice} key=${key} issues=${alike} />`);
}
