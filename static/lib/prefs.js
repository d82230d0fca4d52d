// Preferences of the user: theme, language, keyboard shortcuts, table columns. They are stored
// in the browser and never sent to the server.
import { signal } from '../vendor/preact.js';

const prefix = 'fingerpost.';

function read(key) {
  try {
    return localStorage.getItem(prefix + key);
  } catch {
    return null; // storage is forbidden: choices last as long as the page
  }
}

function write(key, value) {
  try {
    if (value === null) localStorage.removeItem(prefix + key);
    else localStorage.setItem(prefix + key, value);
  } catch { /* as above */ }
}

export const theme = signal(/** @type {'light'|'dark'|'system'} */ (read('theme') ?? 'system'));

/** Shows a theme and remembers it; "system" follows the operating system. */
export function setTheme(value) {
  theme.value = value;
  write('theme', value === 'system' ? null : value);
  if (value === 'system') delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = value;
}

/** Single-key shortcuts; WCAG 2.1.4 asks that they can be switched off. */
export const shortcuts = signal(read('shortcuts') !== 'off');

export function setShortcuts(on) {
  shortcuts.value = on;
  write('shortcuts', on ? null : 'off');
}

export const storedLanguage = () => read('language');
export const storeLanguage = (lang) => write('language', lang);

/** Columns that a person hid in a table; until then those of `first`. */
export function hiddenColumns(table, first = []) {
  return new Set(read('hide.' + table)?.split(',').filter(Boolean) ?? first);
}

export function storeHiddenColumns(table, set) {
  write('hide.' + table, [...set].join(','));
}
