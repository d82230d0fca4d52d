// Links to the topics or consumer groups that an incident affects.
import { t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Go, Name } from './atoms.js';

const MAX_NAMES = 5;

/** @param {{page: 'topics'|'groups', names?: string[], total?: number}} props */
export function Affected({ page, names = [], total = names.length }) {
  if (names.length === 0) return null;
  const shown = names.slice(0, MAX_NAMES);
  return html`<ul class="affected" aria-label=${page === 'topics' ? t('Topics') : t('Consumer groups')}>
    ${shown.map((name) => html`<li key=${name}><${Go} to=${[page, name]}><${Name} of=${name} /><//></li>`)}
    ${total > shown.length && html`<li>${t('and {n} more', { n: total - shown.length })}</li>`}
  </ul>`;
}
