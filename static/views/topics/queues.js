// The cell of the topic list that shows how many queues clients can use.
import { addressable, path as apiPath } from '../../lib/api.js';
import { number, t } from '../../lib/i18n.js';
import { store, useGroups } from '../../lib/live.js';
import { servingSets, usableQueues } from '../../lib/queues.js';
import { useGet } from '../../ui/states.js';
import { computed, html } from '../../vendor/preact.js';

/** @typedef {import('../../lib/model.js').Topic} Topic */

const serving = computed(() => servingSets(useGroups()));

/**
 * The usable queues, and the total if that is more.
 * @param {Topic} topic
 * @param {{write: number, read: number}} usable
 */
function countsText(topic, { write, read }) {
  /** @type {(n: number, all: number) => string} */
  const count = (n, all) => (n >= all ? number(n) : t('{n} (of {all})', { n, all }));
  return `${count(write, topic.writeQueues)} / ${count(read, topic.readQueues)}`;
}

/**
 * The counts of an ordered topic depend on what its brokers registered, which only the server knows.
 * @param {{topic: Topic}} props
 */
function ServerCounts({ topic }) {
  const address = addressable(topic.name) ? apiPath('topics', topic.name, 'route', 'explain') : null;
  // Each heartbeat renews the sets, so only their effect on this topic starts another request.
  const { producers, consumers } = serving.value;
  const served = topic.queues.map(({ brokerName }) => [producers.has(brokerName), consumers.has(brokerName)]).join();
  const { data } = useGet(address, [topic, served, store.kvMoved.value]);
  return data ? countsText(topic, { write: data.writableQueues, read: data.readableQueues }) : '–';
}

/**
 * @param {Topic} topic
 * @param {Set<string>} ordered the topics whose routes carry an order configuration
 */
export function queueCounts(topic, ordered) {
  if (ordered.has(topic.name)) return html`<${ServerCounts} topic=${topic} />`;
  return countsText(topic, usableQueues(topic.queues, serving.value));
}
