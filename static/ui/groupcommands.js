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
 * @typedef {{group: string, attention?: string, deadLetters: number, topics: Topic[]}} Group
 * @typedef {{label: string, words: (string|number)[], warning?: string}} Command
 */

/**
 * The commands for the stuck queue with the largest lag; none if no queue is known to be stuck.
 * @param {Group} group
 * @returns {Command[]}
 */
function stuckCommands({ group, attention, topics }) {
  if (attention !== 'stuck' && attention !== 'stuck-queues') return [];
  const stuck = topics.flatMap((of) => of.queues.filter((queue) => queue.stuck).map((queue) => ({ ...queue, of })));
  if (stuck.length === 0) return [];
  const { of, brokerName, queueId, end, lag } = stuck.reduce((a, b) => (b.lag > a.lag ? b : a));
  return [
    {
      label: t('Show the first message that waits in a stuck queue:'),
      words: ['queryMsgByOffset', '-t', of.topic, '-b', brokerName, '-i', queueId, '-o', end - lag],
    },
    {
      label: t('Skip the entire backlog:'),
      warning: t(
        'The group will never consume the messages that wait in {topic}, including those in queues that are not stuck. Messages lost: {n}, and any that arrive until then.',
        { topic: visible(of.topic), n: of.lag },
      ),
      words: ['resetOffsetByTime', '-g', group, '-t', of.topic, '-s', 'now'],
    },
  ];
}

/** @param {{command: Command, address: string}} props */
function CommandLine({ command: { label, warning, words }, address }) {
  const [name, ...flags] = words.map((word) => shellWord(String(word)));
  return html`<p>${label}</p>
    ${warning && html`<p class="problem warn"><${Icon} name="warn" /><span>${warning}</span></p>`}
    <${Code} text=${`sh bin/mqadmin ${name} -n ${address} ${flags.join(' ')}`} label=${label} />`;
}

/** @param {{group: Group}} props */
export function GroupCommands({ group }) {
  // A console is no name server itself: it lists those that it reads as its peers.
  const { data } = useGet(readOnly.value ? 'peers' : 'version');
  const commands = stuckCommands(group);
  if (group.deadLetters > 0) {
    const words = ['queryMsgByKey', '-t', `%DLQ%${group.group}`, '-k', 'KEY'];
    commands.push({ label: t('Find a dead letter by its key:'), words });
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
