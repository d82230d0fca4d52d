// Searches names as pattern.js says. Names that begin with the text come first.
import { expressionOf } from './pattern.js';

/**
 * The best matches among brokers, also by address, clusters, topics and consumer groups.
 * @param {import('./store.js').Store} store
 * @param {{name: string, cluster: string, members: any[], gone: any[]}[]} sets those of sets.js
 */
export function find(store, sets, text, limit, groups = [], unwritable = []) {
  const want = text.trim().toLowerCase();
  const { test } = matcher(text);
  const ranked = [];
  const offer = (kind, name, weight) => {
    if (!test(name)) return false;
    const at = name.toLowerCase().indexOf(want);
    ranked.push({ kind, name, rank: weight + (name.toLowerCase() === want ? 0 : at === 0 ? 2 : 4) + (kind === 'topic' && name.startsWith('%') ? 1 : 0) });
    return true;
  };
  for (const s of sets) {
    if (!offer('broker', s.name, 0) && [...s.members, ...s.gone].some((m) => test(m.brokerAddr))) ranked.push({ kind: 'broker', name: s.name, rank: 5 });
  }
  for (const name of new Set(sets.map((s) => s.cluster))) offer('cluster', name, 0);
  for (const name of store.topics.keys()) offer('topic', name, 0.5);
  for (const { topic } of unwritable) if (!store.topics.has(topic)) offer('topic', topic, 0.5);
  for (const { group } of groups) offer('group', group, 0.25);
  ranked.sort((a, b) => a.rank - b.rank || (a.name < b.name ? -1 : 1));
  return ranked.slice(0, limit);
}

/**
 * A test for names: a substring, a name with * and ?, or a regular expression after "re:".
 * @returns {{test: (name: string) => boolean, error: string|null}}
 */
export function matcher(typed) {
  const text = typed.trim(); // pasted names often bring a space
  if (!text) return { test: () => true, error: null };
  if (text.startsWith('re:')) {
    try {
      const re = new RegExp(text.slice(3), 'i');
      return { test: (name) => re.test(name), error: null };
    } catch (err) {
      return { test: () => false, error: err.message };
    }
  }
  const expression = expressionOf(text);
  return { test: (name) => expression.test(name), error: null };
}
