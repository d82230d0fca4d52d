// Restores the scroll positions on Back and Forward. The browser cannot, because views are drawn after it has tried,
// and tables scroll inside the page.

import { signal } from '../vendor/preact.js';

const MAX_ENTRIES = 100;
const USER_INPUT = ['wheel', 'pointerdown', 'keydown'];

/**
 * The positions at which entries of the browser's history were left, in the order of `scrollers`.
 * @type {Map<number, number[]>}
 */
const positions = new Map();

/** Identifies the entry of the browser's history that is shown. */
export const historyEntry = signal(0);

const scrollers = () => [document.documentElement, ...document.querySelectorAll('main .dt')];

function identifyEntry() {
  if (!history.state?.entry) history.replaceState({ entry: Math.random() }, '');
  historyEntry.value = history.state.entry;
}

/** Call once, before the router starts: positions must be read while the previous view is still drawn. */
export function startScrollMemory() {
  history.scrollRestoration = 'manual';
  addEventListener('hashchange', () => {
    const left = historyEntry.peek();
    positions.delete(left);
    positions.set(
      left,
      scrollers().map(({ scrollTop }) => scrollTop),
    );
    if (positions.size > MAX_ENTRIES) positions.delete([...positions.keys()][0]);
    identifyEntry();
  });
  identifyEntry();
}

/**
 * Scrolls to where the shown entry was left. Lists may still be loading, so it tries again whenever the page changes,
 * until it succeeds or the user acts.
 * @returns {(() => void)|undefined} stops trying
 */
export function restoreScroll() {
  const wanted = positions.get(historyEntry.peek());
  if (!wanted) return undefined;
  const stop = () => {
    changes.disconnect();
    for (const type of USER_INPUT) removeEventListener(type, stop, true);
  };
  const attempt = () => {
    const elements = scrollers();
    for (const [i, top] of wanted.entries()) elements[i]?.scrollTo({ top });
    if (wanted.every((top, i) => Math.abs((elements[i]?.scrollTop ?? 0) - top) < 1)) stop();
  };
  const changes = new MutationObserver(attempt);
  changes.observe(document.body, { childList: true, subtree: true });
  for (const type of USER_INPUT) addEventListener(type, stop, { capture: true, passive: true });
  attempt();
  return stop;
}
