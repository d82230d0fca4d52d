import test from 'node:test';
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gap, number, pick, rich, t, use } from '../../../static/lib/i18n.js';
import { duration } from '../../../static/lib/format.js';
import { word } from '../../../static/lib/words.js';

const chinese = JSON.parse(readFileSync(path.resolve(import.meta.dirname, '../../../internal/text/lang/zh-CN.json'), 'utf8'));
const topics = ['{n} topic', '{n} topics'];

test('English is what the code says, with values put in', () => {
  use('en', {});
  assert.equal(t('All is well.'), 'All is well.');
  assert.equal(t(topics, { n: 1 }), '1 topic');
  assert.equal(t(topics, { n: 8214 }), '8,214 topics');
  assert.equal(t('Type {name} to confirm', { name: 'a' }), 'Type a to confirm');
  assert.equal(number(50_000) + gap() + word('dlq'), '50,000 DLQ');
  assert.equal(word('new-value'), 'new-value');
});

test('Chinese comes from the catalogue; what it lacks stays English', (test) => {
  test.after(() => use('en', {}));
  use('zh-CN', chinese);
  assert.equal(t(topics, { n: 1 }), '1 个 Topic');
  assert.deepEqual(rich('Type {name} to confirm', { name: { drawn: true } }), ['输入 ', { drawn: true }, ' 以确认']);
  const names = { first: 'a', second: { drawn: true }, more: 1 };
  assert.equal(rich('{broker} went offline', { broker: rich('{first}, {second} and {more} more', names) }).at(-1), '已离线');
  assert.deepEqual(rich('{broker} went offline', { broker: 'a' }), ['', 'a', ' 已离线']);
  assert.equal(t('Nobody translated {n}.', { n: 7 }), 'Nobody translated 7.');
  assert.equal(word('dlq') + gap(), '死信');
  assert.deepEqual([41_000, 112_000, 12_000_000].map(duration), ['41 秒', '1 分 52 秒', '3 小时 20 分']);
});

test('the language is what was asked for, then what the browser likes', () => {
  assert.equal(pick(['zh', 'en']), 'zh-CN');
  assert.equal(pick([undefined, null, 'zh-Hant-TW']), 'zh-CN');
  assert.equal(pick(['fr', 'de', 'en-GB', 'zh']), 'en');
  assert.equal(pick(['fr']), 'en');
});
