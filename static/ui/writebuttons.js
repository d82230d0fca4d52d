// The buttons that stop and allow writes to a broker.
import { restore, wipe } from '../lib/actions.js';
import { t } from '../lib/i18n.js';
import { html, useLayoutEffect, useRef } from '../vendor/preact.js';

/**
 * A wipe that only some name servers have can be completed or undone, so it has both buttons. Otherwise there is
 * one element for both, which keeps the focus whether the feed reports a change before or after its dialog closes.
 * If one of two buttons disappears while it has the focus, the other takes it.
 * @param {{name: string, isWiped: boolean, isPartial: boolean, ask: (action: object) => void}} props
 */
export function WriteButtons({ name, isWiped, isPartial, ask }) {
  const restoreButton = useRef(/** @type {HTMLElement | null} */ (null));
  const wipeButton = useRef(/** @type {HTMLElement | null} */ (null));
  const focused = [restoreButton.current, wipeButton.current].find((button) => button === document.activeElement);
  useLayoutEffect(() => {
    if (focused && !focused.isConnected) (restoreButton.current ?? wipeButton.current)?.focus();
  });
  const allow = html`<button type="button" class="btn primary" id="restore" key="first" ref=${restoreButton}
    onClick=${() => ask(restore(name))}>${t('Allow writes')}…</button>`;
  const stop = html`<button type="button" class="btn danger" id="wipe" key=${isPartial ? 'second' : 'first'}
    ref=${wipeButton} onClick=${() => ask(wipe(name))}>${t('Stop writes')}…</button>`;
  return html`${(isWiped || isPartial) && allow}${(!isWiped || isPartial) && stop}`;
}
