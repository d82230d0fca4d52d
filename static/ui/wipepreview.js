// The dry run of a wipe: the topics that producers could no longer send to.

import { t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Icon, Name } from './atoms.js';

/** @param {{unwritableTopics?: string[]}} dryRun */
export function previewWipe({ unwritableTopics: topics = [] }) {
  if (topics.length === 0) {
    return html`<p class="muted">${t('No application topic loses its last writable master.')}</p>`;
  }
  const summary = t(
    [
      '{n} topic loses its last writable master, so sends to it will fail:',
      '{n} topics lose their last writable master, so sends to them will fail:',
    ],
    { n: topics.length },
  );
  return html`<div class="problem bad">
    <${Icon} name="warn" />
    <div class="stack tight">
      <b>${summary}</b>
      <ul class="name-list mono" tabindex="0" aria-label=${t('Topics')}>
        ${topics.map((topic) => html`<li key=${topic}><${Name} of=${topic} /></li>`)}
      </ul>
    </div>
  </div>`;
}
