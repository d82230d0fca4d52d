import assert from 'node:assert/strict';
import test from 'node:test';
import { failureAmong, routesAreUncertain, writesAreUncertain } from '../../../static/ui/sources.js';

const overviewWith = (kind, level) => ({ incidents: [{ kind, level, brokerNames: ['a'] }] });

test('a nearly full disk removes the tick for writes', () => {
  assert.equal(writesAreUncertain(overviewWith('broker-disk-filling', 'warn')), true);
});

test('a refusal puts topics in doubt, but a count of failed writes does not', () => {
  for (const level of ['bad', 'warn']) {
    const overview = overviewWith('broker-refusing', level);
    assert.equal(routesAreUncertain(overview), level === 'bad');
    assert.equal(Boolean(failureAmong(overview, ['a'])), level === 'bad');
  }
});
