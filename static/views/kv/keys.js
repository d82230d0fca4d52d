// The keys of one namespace, with a filter.

import { matcher } from '../../lib/find.js';
import { t } from '../../lib/i18n.js';
import { route, setQuery } from '../../lib/router.js';
import { Go, Name } from '../../ui/atoms.js';
import { Filter } from '../../ui/filters.js';
import { Blank, Got } from '../../ui/states.js';
import { html } from '../../vendor/preact.js';
import { useNamespace } from './dots.js';
import { sizeText } from './value.js';

const MAX_ROWS = 500;
const MAX_PREVIEW = 80;

/** @param {string} q */
const setPattern = (q) => setQuery({ q });

/** @param {{ns: string, name: string, value: string}} props */
function KeyRow({ ns, name, value }) {
  const preview = value.length > MAX_PREVIEW ? `${value.slice(0, MAX_PREVIEW)}…` : value;
  return html`<tr>
    <td><${Go} to=${['kv', ns, name]}><${Name} of=${name} /><//></td>
    <td class="mono"><${Name} of=${preview} /></td>
    <td class="num">${sizeText(value)}</td>
  </tr>`;
}

/** @param {{ns: string, entries: [string, string][]}} props */
function KeyTable({ ns, entries }) {
  const rows = entries
    .slice(0, MAX_ROWS)
    .map(([name, value]) => html`<${KeyRow} key=${name} ns=${ns} name=${name} value=${value} />`);
  const omitted = entries.length - rows.length;
  return html`<div class="card scroll" tabindex="0" role="region" aria-label=${ns}>
    <table class="t">
      <thead><tr>
        <th scope="col">${t('Key')}</th>
        <th scope="col">${t('Value')}</th>
        <th scope="col" class="num">${t('Size')}</th>
      </tr></thead>
      <tbody>${rows}</tbody>
    </table>
    ${omitted > 0 && html`<p class="body muted">${t('{n} more; narrow the filter', { n: omitted })}</p>`}
  </div>`;
}

/** @param {{ns: string}} props */
export function KeyList({ ns }) {
  const { q = '' } = route.value.query;
  const response = useNamespace(ns);
  /** @param {{table: Record<string, string>}} body */
  const show = (body) => {
    const all = Object.entries(body.table);
    const pattern = matcher(q);
    const found = all
      .filter(([name, value]) => pattern.test(name) || pattern.test(value))
      .sort(([a], [b]) => (a < b ? -1 : 1));
    const empty = html`<div class="card"><${Blank} icon="kv" title=${t('No keys in this namespace')} /></div>`;
    return html`<div class="tools">
        <${Filter} value=${q} label=${t('Key or value')} onInput=${setPattern} />
        <span class="muted small">${t('showing {shown} of {n}', { shown: found.length, n: all.length })}</span>
      </div>
      ${all.length === 0 ? empty : html`<${KeyTable} ns=${ns} entries=${found} />`}`;
  };
  return html`<${Got} from=${response}>${show}<//>`;
}
