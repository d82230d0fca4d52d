// Commands of mqadmin for what the page of a consumer group does not do.

import { shellWord } from '../lib/api.js';
import { visible } from '../lib/format.js';
import { t } from '../lib/i18n.js';
import { readOnly } from '../lib/live.js';
import { html } from '../vendor/preact.js';
import { Code, Icon } from './atoms.js';
import { useGet } from './states.js';

/**
 * @typedef {{brokerName: string, queueId: number, end: number, lag: number, stuck?: boolean}} Queue
 * @typedef {{topic: string, lag: number, queues: Queue[]}} Topic
 * @typedef {{brokerName: string, brokerAddr: string, version?: string, issue?: object}} Broker
 * @typedef {{label: string, lines: (string|number)[][], warning?: string}} Command
 */

/**
 * @typedef {object} Group
 * @property {string} group
 * @property {string} [attention]
 * @property {number} retrying
 * @property {number} [retriesPerSecond]
 * @property {number} deadLetters
 * @property {Topic[]} topics
 * @property {{clientId: string}[]} consumers
 */

/**
 * Whether a master resets the offset of a single queue, as it does by default from 5.2.0 on. An older
 * broker ignores the queue and the offset, and rewinds the group to the oldest messages.
 * @param {Broker} broker
 */
function canSkipOne({ version = '', issue }) {
  const [major, minor] = version.split('.').map(Number);
  return !issue && (major > 5 || (major === 5 && minor >= 2));
}

/**
 * The commands for the stuck queue with the largest lag; none if no queue is known to be stuck.
 * @param {Group} group
 * @param {Broker[]} brokers
 * @returns {Command[]}
 */
function stuckCommands({ group, attention, topics }, brokers) {
  if (attention !== 'stuck' && attention !== 'stuck-queues') return [];
  const stuck = topics.flatMap((of) => of.queues.filter((queue) => queue.stuck).map((queue) => ({ ...queue, of })));
  if (stuck.length === 0) return [];
  const { of, brokerName, queueId, end, lag } = stuck.reduce((a, b) => (b.lag > a.lag ? b : a));
  const first = end - lag;
  const reset = ['resetOffsetByTime', '-g', group, '-t', of.topic, '-s', 'now'];
  const skipOne = brokers
    .filter((broker) => broker.brokerName === brokerName && canSkipOne(broker))
    .map(({ brokerAddr }) => ({
      label: t('Skip only that message:'),
      warning: t(
        'The group will never consume that message. Do not run this if the broker has useServerSideResetOffset=false: it would rewind all queues of the topic on that broker.',
      ),
      lines: [[...reset, '-b', brokerAddr, '-q', queueId, '-o', first + 1]],
    }));
  return [
    {
      label: t('Show the first message that waits in a stuck queue:'),
      lines: [['queryMsgByOffset', '-t', of.topic, '-b', brokerName, '-i', queueId, '-o', first]],
    },
    ...skipOne,
    {
      label: t('Skip the entire backlog:'),
      warning: t(
        'The group will never consume the messages that wait in {topic}, including those in queues that are not stuck. Messages lost: {n}, and any that arrive until then.',
        { topic: visible(of.topic), n: of.lag },
      ),
      lines: [reset],
    },
  ];
}

/**
 * The command for each client of a group in trouble. Only a client knows how many of its messages fail.
 * @param {Group} group
 * @returns {Command[]}
 */
function clientCommands({ group, attention, retrying, retriesPerSecond = 0, consumers }) {
  const inTrouble = attention || retrying > 0 || retriesPerSecond > 0;
  if (!inTrouble || consumers.length === 0) return [];
  const lines = consumers.map(({ clientId }) => ['consumerStatus', '-g', group, '-i', clientId]);
  return [{ label: t('Compare the status of the clients to see which one fails or hangs:'), lines }];
}

/** @param {{command: Command, address: string}} props */
function CommandLine({ command: { label, warning, lines }, address }) {
  const texts = lines.map((words) => {
    const [name, ...flags] = words.map((word) => shellWord(String(word)));
    return `sh bin/mqadmin ${name} -n ${address} ${flags.join(' ')}`;
  });
  return html`<p>${label}</p>
    ${warning && html`<p class="problem warn"><${Icon} name="warn" /><span>${warning}</span></p>`}
    ${texts.map((text) => html`<${Code} key=${text} text=${text} label=${label} />`)}`;
}

/** @param {{group: Group, brokers: Broker[]}} props */
export function GroupCommands({ group, brokers }) {
  // A console is no name server itself: it lists those that it reads as its peers.
  const { data } = useGet(readOnly.value ? 'peers' : 'version');
  const commands = [...stuckCommands(group, brokers), ...clientCommands(group)];
  if (group.deadLetters > 0) {
    const words = ['queryMsgByKey', '-t', `%DLQ%${group.group}`, '-k', 'KEY'];
    commands.push({ label: t('Find a dead letter by its key:'), lines: [words] });
  }
  if (!data || commands.length === 0) return null;
  const address = readOnly.value
    ? shellWord(data.items.map((/** @type {{peer: string}} */ { peer }) => peer).join(';'))
    : (data.addresses.remote ?? data.addresses.local);
  return html`<section class="card">
    <header><h2>${t('With mqadmin')}</h2></header>
    <div class="body stack tight">
      ${commands.map((command) => html`<${CommandLine} key=${command.label} command=${command} address=${address} />`)}
    </div>
  </section>`;
}
