// Says why a consumer group needs attention, where its state alone does not.
import { serverNow } from './clock.js';
import { shortList } from './figures.js';
import { about, rate } from './format.js';
import { t } from './i18n.js';

/**
 * @typedef {object} Group
 * @property {string} [attention]
 * @property {string} [lastDeadLetterAt]
 * @property {number} [retriesPerSecond]
 * @property {number} [deadLettersPerSecond]
 * @property {number} [stuckQueues]
 * @property {string[]} [stuckHosts]
 */

/**
 * When the last dead letter arrived, so that an operator can see whether a fix works; '' if there is none.
 * @param {Group} group
 */
export function lastDeadLetter({ lastDeadLetterAt }) {
  if (!lastDeadLetterAt) return '';
  return t('Last dead letter {time} ago', { time: about(serverNow() - Date.parse(lastDeadLetterAt)) });
}

/** @param {Group} group */
export function attentionReason(group) {
  const { attention, retriesPerSecond, deadLettersPerSecond, stuckQueues, stuckHosts = [] } = group;
  if (attention === 'subscriptions-differ') return t('subscriptions differ');
  if (attention === 'offset-ahead') return t('offset ahead');
  if (attention === 'dead-letters') return lastDeadLetter(group) || t('new dead letters');
  if (attention === 'failing') {
    const rates = [
      retriesPerSecond && t('{n} retries/s', { n: rate(retriesPerSecond) }),
      deadLettersPerSecond && t('{n} dead letters/s', { n: rate(deadLettersPerSecond) }),
    ];
    return rates.filter(Boolean).join(' · ') || lastDeadLetter(group);
  }
  if (!stuckQueues) return '';
  const queues = t(['{n} queue', '{n} queues'], { n: stuckQueues });
  if (stuckHosts.length === 0) return t('{queues} stuck', { queues });
  return t('{queues} stuck on {hosts}', { queues, hosts: shortList(stuckHosts) });
}

/**
 * The state that pages report. Trouble lasts until readings show a recovery, whatever the state is meanwhile.
 * @param {{state: string, attention?: string}} group
 */
export function reportedState({ state, attention }) {
  if (attention === 'stuck-queues') return 'stuck';
  return attention && attention !== 'incomplete' ? attention : state;
}
