// Warns that somebody else changed the key being edited, and lets the user choose between the two values.

import { visible } from '../../lib/format.js';
import { t } from '../../lib/i18n.js';
import { Code, Icon } from '../../ui/atoms.js';
import { html } from '../../vendor/preact.js';

/** @typedef {import('./value.js').Version} Version */
/** @typedef {ReturnType<typeof import('./value.js').useDraft>} Draft */

/** @param {{draft: Draft, stored?: Version, onTheirs: (theirs: Version) => void}} props */
export function Conflict({ draft, stored, onTheirs }) {
  const theirs = draft.conflict;
  if (theirs) {
    return html`<${Comparison} mine=${draft.text} theirs=${theirs}
      onMine=${() => draft.saveOver(theirs)} onTheirs=${() => onTheirs(theirs)} />`;
  }
  const bothChanged = stored && draft.outdated && draft.dirty;
  if (!bothChanged) return null;
  return html`<p class="problem warn" role="status">
    <${Icon} name="warn" />
    <span>${t('This key was changed while you were editing it.')}</span>
    <button type="button" class="btn tiny" onClick=${() => draft.setConflict(stored)}>${t('Compare')}</button>
  </p>`;
}

/** @param {{mine: string, theirs: Version, onMine: () => void, onTheirs: () => void}} props */
function Comparison({ mine, theirs, onMine, onTheirs }) {
  const title = t('Another user has changed this key, or it differs between name servers. Your value was not saved.');
  const theirValue =
    theirs.value === null
      ? html`<p>${t('The key has been removed.')}</p>`
      : html`<${Code} text=${visible(theirs.value)} label=${t('On the server')} />`;
  const overwrite = html`<button type="button" class="btn danger" id="keep-mine" onClick=${onMine}>
    ${t('Overwrite with mine')}
  </button>`;
  return html`<section class="problem warn" role="alertdialog" aria-label=${title}>
    <${Icon} name="warn" />
    <div class="stack">
      <b>${title}</b>
      <div class="cols">
        <div class="stack tight">
          <h3>${t('On the server')} <span class="faint mono small">${theirs.revision}</span></h3>
          ${theirValue}
        </div>
        <div class="stack tight"><h3>${t('Your value')}</h3><${Code} text=${visible(mine)} label=${t('Your value')} /></div>
      </div>
      <div class="row">
        ${theirs.value !== null && overwrite}
        <button type="button" class="btn" id="keep-theirs" onClick=${onTheirs}>${t('Use the server’s value')}</button>
      </div>
    </div>
  </section>`;
}
