// Confirms an action on the topic page. A deletion shows the result of a dry run first.

import { comma, gap, t } from '../../lib/i18n.js';
import { go } from '../../lib/router.js';
import { Code, Icon, Name } from '../../ui/atoms.js';
import { Lazy } from '../../ui/lazy.js';
import { html } from '../../vendor/preact.js';

/**
 * An action of lib/actions.js. Only deletions have `leaves`, which is true if the whole topic is deleted.
 * @typedef {{title: string, leaves?: boolean}} Action
 */

const loadConfirm = () => import('../../ui/confirm.js');

const MAX_INLINE_NAMES = 3;

/** @param {string[]} names */
function brokerList(names) {
  const shown = names
    .slice(0, MAX_INLINE_NAMES)
    .map((name, i) => html`${i > 0 && comma()}<b><${Name} of=${name} /></b>`);
  const n = names.length - shown.length;
  return html`${shown}${n > 0 && ` ${t('and {n} more', { n })}`}`;
}

/** @param {{brokers?: string[], commands?: string[]}} props */
function MayReturn({ brokers, commands }) {
  if (!brokers?.length) {
    return html`<p class="muted">${t('No broker’s latest registration lists it, so it will not be registered again.')}</p>`;
  }
  return html`<p class="problem warn">
      <${Icon} name="warn" />
      <span>
        ${t('Likely to register it again:')}${gap()}${brokerList(brokers)}<br />
        ${t('Their latest registration still lists it, so the next changed registration restores it.')}
        ${commands && gap() + t('To prevent that, first delete it on the brokers. This also deletes all its messages:')}
      </span>
    </p>
    ${commands?.map((command) => html`<${Code} key=${command} text=${command} label=${command} />`)}`;
}

/** @param {{removedFrom?: string[], mayReturnFrom?: string[], deleteWith?: string[]}} dryRun */
function previewDeletion(dryRun) {
  const brokers = dryRun.removedFrom ?? [];
  const n = brokers.length;
  const summary = t(['It would be removed from {n} broker set:', 'It would be removed from {n} broker sets:'], { n });
  const scrollingList = html`<ul class="name-list" tabindex="0" aria-label=${t('Broker sets')}>
    ${brokers.map((name) => html`<li key=${name}><${Name} of=${name} /></li>`)}
  </ul>`;
  return html`<div class="stack tight">
    <p>${summary}${n <= MAX_INLINE_NAMES && [gap(), brokerList(brokers)]}</p>
    ${n > MAX_INLINE_NAMES && scrollingList}
    <${MayReturn} brokers=${dryRun.mayReturnFrom} commands=${dryRun.deleteWith} />
  </div>`;
}

/** @param {{action: Action, onClose: () => void}} props */
export function ConfirmAction({ action, onClose }) {
  const isDeletion = action.leaves !== undefined;
  return html`<${Lazy} load=${loadConfirm} ...${action} preview=${isDeletion && previewDeletion}
    onClose=${onClose} onDone=${() => action.leaves && go(['topics'])} />`;
}
