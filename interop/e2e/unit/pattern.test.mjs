import assert from 'node:assert/strict';
import test from 'node:test';
import { expressionOf, restPatterns } from '../../../static/lib/pattern.js';

test('a filter is a part of a name, or a whole name with wildcards', () => {
  const names = ['OrderCreated', 'my-order', 'a.b(', 'a'.repeat(200)];
  for (const [text, want] of [
    ['order', ['OrderCreated', 'my-order']],
    ['order*', ['OrderCreated']],
    ['*ORDER', ['my-order']],
    ['m?-**r*r', ['my-order']],
    ['.', ['a.b(']],
    ['*(', ['a.b(']],
    [`${'*a'.repeat(30)}*b`, []],
  ]) {
    const got = names.filter((name) => expressionOf(text).test(name));
    assert.deepEqual(got, want, text);
  }
});

test('the server gets the spellings of known names', () => {
  assert.deepEqual(restPatterns('rcr', ['OrderCreated', 'Other']), ['*rcr*', '*Rcr*', '*RCR*', '*rCr*']);
  assert.ok(restPatterns('o?derc*', ['OrderCreated']).includes('O?derC*'));
});
