// What the text of a filter means on every page: a part of a name, or a whole name with the wildcards * and ?.
// Case is ignored.

// Keeps the address of a request short.
const MAX_SPELLINGS = 20;

/** @param {string} text */
const withWildcards = (text) => (/[*?]/.test(text) ? text : `*${text}*`);

/**
 * Compiles a filter. Each group of the expression captures the text between two stars.
 * @param {string} text
 */
export function expressionOf(text) {
  const parts = withWildcards(text).split(/\*+/);
  const groups = parts.map((part, index) => {
    const literal = part.replace(/[\\^$.+()[\]{}|]/g, '\\$&').replaceAll('?', '.');
    if (index === 0) return `(${literal})`;
    if (index === parts.length - 1) return `.*(${literal})`;
    // Only the first occurrence is tried, or many stars would take exponential time.
    return `(?:(?!${literal}).)*(${literal})`;
  });
  return new RegExp(`^${groups.join('')}$`, 'isu');
}

/**
 * A filter as patterns for the REST API, which matches whole names and respects case. The patterns have the
 * usual spellings of the text, and those that occur in known names.
 * @param {string} text
 * @param {Iterable<string>} names
 */
export function restPatterns(text, names) {
  const pattern = withWildcards(text).replace(/\*+/g, '*');
  const lower = pattern.toLowerCase();
  const capitalized = lower.replace(/[a-z]/, (letter) => letter.toUpperCase());
  const spellings = new Set([pattern, lower, capitalized, pattern.toUpperCase()]);
  const expression = expressionOf(text);
  const typed = [...pattern];
  for (const name of names) {
    const spelling = expression.exec(name)?.slice(1).join('*');
    if (spelling) spellings.add([...spelling].map((letter, index) => (typed[index] === '?' ? '?' : letter)).join(''));
  }
  return [...spellings].slice(0, MAX_SPELLINGS);
}
