// Which columns a list shows. Names get the room first, until the user chooses in the menu.

import { t } from '../lib/i18n.js';
import { hiddenColumns, storeHiddenColumns } from '../lib/prefs.js';
import { html, signal, useState } from '../vendor/preact.js';
import { Menu } from './menu.js';
import { desk, screenRoom, tablet } from './table.js';

/** @typedef {import('./table.js').Column} Column */

// Lengths are in rem. Around a table are the navigation, the margins and a scrollbar.
const AROUND_TABLE = 18;
const CELL_PADDING = 2;
const LETTER = 0.55;
const UNSIZED_COLUMN = 12;
const MAX_LETTERS = 60; // longer names wrap or are cut
const MEASURED_NAMES = 100;

const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));
const pixelsPerRem = () => parseFloat(getComputedStyle(document.documentElement).fontSize);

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
 * The same for names in the page's font, where counting letters would waste room. The longest are measured.
 * @param {string[]} names
 * @param {number} [weight] of the font
 */
export function nameWidthFor(names, weight = 500) {
  const { fontSize, fontFamily } = getComputedStyle(document.body);
  ruler.font = `${weight} ${fontSize} ${fontFamily}`;
  const longest = [...new Set(names)].sort((a, b) => b.length - a.length).slice(0, MEASURED_NAMES);
  const pixels = Math.max(0, ...longest.map((name) => ruler.measureText(name.slice(0, MAX_LETTERS)).width));
  return pixels / pixelsPerRem() + CELL_PADDING;
}

/**
 * @typedef {object} Defaults
 * @property {number} nameWidth what the first column needs
 * @property {string[]} spare the columns that give way to it, the least useful first
 * @property {string[]} [off] the columns that are hidden whatever the room
 * @property {boolean} [hasCards] whether a phone shows cards, which have no columns to choose
 */

/** @param {Column} column */
const narrowed = (column) => ({ ...column, ...column.narrow });

/** @param {Column} column */
const suitsScreen = ({ room = 0 }) => room <= screenRoom();

/**
 * Whether the table fits beside the navigation.
 * @param {Column[]} columns
 * @param {number} nameWidth
 */
function fits([, ...others], nameWidth) {
  const used = others.reduce((sum, { width }) => sum + (width ? parseFloat(width) : UNSIZED_COLUMN), 0);
  return Math.max(nameWidth, UNSIZED_COLUMN) + used <= windowWidth.value / pixelsPerRem() - AROUND_TABLE;
}

/**
 * @param {Column[]} columns
 * @param {Defaults} defaults
 */
function hiddenByDefault(columns, { nameWidth, spare, off = [] }) {
  // On smaller screens, columns drop out by their `room`.
  if (!desk.value) return off;
  const hidden = new Set([...off, ...spare]);
  const mostUsefulFirst = spare.filter((id) => !off.includes(id)).reverse();
  for (const candidate of mostUsefulFirst) {
    const withCandidate = columns.filter(({ id }) => id === candidate || !hidden.has(id));
    if (fits(withCandidate.map(narrowed), nameWidth)) hidden.delete(candidate);
  }
  return [...hidden];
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
  const chosen = columns.filter(({ id }) => !hidden.has(id));
  const visible = chosen.filter(suitsScreen);
  const choices = columns.slice(1).map(
    (column) => html`<label key=${column.id} class="check">
      <input type="checkbox" checked=${visible.includes(column)} disabled=${!suitsScreen(column)}
        onChange=${() => toggle(column.id)} />
      <span>${column.label} ${!suitsScreen(column) && html`<small class="faint">${t('needs a wider window')}</small>`}</span>
    </label>`,
  );
  const hiddenCount = columns.length - visible.length;
  const label = hiddenCount > 0 ? t('Columns ({n} hidden)', { n: hiddenCount }) : t('Columns');
  const showsCards = defaults.hasCards && !tablet.value;
  return {
    shown: fits(visible, defaults.nameWidth) ? chosen : chosen.map(narrowed),
    menu: !showsCards && html`<${Menu} label=${label} icon="columns">${choices}<//>`,
  };
}
