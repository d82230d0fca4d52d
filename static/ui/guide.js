// The parts of the first steps that several pages show.

import { userShell } from '../lib/commands.js';
import { t } from '../lib/i18n.js';
import { readOnly, store } from '../lib/live.js';
import { present } from '../lib/overview.js';
import { powerShell } from '../lib/shell.js';
import { html } from '../vendor/preact.js';
import { Copy } from './atoms.js';
import { useGet } from './states.js';

/** @typedef {{clusterName: string, source: string}} Master */

/** The topic that examples create on a real broker. No production cluster has it. */
export const FIRST_TOPIC = 'QuickStartTopic';

/** The topic of made-up brokers, which must not divert the producers of a real one. */
export const DEMO_TOPIC = 'DemoTopic';

/** The queues of a topic in an example. */
export const EXAMPLE_QUEUES = { readQueueNums: 4, writeQueueNums: 4 };

/** Precedes RocketMQ's batch files, which need the variable. */
export const SET_ROCKETMQ_HOME = '$env:ROCKETMQ_HOME = $PWD; ';

/** Whether the page is sure to list every topic. During an incident, some may only be missing. */
export function knowsAllTopics() {
  const isHealthy = present.value?.incidents.length === 0;
  return store.ready.value && !store.topicsHidden && !readOnly.value && isHealthy;
}

/**
 * The master on which to create the first topic, if that is the next step.
 * @returns {Master|undefined}
 */
export function masterForFirstTopic() {
  store.membersMoved.value;
  const hasNoTopics = knowsAllTopics() && present.value?.reach.topics === 0;
  if (!hasNoTopics) return undefined;
  const masters = [...store.members.values()].filter(({ brokerId }) => brokerId === 0);
  return masters.find(({ source }) => source !== 'rest') ?? masters[0];
}

/**
 * A command in which the address of this server is bold.
 * @param {{before: string, address?: string, after?: string}} props
 */
export function Command({ before, address = '', after = '' }) {
  const text = before + address + after;
  return html`<div class="code">
    <pre tabindex="0" role="group" aria-label=${text}>${before}<b>${address}</b>${after}</pre>
    <${Copy} text=${text} label=${t('Copy {text}', { text })} />
  </div>`;
}

/**
 * How to create the first topic. mqadmin does not see a broker that registered over REST.
 * @param {{master: Master}} props
 */
export function CreateTopic({ master }) {
  const overRest = master.source === 'rest';
  const { data } = useGet(overRest ? null : 'version');
  if (overRest) {
    const field = `"topicConfigTable": ${JSON.stringify({ [DEMO_TOPIC]: EXAMPLE_QUEUES })}`;
    return html`<p>${t('Register the broker again, with this field in the body:')}</p><${Command} before=${field} />`;
  }
  if (!data) return null;
  const shell = userShell();
  const address = data.addresses.remote ?? data.addresses.local;
  const command = shell.mqadmin(['updateTopic', '-n', address, '-c', master.clusterName, '-t', FIRST_TOPIC]);
  return html`<p>${t('In the RocketMQ directory:')}</p>
    <${Command} before=${shell === powerShell ? SET_ROCKETMQ_HOME + command : command} />`;
}
