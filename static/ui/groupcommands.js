// Commands of mqadmin that show what the page of a consumer group does not. They only read.

import { userShell } from '../lib/commands.js';
import { t } from '../lib/i18n.js';
import { readOnly } from '../lib/live.js';
import { html } from '../vendor/preact.js';
import { Code } from './atoms.js';
import { useGet } from './states.js';

/**
 * @typedef {{brokerName: string, queueId: number, end: number, lag: number, stuck?: boolean}} Queue
 * @typedef {{topic: string, lag: number, queues: Queue[]}} Topic
 * @typedef {{clientId: string, language?: string, version?: string}} Consumer
 * @typedef {{label: string, lines: (string|number)[][]}} Command
 */

/**
 * @typedef {object} Group
 * @property {string} group
 * @property {string} [attention]
 * @property {number} retrying
 * @property {number} [retriesPerSecond]
 * @property {number} deadLetters
 * @property {Topic[]} topics
 * @property {Consumer[]} consumers
 */

/**
 * The command for the stuck queue with the largest lag; none if no queue is known to be stuck.
 * @param {Group} group
 * @returns {Command[]}
 */
function stuckCommands({ attention, topics }) {
  if (attention !== 'stuck' && attention !== 'stuck-queues') return [];
  const queues = topics.flatMap(({ topic, queues }) => queues.map((queue) => ({ ...queue, topic })));
  const stuck = queues.filter((queue) => queue.stuck);
  if (stuck.length === 0) return [];
  const { topic, brokerName, queueId, end, lag } = stuck.reduce((a, b) => (b.lag > a.lag ? b : a));
  const words = ['queryMsgByOffset', '-t', topic, '-b', brokerName, '-i', queueId, '-o', end - lag];
  return [{ label: t('Show the first message that waits in a stuck queue:'), lines: [words] }];
}

/**
 * Whether consumerStatus is safe for a client. It can crash others: see internal/convert/consumer.go.
 * @param {Consumer} consumer
 */
function survivesRequests({ clientId, language, version = '' }) {
  return language === 'JAVA' && version.includes('.') && clientId.trim() !== '';
}

/**
 * The command for each client of a group in trouble. Only a client knows how many of its messages fail.
 * @param {Group} group
 * @returns {Command[]}
 */
function clientCommands({ group, attention, retrying, retriesPerSecond = 0, consumers }) {
  const inTrouble = attention || retrying > 0 || retriesPerSecond > 0;
  const ids = new Set(consumers.map(({ clientId }) => clientId));
  for (const consumer of consumers) {
    if (!survivesRequests(consumer)) ids.delete(consumer.clientId);
  }
  if (!inTrouble || ids.size === 0) return [];
  const lines = [...ids].map((id) => ['consumerStatus', '-g', group, '-i', id]);
  return [{ label: t('Compare the status of the clients to see which one fails or hangs:'), lines }];
}

/** @param {{command: Command, address: string}} props */
function CommandLine({ command: { label, lines }, address }) {
  const texts = lines.map(([name, ...flags]) => userShell().mqadmin([name, '-n', address, ...flags].map(String)));
  return html`<p>${label}</p>
    ${texts.map((text) => html`<${Code} key=${text} text=${text} label=${label} />`)}`;
}

/** @param {{group: Group}} props */
export function GroupCommands({ group }) {
  // A console is no name server itself: it lists those that it reads as its peers.
  const { data } = useGet(readOnly.value ? 'peers' : 'version');
  const commands = [...stuckCommands(group), ...clientCommands(group)];
  if (group.deadLetters > 0) {
    const words = ['queryMsgByKey', '-t', `%DLQ%${group.group}`, '-k', 'KEY'];
    commands.push({ label: t('Find a dead letter by its key:'), lines: [words] });
  }
  if (!data || commands.length === 0) return null;
  const address = readOnly.value
    ? data.items.map((/** @type {{peer: string}} */ { peer }) => peer).join(';')
    : (data.addresses.remote ?? data.addresses.local);
  return html`<section class="card">
    <header><h2>${t('With mqadmin')}</h2></header>
    <div class="body stack tight">
      ${commands.map((command) => html`<${CommandLine} key=${command.label} command=${command} address=${address} />`)}
    </div>
  </section>`;
}
