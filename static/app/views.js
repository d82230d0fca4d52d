// Maps routes to views, and loads and renders the current one.

import { t } from '../lib/i18n.js';
import { connected } from '../lib/live.js';
import { route } from '../lib/router.js';
import { historyEntry, restoreScroll } from '../lib/scroll.js';
import { preloaded, useModule } from '../ui/lazy.js';
import { Blank, Failed, Loading } from '../ui/states.js';
import { html, useEffect, useErrorBoundary } from '../vendor/preact.js';
import { Overview } from '../views/overview.js';

/**
 * @typedef {object} ViewEntry
 * @property {import('../ui/lazy.js').Loader} load
 * @property {'over'|'fill'} [layout] the class of the main element; fill gives the full height to one table
 * @property {string} [detail] the view for paths with a second segment
 * @property {boolean} [traffic] whether the view needs traffic figures
 */

/** @type {Record<string, ViewEntry>} */
export const views = {
  overview: { load: preloaded(Overview), layout: 'over' },
  clusters: { load: () => import('../views/clusters.js') },
  brokers: { load: () => import('../views/brokers.js'), layout: 'fill', detail: 'broker' },
  broker: { load: () => import('../views/broker.js') },
  topics: { load: () => import('../views/topics.js'), layout: 'fill', detail: 'topic' },
  topic: { load: () => import('../views/topic.js') },
  groups: { load: () => import('../views/groups.js'), layout: 'fill', detail: 'group', traffic: true },
  group: { load: () => import('../views/group.js'), traffic: true },
  events: { load: () => import('../views/events.js') },
  kv: { load: () => import('../views/kv.js') },
  config: { load: () => import('../views/config.js'), layout: 'fill' },
  connections: { load: () => import('../views/connections.js'), layout: 'fill' },
  peers: { load: () => import('../views/peers.js') },
  api: { load: () => import('../views/api.js') },
};

/** @param {string[]} path */
export function viewOf([page = 'overview', item]) {
  return item === undefined ? page : (views[page]?.detail ?? page);
}

/** @type {string|null} */
let lastShown = null;

/**
 * Moves the focus to the heading of a new page, so that screen readers announce it.
 * @param {string} address
 * @param {boolean} isLoaded
 */
function useHeadingFocus(address, isLoaded) {
  useEffect(() => {
    if (!isLoaded) return;
    if (lastShown !== null && lastShown !== address) {
      document.querySelector('main')?.querySelector('h1')?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    lastShown = address;
  }, [address, isLoaded]);
}

/** @param {{onRetry: () => void}} props */
function LoadFailed({ onRetry }) {
  if (!connected.value) return html`<${Failed} page error=${{ status: 0, code: 'unreachable' }} onRetry=${onRetry} />`;
  // The server is reachable, but no longer has the files of this version.
  return html`<${Blank} page icon="warn" title=${t('The server has been updated')}
    text=${t('This page belongs to an earlier version of the server. Reload it to continue.')}>
    <button type="button" class="btn primary" onClick=${() => location.reload()}>${t('Reload')}</button>
  <//>`;
}

/** @param {{name: string}} props */
export function View({ name }) {
  const [crash, reset] = useErrorBoundary((err) => console.error(err));
  const { path } = route.value;
  const { module, error, retry } = useModule(views[name].load);
  const address = path.join('/');
  useEffect(() => {
    if (crash) reset();
  }, [address]);
  useHeadingFocus(address, Boolean(module));
  useEffect(() => (module ? restoreScroll() : undefined), [historyEntry.value, address, module]);
  if (crash) {
    const problem = { status: -1, message: String(crash), title: t('This page ran into an error'), code: 'view' };
    return html`<${Failed} page error=${problem} onRetry=${reset} />`;
  }
  if (error) return html`<${LoadFailed} onRetry=${retry} />`;
  if (!module) return html`<${Loading} />`;
  return html`<${module.default} path=${path} />`;
}
