// The filters above the topic list.

import { sortNaturally } from '../../lib/format.js';
import { number, t } from '../../lib/i18n.js';
import { types } from '../../lib/model.js';
import { setQuery } from '../../lib/router.js';
import { useSets } from '../../lib/sets.js';
import { word } from '../../lib/words.js';
import { Filter, Select } from '../../ui/filters.js';
import { html } from '../../vendor/preact.js';

/**
 * @typedef {object} Props
 * @property {import('./data.js').Filters} filters
 * @property {ReturnType<typeof import('./data.js').useSelection>} selection
 * @property {number} unwritable the number of topics that cannot be written to
 */

/** @param {{label: string, count: number, pressed: boolean, onClick: () => void}} props */
function Chip({ label, count, pressed, onClick }) {
  return html`<button type="button" class="chip" aria-pressed=${pressed} onClick=${onClick}>
    ${label}<span class="n">${number(count)}</span>
  </button>`;
}

/** @param {Props} props */
function TypeChips({ filters: { writable }, selection: { byType, shownTypes }, unwritable }) {
  /** @param {string} type */
  const toggle = (type) => {
    const next = new Set(shownTypes);
    if (next.has(type) && next.size > 1) next.delete(type);
    else next.add(type);
    const isDefault = next.size === 1 && next.has('normal') && !writable;
    setQuery({ type: isDefault ? '' : types.filter((name) => next.has(name)).join(',') });
  };
  const offered = types.filter((type) => byType[type].length > 0 || type === 'normal');
  const chips = offered.map(
    (type) => html`<${Chip} key=${type} label=${type === 'normal' ? t('your topics') : word(type)}
      count=${byType[type].length} pressed=${shownTypes.has(type)} onClick=${() => toggle(type)} />`,
  );
  const unwritableChip = html`<${Chip} label=${t('not writable')} count=${unwritable} pressed=${Boolean(writable)}
    onClick=${() => setQuery({ writable: writable ? '' : 'false', type: '' })} />`;
  return html`<div class="chips" role="group" aria-label=${t('Types of topics')}>
    ${chips}${(writable || unwritable > 0) && unwritableChip}
  </div>`;
}

/** @param {string} q */
const setPattern = (q) => setQuery({ q });

/** @param {Props} props */
export function FilterBar({ filters, selection, unwritable }) {
  const error = selection.patternError;
  const sets = useSets();
  const clusters = sortNaturally(new Set(sets.map((set) => set.cluster)));
  const brokers = sets.map((set) => set.name);
  return html`<div class="tools">
    <${Filter} value=${filters.q} label=${t('Filter by name, or re:pattern')} onInput=${setPattern}
      error=${error && t('Not a regular expression: {error}', { error })} />
    <${TypeChips} filters=${filters} selection=${selection} unwritable=${unwritable} />
    <${Select} name="cluster" value=${filters.cluster} label=${t('Cluster')} options=${clusters} />
    <${Select} name="broker" value=${filters.broker} label=${t('Broker')} options=${brokers} />
  </div>`;
}
