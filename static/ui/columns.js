// Which columns a list shows. Names get the room first, until the user chooses in the menu.

import { t } from '../lib/i18n.js';
import { hiddenColumns, storeHiddenColumns } from '../lib/prefs.js';
import { html, signal, useState } from '../vendor/preact.js';
import { Menu } from './menu.js';
import { desk } from './table.js';

/** @typedef {import('./table.js').Column} Column */

// Lengths are in rem. Around a table are the navigation, the margins and a scrollbar.
const AROUND_TABLE = 18;
const CELL_PADDING = 2;
const LETTER = 0.55;
const UNSIZED_COLUMN = 12;
const MAX_LETTERS = 60; // longer names wrap or are cut

const windowWidth = signal(innerWidth);
addEventListener('resize', () => {
  windowWidth.value = innerWidth;
});

/**
 * The width in rem of a column that shows these texts whole.
 * @param {string[]} texts
 */
export function widthFor(texts) {
  const letters = texts.reduce((most, text) => Math.max(most, text.length), 0);
  return Math.min(letters, MAX_LETTERS) * LETTER + CELL_PADDING;
}

/**
 * @typedef {object} Defaults
 * @property {number} nameWidth what the first column needs
 * @property {string[]} spare the columns that give way to it, the least useful first
 * @property {string[]} [off] the columns that are hidden whatever the room
 */

/**
 * @param {Column[]} columns
 * @param {Defaults} defaults
 */
function hiddenByDefault([, ...columns], { nameWidth, spare, off = [] }) {
  const hidden = [...off];
  // Smaller screens have no navigation beside the table, and columns drop out by their `room`.
  if (!desk.value) return hidden;
  const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
  const room = windowWidth.value / rem - AROUND_TABLE - nameWidth;
  const used = () =>
    columns
      .filter(({ id }) => !hidden.includes(id))
      .reduce((sum, { width }) => sum + (width ? parseFloat(width) : UNSIZED_COLUMN), 0);
  for (const id of spare) {
    if (used() > room) hidden.push(id);
  }
  return hidden;
}

/**
 * Returns the columns to show, and the menu that chooses them.
 * @param {string} list under this name the choice is stored
 * @param {Column[]} columns the first has the names and cannot be hidden
 * @param {Defaults} defaults
 */
export function useColumns(list, columns, defaults) {
  const hidden = hiddenColumns(list, hiddenByDefault(columns, defaults));
  const [, redraw] = useState(hidden);
  /** @param {string} id */
  const toggle = (id) => {
    const next = new Set(hidden);
    if (!next.delete(id)) next.add(id);
    storeHiddenColumns(list, next);
    redraw(next);
  };
  const choices = columns.slice(1).map(
    ({ id, label }) => html`<label key=${id} class="check">
      <input type="checkbox" checked=${!hidden.has(id)} onChange=${() => toggle(id)} /><span>${label}</span>
    </label>`,
  );
  return {
    shown: columns.filter(({ id }) => !hidden.has(id)),
    menu: html`<${Menu} label=${t('Columns')} icon="columns">${choices}<//>`,
  };
}
