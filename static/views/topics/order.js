// Reads the order configurations, which decide how many queues producers use.
import { addressable, path as apiPath } from '../../lib/api.js';
import { store } from '../../lib/live.js';
import { parseOrder } from '../../lib/order.js';
import { useGet } from '../../ui/states.js';
import { useMemo } from '../../vendor/preact.js';

/** @typedef {Map<string, ReturnType<typeof parseOrder>>} Orders */

const NAMESPACE = 'ORDER_TOPIC_CONFIG';

/** @returns {Orders} by topic; empty unless routes carry them (orderMessageEnable) */
export function useOrders() {
  const deps = [store.kvMoved.value, store.configMoved.value];
  /** @type {{namespace: string}[]|undefined} */
  const namespaces = useGet(store.topics.size > 0 ? 'kv' : null, deps).data?.items;
  const exists = namespaces?.some(({ namespace }) => namespace === NAMESPACE);
  /** @type {Record<string, string>|undefined} */
  const table = useGet(exists ? apiPath('kv', NAMESPACE) : null, deps).data?.table;
  const entries = useMemo(() => Object.entries(table ?? {}).filter(([, value]) => value), [table]);
  // The setting applies to all topics, so one route is enough to learn it.
  const sample = entries.find(([name]) => store.topics.has(name) && addressable(name))?.[0];
  const explanation = useGet(sample ? apiPath('topics', sample, 'route', 'explain') : null, deps).data;
  const carried = explanation?.orderConf.carried;
  return useMemo(
    () => new Map(carried ? entries.map(([name, value]) => [name, parseOrder(value)]) : []),
    [entries, carried],
  );
}
