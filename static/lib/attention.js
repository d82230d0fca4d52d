// Says why a consumer group needs attention, where its state alone does not.
import { shortList } from './figures.js';
import { rate } from './format.js';
import { t } from './i18n.js';

/**
 * @typedef {object} Group
 * @property {string} [attention]
 * @property {number} [retriesPerSecond]
 * @property {number} [deadLettersPerSecond]
 * @property {number} [stuckQueues]
 * @property {string[]} [stuckHosts]
 */

/** @param {Group} group */
export function attentionReason({ attention, retriesPerSecond, deadLettersPerSecond, stuckQueues, stuckHosts = [] }) {
  if (attention === 'subscriptions-differ') return t('subscriptions differ');
  if (attention === 'offset-ahead') return t('offset ahead');
  if (attention === 'dead-letters') return t('DLQ is growing');
  if (attention === 'failing') {
    const rates = [
      retriesPerSecond && t('{n} retries/s', { n: rate(retriesPerSecond) }),
      deadLettersPerSecond && t('{n} dead letters/s', { n: rate(deadLettersPerSecond) }),
    ];
    return rates.filter(Boolean).join(' · ');
  }
  if (!stuckQueues) return '';
  const queues = t(['{n} queue', '{n} queues'], { n: stuckQueues });
  if (stuckHosts.length === 0) return t('{queues} stuck', { queues });
  return t('{queues} stuck on {hosts}', { queues, hosts: shortList(stuckHosts) });
}
