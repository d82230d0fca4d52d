// The key-value table: the namespaces, beside the keys of one or the editor of a key.

import { isDotSegment } from '../lib/api.js';
import { t } from '../lib/i18n.js';
import { isAdmin, readOnly, store } from '../lib/live.js';
import { href, route } from '../lib/router.js';
import { Go, Head, Icon, Name } from '../ui/atoms.js';
import { Blank, Got, useGet } from '../ui/states.js';
import { html } from '../vendor/preact.js';
import { ReadOnlyKey } from './kv/dots.js';
import { Editor, StoredKey } from './kv/editor.js';
import { KeyList } from './kv/keys.js';

/** @typedef {{namespace: string, keys: number}} Namespace */

/** @param {{path: string[]}} props */
export default function KV({ path: [, ns, name] }) {
  const { add } = route.value.query;
  const namespaces = useGet('kv', [store.kvMoved.value]);
  const intro = readOnly.value
    ? t('Key-value configuration for brokers and clients. It is read-only in this console.')
    : t('Key-value configuration for brokers and clients. A change succeeds once it is on disk.');
  const newKey = html`<a class="btn primary" id="kv-new" href=${href(ns ? ['kv', ns] : ['kv'], { add: 'key' })}>
    <${Icon} name="plus" size="16" />${t('New key')}
  </a>`;
  /** @param {{items: Namespace[]}} response */
  const show = ({ items }) => {
    if (items.length === 0 && !add) return html`<${NoKeys} />`;
    return html`<div class="split">
      <${Namespaces} items=${items} current=${ns} />
      <div class="stack"><${Content} ns=${ns} name=${name} /></div>
    </div>`;
  };
  return html`<${Head} title=${t('Key-value')} text=${intro}>${isAdmin.value && newKey}<//>
    <${Got} from=${namespaces}>${show}<//>`;
}

function NoKeys() {
  return html`<div class="card">
    <${Blank} icon="kv" title=${t('No keys yet')}
      text=${t('For example, the order configuration of topics is kept here.')} />
  </div>`;
}

/** @param {{items: Namespace[], current?: string}} props */
function Namespaces({ items, current }) {
  const links = items.map(
    ({ namespace, keys }) => html`<${Go} key=${namespace} to=${['kv', namespace]}
      aria-current=${namespace === current ? 'page' : undefined}>
      <${Name} of=${namespace} /><span class="faint small nowrap">${t(['{n} key', '{n} keys'], { n: keys })}</span>
    <//>`,
  );
  return html`<nav class="card side" aria-label=${t('Namespaces')}>${links}</nav>`;
}

/** @param {{ns?: string, name?: string}} props */
function Content({ ns, name }) {
  const { query } = route.value;
  if (query.add && isAdmin.value) return html`<${Editor} key="new" ns=${ns ?? ''} name=${query.name ?? ''} />`;
  if (ns === undefined) return html`<div class="card"><${Blank} icon="kv" title=${t('Choose a namespace')} /></div>`;
  if (name === undefined) return html`<${KeyList} ns=${ns} />`;
  if ([ns, name].some(isDotSegment)) return html`<${ReadOnlyKey} ns=${ns} name=${name} />`;
  return html`<${StoredKey} key=${JSON.stringify([ns, name])} ns=${ns} name=${name} />`;
}
