// Single-key shortcuts, and the switches that they share with buttons. Shortcuts are ignored in
// fields and dialogs, with a modifier, and when they are switched off.
import { holdClock, serverNow } from '../lib/clock.js';
import { language, languages, setLanguage } from '../lib/i18n.js';
import { setTheme, shortcuts, storeLanguage, theme } from '../lib/prefs.js';
import { go, setQuery } from '../lib/router.js';
import { places, store, table } from '../lib/live.js';

export function togglePause() {
  const pause = store.paused.peek() === null;
  holdClock(pause);
  if (pause) store.pause(serverNow());
  else store.resume();
}

export function nextLanguage() {
  const all = Object.keys(languages);
  const lang = all[(all.indexOf(language.peek()) + 1) % all.length];
  storeLanguage(lang);
  setLanguage(lang);
  setQuery({ lang });
}

const themeAfter = { system: 'light', light: 'dark', dark: 'system' };

export const nextTheme = () => setTheme(themeAfter[theme.peek()]);

let pending = 0;

function key(e) {
  if (!shortcuts.peek() || e.ctrlKey || e.metaKey || e.altKey || e.defaultPrevented) return;
  const at = e.target;
  if (at.closest?.('input:not([type=checkbox]), textarea, select, dialog, [contenteditable]')) return;
  if (Date.now() - pending < 1500) {
    pending = 0;
    const page = places.peek().find((p) => p.key === e.key);
    if (page) {
      e.preventDefault();
      go(page.id === 'overview' ? [] : [page.id]);
      return;
    }
  }
  const act = {
    '/': () => document.getElementById('search')?.focus(),
    '?': () => dispatchEvent(new Event('fingerpost:help')),
    g: () => { pending = Date.now(); },
    p: togglePause, t: nextTheme, l: nextLanguage,
    j: () => table.current?.move(1), k: () => table.current?.move(-1),
    y: () => table.current?.copy(),
  }[e.key];
  if (!act) return;
  e.preventDefault();
  act();
}

export function startKeys() {
  addEventListener('keydown', key);
}
