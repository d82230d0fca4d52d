// Whether a master stores messages in time, and whether its slaves copy them.
import { bytes } from '../lib/format.js';
import { t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { html } from '../vendor/preact.js';
import { Badge, Icon } from './atoms.js';

/**
 * @typedef {{brokerId: number, behindBytes?: number, replication?: string}} Slave
 * @typedef {import('../lib/figures.js').BrokerTraffic} BrokerTraffic
 * @typedef {BrokerTraffic & {brokerName: string, writeMillis?: number, slowWrites?: boolean, slaves: Slave[]}} Master
 */

/** @param {Slave} slave */
const isOutOfSync = ({ replication }) => replication !== undefined && replication !== 'in-sync';

/** @param {Master} master */
export function writeLatency(master) {
  if (master.slowWrites) return html`<${Badge} level="bad" icon="warn">${t('1 s or more for some writes')}<//>`;
  return master.writeMillis === undefined ? '' : t('99% within {n} ms', { n: master.writeMillis });
}

/**
 * The state of a slave with its lag. Neither is known while the master cannot be read.
 * @param {Master} master
 * @param {Slave} slave
 */
export function replication(master, slave) {
  if (master.issue) return '';
  const state = slave.replication && word(slave.replication);
  const lag = slave.behindBytes && t('{size} behind', { size: bytes(slave.behindBytes) });
  const text = [state, lag].filter(Boolean).join(' · ');
  return isOutOfSync(slave) ? html`<${Badge} level="warn" icon="warn">${text}<//>` : text;
}

/**
 * What is wrong with a slave that responds, and what to do; nothing if it keeps up.
 * @param {Slave} slave
 * @returns {string[][]}
 */
function slaveProblems({ brokerId: id, replication: state }) {
  if (state === 'stalled') {
    const help = t(
      "Check that the slave can reach the master's replication address (brokerIP2 and haListenPort), and read its store.log.",
    );
    return [[t('Slave {id} copies no messages.', { id }), help]];
  }
  if (state === 'lagging') {
    const help = t(
      "A new slave needs time to catch up. If the replication lag does not shrink, check the slave's disk and network.",
    );
    return [
      [t('Slave {id} has a high replication lag. Losing the master would lose the latest messages.', { id }), help],
    ];
  }
  return [];
}

/** @param {{master: Master}} props */
export function StoreProblems({ master }) {
  if (master.issue) return null;
  const problems = master.slaves.flatMap(slaveProblems);
  if (master.slowWrites) {
    problems.push([
      t('{reason}.', { reason: t('{broker} stores messages slowly', { broker: master.brokerName }) }),
      t('The cause is unknown. A write waits for the disk, and on a SYNC_MASTER also for the slaves.'),
      'bad',
    ]);
  }
  return problems.map(
    ([what, help, level = 'warn']) => html`<p key=${what} class=${`problem ${level}`}>
      <${Icon} name="warn" />
      <span><b>${what}</b><span class="detail">${help}</span></span>
    </p>`,
  );
}
