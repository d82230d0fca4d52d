// Says that a broker rejects messages, or may.
import { gap, t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Icon } from './atoms.js';

/** @typedef {{brokerName: string, refusal?: string, highDiskUsed?: number, failedWrites?: number}} Broker */

/** @param {Broker} broker */
function refusalText({ brokerName: broker, refusal, highDiskUsed, failedWrites = 0 }) {
  if (refusal === 'overloaded') return t('{broker} is overloaded and rejects messages as "broker busy".', { broker });
  if (refusal === 'store-blocked') return t('{broker} rejects messages because a write to its disk hangs.', { broker });
  if (refusal === 'disk-full')
    return t('With its default limits, {broker} rejects messages: a disk is full.', { broker });
  const warnings = [
    highDiskUsed && t('{broker} may reject messages: a disk is nearly full.', { broker }),
    failedWrites && t('The console has counted {n} failed writes.', { n: failedWrites }),
  ];
  return warnings.filter(Boolean).join(gap());
}

/** @param {{brokers?: Broker[]}} props */
export function Refusals({ brokers = [] }) {
  return brokers.filter(refusalText).map((broker) => {
    const level = broker.refusal && broker.refusal !== 'store-failing' ? 'bad' : 'warn';
    return html`<p class=${`problem ${level}`}><${Icon} name="warn" /><b>${refusalText(broker)}</b></p>`;
  });
}
