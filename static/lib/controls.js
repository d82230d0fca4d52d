// The switches that have both a button and a keyboard shortcut: pause, language and theme.

import { holdClock, serverNow } from './clock.js';
import { language, languages, setLanguage } from './i18n.js';
import { store } from './live.js';
import { setTheme, storeLanguage, theme } from './prefs.js';
import { setQuery } from './router.js';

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
