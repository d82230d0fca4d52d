import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { fold, plurals } from '../../../static/lib/fold.js';

const set = (brokerName, perm, { topic = 'T', second = 100, truncated = false } = {}) => ({
  time: new Date(second * 1000).toISOString(),
  headline: { what: { values: { topic } } },
  truncated,
  changes: [{ kind: 'topic', op: 'changed', topic, brokerName, before: { perm: 6 }, after: { perm } }],
});

for (const [name, sets, rows] of [
  ['equal changes fold', [set('a', 4), set('b', 4)], 'ab'],
  ['also across another topic', [set('a', 4), set('a', 4, { topic: 'U' }), set('b', 4)], 'ab a'],
  ['not across a different change', [set('a', 4), set('b', 2), set('c', 4)], 'a b c'],
  ['not twice on one broker', [set('a', 4), set('a', 4)], 'a a'],
  ['not after a pause', [set('a', 4), set('b', 4, { second: 0 })], 'a b'],
  ['not if changes are omitted', [set('a', 4, { truncated: true }), set('b', 4, { truncated: true })], 'a b'],
]) {
  test(name, () =>
    assert.equal(
      fold(sets)
        .map((row) => [...row.brokers].join(''))
        .join(' '),
      rows,
    ),
  );
}

const ofBroker = (kind, template, second) => (broker) => ({
  time: new Date(second * 1000).toISOString(),
  headline: { kind, what: { template, values: { broker } } },
  changes: [],
});
const left = (names, second = 100) => [...names].map(ofBroker('gone', '{broker} went offline', second));
const lost = (names, what) => [...names].map(ofBroker('gone', `{broker} lost ${what}`, 100));
const came = (names) => [...names].map(ofBroker('came', '{broker} registered', 100));

for (const [name, sets, sizes] of [
  ['many brokers that leave together fold', left('abcde'), [5]],
  ['a few keep their rows', left('abcd'), [1, 1, 1, 1]],
  ['so does one that keeps leaving', left('aaaaa'), [1, 1, 1, 1, 1]],
  ['brokers fold across another broker', [...left('abc'), ...came('x'), ...left('de')], [5, 1]],
  ['not across their own return', [...left('abcde'), ...came('f'), ...left('f')], [5, 1, 1]],
  ['a rolling restart keeps its rows', [...'abcde'].flatMap((x) => [...came(x), ...left(x)]), Array(10).fill(1)],
  ['an outage and its end take two', [...came('abcde'), ...left('abcde')], [5, 5]],
  ['an offline set counts once', [...left('abcde'), ...lost('abcx', 'a slave'), ...lost('de', 'its master')], [10, 1]],
  ['sets that live on have their own row', [...left('abcde'), ...lost('vwxyz', 'its master')], [5, 5]],
  ['a loss that had ended keeps its row', [...left('abcde'), ...came('a'), ...lost('a', 'a slave')], [5, 1, 1]],
  ['not across a pause', [...left('abcde'), ...left('f', 0)], [5, 1]],
]) {
  test(name, () =>
    assert.deepEqual(
      fold(sets).map((row) => row.sets.length),
      sizes,
    ),
  );
}

test('headlines are worded as on the server', () => {
  const source = readFileSync(new URL('../../../internal/headline/headline.go', import.meta.url), 'utf8');
  for (const [one, many] of Object.entries(plurals)) assert.ok(source.includes(`"${one}", "${many}"`), one);
});
