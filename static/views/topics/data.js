// Reads the data of the topic list and applies its filters.

import { matcher } from '../../lib/find.js';
import { store, traffic } from '../../lib/live.js';
import { Topic, types } from '../../lib/model.js';
import { present } from '../../lib/overview.js';
import { useSets } from '../../lib/sets.js';
import { useFigures } from '../../ui/figures.js';
import { useGet } from '../../ui/states.js';
import { useMemo } from '../../vendor/preact.js';

/** @typedef {Record<'q'|'type'|'cluster'|'broker'|'writable', string>} Filters */
/** @typedef {import('../../lib/figures.js').Figures} Figures */
/** @typedef {Figures & {topic: string, inPerSecond?: number, groups: string[], largestLag: number}} TopicTraffic */

const LIMIT = '10000';

/** Returns the traffic by topic name, or null if this server does not poll brokers. */
export function useTopicTraffic() {
  const enabled = traffic.value;
  /** @type {TopicTraffic[]|undefined} */
  const items = useFigures(enabled ? `traffic/topics?limit=${LIMIT}` : null).data?.items;
  return useMemo(() => (enabled ? new Map(items?.map((item) => [item.topic, item])) : null), [items, enabled]);
}

/**
 * Reads the topics that cannot be written to. Unlike the store, the server also knows those without a broker.
 * @param {Filters} filters
 */
export function useUnwritable(filters) {
  const reach = present.value?.reach;
  const count = reach ? reach.topics - reach.writable - (reach.readOnly ?? 0) : 0;
  return { count, ...useTopicNames({ writable: 'false' }, filters, Boolean(filters.writable) || count > 0) };
}

/**
 * Reads the names of the topics that offline broker sets had.
 * @param {Filters} filters
 */
export function useTopicsOfOfflineSets(filters) {
  const hasOfflineSet = useSets().some((set) => set.members.length === 0);
  return useTopicNames({ offline: 'true' }, filters, hasOfflineSet && !store.topicsHidden).names;
}

/**
 * @param {Record<string, string>} selection query parameters
 * @param {Filters} filters
 * @param {boolean} isNeeded
 */
function useTopicNames(selection, { broker, cluster }, isNeeded) {
  const query = new URLSearchParams({
    ...selection,
    limit: LIMIT,
    ...(broker && { broker }),
    ...(cluster && { cluster }),
  });
  const incidents = present.value?.incidents.map((x) => [x.topics, x.brokerNames]).join();
  const request = useGet(isNeeded ? `topics?${query}` : null, [incidents]);
  /** @type {{topic: string}[]|undefined} */
  const items = request.data?.items;
  const names = useMemo(() => new Set(items?.map((item) => item.topic)), [items]);
  return { names, request };
}

/**
 * @param {Topic} topic
 * @param {Filters} filters
 */
function isServedBy({ queues }, { broker, cluster }) {
  if (broker && !queues.some((q) => q.brokerName === broker)) return false;
  return !cluster || queues.some((q) => store.clusterOf.get(q.brokerName) === cluster);
}

/**
 * RocketMQ's own topics are shown on request, or if a search finds no others.
 * @param {Filters} filters
 * @param {Record<string, Topic[]>} byType
 */
function typesToShow({ q, type, cluster, broker, writable }, byType) {
  if (type) return type.split(',');
  if (writable) return types.filter((name) => name !== 'system');
  const isSearch = q || cluster || broker;
  return isSearch && byType.normal.length === 0 ? types.filter((name) => byType[name].length > 0) : ['normal'];
}

/**
 * Selects the topics that match the filters.
 * @param {Filters} filters
 * @param {Set<string>} unwritable already filtered by broker and cluster
 * @param {Set<string>} ofOfflineSets likewise
 */
export function useSelection(filters, unwritable, ofOfflineSets) {
  const { q, type, cluster, broker, writable } = filters;
  const all = useMemo(() => {
    const broken = [...unwritable].map((name) => store.topics.get(name) ?? new Topic(name, []));
    return writable ? broken : [...store.topics.values(), ...broken.filter(({ name }) => !store.topics.has(name))];
  }, [store.topicsMoved.value, writable, unwritable]);
  const pattern = useMemo(() => matcher(q), [q]);
  const byType = useMemo(() => {
    /** @type {Record<string, Topic[]>} */
    const found = Object.fromEntries(types.map((name) => [name, []]));
    for (const topic of all) {
      const wasServed = unwritable.has(topic.name) || ofOfflineSets.has(topic.name);
      const matches = pattern.test(topic.name) && (isServedBy(topic, filters) || wasServed);
      if (matches) found[store.typeOf(topic.name)].push(topic);
    }
    return found;
  }, [all, store.namesMoved.value, pattern, cluster, broker, ofOfflineSets]);
  const shownTypes = useMemo(() => new Set(typesToShow(filters, byType)), [byType, type, writable]);
  const rows = useMemo(() => {
    const lists = types.filter((name) => shownTypes.has(name)).map((name) => byType[name]);
    return lists.length === 1 ? lists[0] : lists.flat();
  }, [byType, shownTypes]);
  return { rows, total: all.length, byType, shownTypes, patternError: pattern.error };
}
