// What the form of an operation begins with. A read gets names that exist. A write gets nothing, because any
// example, such as broker-a, may be in use.

import { path as apiPath } from '../../lib/api.js';
import { store, traffic } from '../../lib/live.js';
import { DEMO_TOPIC } from '../../ui/guide.js';
import { useGet } from '../../ui/states.js';
import { useMemo } from '../../vendor/preact.js';

/** @typedef {import('./request.js').Operation} Operation */

const SEVERAL_ROUTES = 'get /api/v1/routes';
const ROUTE_QUERY = 'post /api/v1/routes/query';
const WEBSOCKET = 'get /ws';

/** @param {Operation} operation */
export const onlyReads = ({ id, method }) => method === 'GET' || id === ROUTE_QUERY;

/** The values of path parameters that the feed has. */
function registeredNames() {
  const topics = [...store.topics.keys()];
  const [member] = store.members.values();
  return {
    topic: topics.find((name) => store.typeOf(name) === 'normal') ?? topics[0],
    brokerName: member?.brokerName,
    brokerId: member?.brokerId,
    cluster: member?.clusterName,
    revision: store.revisionText.peek(),
  };
}

/** @type {(list: string, isNeeded: boolean) => Record<string, string>} */
const useFirstItem = (list, isNeeded) => useGet(isNeeded ? list : null).data?.items[0] ?? {};

/**
 * @param {Operation} operation
 * @returns {{values: Record<string, string>, body: string}}
 */
export function usePrefill(operation) {
  /** @type {string[]} */
  const needed = onlyReads(operation) ? operation.parameters.filter((p) => p.in === 'path').map((p) => p.name) : [];
  if (operation.id === SEVERAL_ROUTES) needed.push('topic'); // it needs one of its optional selectors
  const registered = useMemo(registeredNames, [store.ready.value]);
  const { peer } = useFirstItem('peers', needed.includes('peer'));
  const { group } = useFirstItem('groups?limit=1', needed.includes('group') && traffic.value);
  const { namespace } = useFirstItem('kv', needed.includes('namespace'));
  const keys = useGet(namespace && needed.includes('key') ? apiPath('kv', namespace) : null);
  const [key] = Object.keys(keys.data?.table ?? {});
  const topic = registered.topic ?? DEMO_TOPIC;
  if (operation.id === WEBSOCKET) return { values: { topic, bookmarks: 'false' }, body: '' };
  /** @type {Record<string, unknown>} */
  const names = { ...registered, topic, peer, group, namespace, key };
  const hasBody = operation.id === ROUTE_QUERY;
  return {
    values: Object.fromEntries(needed.map((name) => [name, String(names[name] ?? '')])),
    body: hasBody ? JSON.stringify({ topics: [topic] }, null, 2) : '',
  };
}
