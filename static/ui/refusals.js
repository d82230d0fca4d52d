// Says which brokers refuse messages, which may be why their consumer groups are in trouble.
import { gap, t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Icon } from './atoms.js';

/** @typedef {{brokerName: string, refusal?: string, diskUsed?: number}} Broker */

// A broker that has found a disk full refuses messages until no more than this part of it is used.
const freedDisk = 0.85;

/** @param {Broker} broker */
function refusalText({ brokerName: broker, refusal, diskUsed = 1 }) {
  if (refusal === 'overloaded') return t('{broker} is overloaded and rejects messages as "broker busy".', { broker });
  if (refusal === 'store-blocked') return t('{broker} rejects messages because a write to its disk hangs.', { broker });
  if (refusal === 'store-failing') return t('{broker} fails to store some messages.', { broker });
  if (diskUsed > freedDisk) return t('{broker} rejects messages because its disk is full.', { broker });
  return t('{broker} rejects messages because the disk with its consume queues is full.', { broker });
}

/** @param {{brokers?: Broker[], advice?: string}} props */
export function Refusals({ brokers = [], advice }) {
  const refusing = brokers.filter(({ refusal }) => refusal);
  if (refusing.length === 0) return null;
  return html`<p class="problem bad">
    <${Icon} name="warn" />
    <span><b>${refusing.map(refusalText).join(gap())}</b>${advice && gap() + advice}</span>
  </p>`;
}
