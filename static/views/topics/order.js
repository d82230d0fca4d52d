// Finds the topics whose producers follow an order configuration.
import { addressable, path as apiPath } from '../../lib/api.js';
import { store } from '../../lib/live.js';
import { useGet } from '../../ui/states.js';
import { useMemo } from '../../vendor/preact.js';

const NAMESPACE = 'ORDER_TOPIC_CONFIG';

/** @returns {Set<string>} empty unless routes carry order configurations (orderMessageEnable) */
export function useOrderedTopics() {
  const deps = [store.kvMoved.value, store.configMoved.value];
  /** @type {{namespace: string}[]|undefined} */
  const namespaces = useGet(store.topics.size > 0 ? 'kv' : null, deps).data?.items;
  const exists = namespaces?.some(({ namespace }) => namespace === NAMESPACE);
  /** @type {Record<string, string>|undefined} */
  const table = useGet(exists ? apiPath('kv', NAMESPACE) : null, deps).data?.table;
  const names = useMemo(() => Object.keys(table ?? {}).filter((name) => table?.[name]), [table]);
  // The setting applies to all topics, so one route is enough to learn it.
  const sample = names.find((name) => store.topics.has(name) && addressable(name));
  const explanation = useGet(sample ? apiPath('topics', sample, 'route', 'explain') : null, deps).data;
  const carried = explanation?.orderConf.carried;
  return useMemo(() => new Set(carried ? names : []), [names, carried]);
}
