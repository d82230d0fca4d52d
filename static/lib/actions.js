// The changes that the dashboard can make: the request of each, and the text that
// ui/confirm.js shows before it.
import { path } from './api.js';
import { t } from './i18n.js';
import { useGroups } from './live.js';
import { useSets } from './sets.js';

const topicsOf = (broker) => useGroups().find((g) => g.name === broker)?.topics ?? 0;

/** Stop producers from writing to a broker. */
export const wipe = (broker) => ({
  title: t('Stop writes to {broker}?', { broker }), action: t('Stop writes'), danger: true, typed: broker,
  text: t('Producers stop within about 30 s. Consumers are not affected.'),
  details: t('Topics that become read-only: {n}. The broker keeps running. Writes are allowed again when {broker} restarts or registers a changed configuration, and on a name server that restarts without warm restart. To prevent that, set brokerPermission=4 on the broker.', { n: topicsOf(broker), broker }),
  request: { method: 'DELETE', address: path('brokers', broker, 'write-perm') }, fanout: true, kind: 'wipe',
  done: (r) => t(['Writes to {broker} are stopped: {n} topic', 'Writes to {broker} are stopped: {n} topics'], { broker, n: r.topicCount }),
});

/**
 * Says that a broker refuses messages although its writes are not stopped here.
 * @param {string} broker
 */
export const readOnlyText = (broker) =>
  t('{broker} itself is read-only: it has registered all its topics without write permission. Check brokerPermission on the broker; 6 allows writes.', { broker });

/** Give back what a wipe took. */
export const restore = (broker) => ({
  title: t('Allow writes to {broker} again?', { broker }), action: t('Allow writes'),
  text: t('Topics that get back the permission last registered by {broker}: {n}. Producers notice within about 30 s.', { n: topicsOf(broker), broker }),
  request: { method: 'PUT', address: path('brokers', broker, 'write-perm') }, fanout: true,
  done: (r) => (r.readOnly ? readOnlyText(broker)
    : t(['Writes to {broker} are allowed again: {n} topic', 'Writes to {broker} are allowed again: {n} topics'], { broker, n: r.topicCount })),
});

/**
 * The words for forgetting, which must not suggest that the living members of a set go too.
 * @param {string} broker
 */
function forgetWords(broker) {
  const set = useSets().find((g) => g.name === broker);
  const lostOnlySlaves = set?.hasMaster && set.gone.length > 0;
  if (lostOnlySlaves) {
    const values = { broker, n: set.gone.length };
    return {
      label: t(['Forget the slave…', 'Forget the slaves…'], values),
      title: t(['Forget the offline slave of {broker}?', 'Forget the offline slaves of {broker}?'], values),
    };
  }
  if (set?.members.length > 0) return { label: t('Forget the offline members…'), title: t('Forget the offline members of {broker}?', { broker }) };
  return { label: t('Forget {broker}…', { broker }), title: t('Forget {broker}?', { broker }) };
}

/** Take a broker that left off the lists. */
export const forget = (broker) => ({
  ...forgetWords(broker), action: t('Forget'),
  text: t('For decommissioned brokers. The offline members of {broker} are removed from the lists, and topics that only they served no longer count as unavailable.', { broker }),
  request: { method: 'DELETE', address: path('brokers', broker, 'gone') },
  done: () => t('Offline members of {broker} removed from the list', { broker }),
});

/** Take a topic out of the table, on every broker or on one. */
export const deleteTopic = (topic, broker) => ({
  leaves: !broker, // the topic's page has nothing to show afterwards
  title: broker ? t('Delete {topic} of {broker}?', { topic, broker }) : t('Delete the topic {topic}?', { topic }), action: t('Delete'), danger: true, typed: topic, wide: true,
  text: t('The topic is removed from the routes, so producers and consumers no longer find it. Brokers are not notified, and keep the topic and its messages.'),
  request: { method: 'DELETE', address: broker ? path('topics', topic, 'brokers', broker) : path('topics', topic) }, fanout: !broker,
  done: () => t('{topic} deleted', { topic }),
});

/** Take out a member that registered over REST. */
export const unregister = (member) => ({
  title: t('Unregister {name}?', { name: member.brokerName + '/' + member.brokerId }), action: t('Unregister'), danger: true, typed: member.brokerName,
  text: t('The member at {addr} is removed from all routes of this server immediately. If it still sends heartbeats, it registers again.', { addr: member.brokerAddr, n: member.topicCount ?? 0 }),
  request: { method: 'DELETE', address: path('brokers', member.brokerName, 'members', String(member.brokerId)) + '?' + new URLSearchParams({ brokerAddr: member.brokerAddr }) },
  done: () => t('{name} unregistered', { name: member.brokerName + '/' + member.brokerId }),
});

/** Remove a key. */
export const deleteKey = (ns, key, etag) => ({
  title: t('Remove the key {key}?', { key }), action: t('Delete'), danger: true, typed: key,
  text: t('The key is removed from the namespace {ns}, in memory and on disk.', { ns }),
  request: { method: 'DELETE', address: path('kv', ns, key), headers: etag ? { 'If-Match': etag } : {} }, fanout: true,
  done: () => t('Removed {key}', { key }),
});
