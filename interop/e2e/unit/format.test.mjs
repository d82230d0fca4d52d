import test from 'node:test';
import assert from 'node:assert/strict';
import { about, bytes, day, duration, percent, rate, sharedStart, short, utc, visible, when } from '../../../static/lib/format.js';
import { table } from '../../../static/lib/export.js';

test('durations have two units and the letters of the text tables', () => {
  for (const [ms, text] of [[0, '0s'], [-5, '0s'], [999, '1s'], [41_000, '41s'], [112_000, '1m52s'], [60_000, '1m00s'], [3_600_000, '1h00m'], [12_000_000, '3h20m'], [86_400_000 * 3 + 7_200_000, '3d02h']]) assert.equal(duration(ms), text);
});

test('sentences have one unit, and a date only if it is not today', () => {
  for (const [ms, text] of [[-5, '0 s'], [88_400, '88 s'], [120_000, '2 min'], [18 * 60_000, '18 min'], [5 * 3_600_000, '5 h'], [6 * 86_400_000, '6 days']]) assert.equal(about(ms), text);
  const now = new Date(2026, 4, 5, 12).getTime();
  assert.deepEqual([short(now, now), day(now, now)], ['12:00', '12:00']);
  assert.deepEqual([short(now - 86_400_000, now), day(now - 86_400_000, now), day(now - 10 * 86_400_000, now)], ['05-04 12:00', 'Mon', '04-25']);
});

test('bytes, instants', () => {
  assert.deepEqual([0, 1023, 1024, 65_536, 3 << 20].map(bytes), ['0 B', '1023 B', '1.0 KiB', '64.0 KiB', '3.0 MiB']);
  assert.equal(utc(0), '1970-01-01T00:00:00.000Z');
  assert.equal(utc(NaN), '');
  const now = new Date(2026, 4, 5, 12).getTime();
  assert.doesNotMatch(when(now - 1000, now), /2026/);
  assert.match(when(now - 86_400_000, now), /2026/);
});

test('what most names of a cluster begin with', () => {
  const names = (start) => Array.from({ length: 40 }, (_, i) => start + (i + 1));
  for (const [list, start] of [[names('trade-'), 'trade-'], [names('rmqbroker'), 'rmqbroker'], [[...names('broker-'), 'late-one'], 'broker-'], [[...names('pay-'), ...names('log-')], ''],
    [['log-a', 'log-ab'], 'log-'], [['brokera', 'brokerb'], ''], [['a', 'a-1'], ''], [['alone'], '']]) assert.equal(sharedStart([...list].sort()), start, list.join());
});

test('figures of brokers', () => {
  assert.deepEqual([undefined, 0, 0.04, 9.96, 120.4, 81_103.7].map(rate), ['–', '0', '0', '10', '120', '81,104']);
  assert.deepEqual([undefined, 0, 0.712, 1].map(percent), ['–', '0%', '71%', '100%']);
});

test('what hides or turns text around is made visible', () => {
  assert.equal(visible('a\u202eb\u0000c\u200bd\ufeff'), 'a\\u202eb\\u0000c\\u200bd\\ufeff');
  assert.equal(visible('名称 %RETRY%<b>'), '名称 %RETRY%<b>');
});

test('CSV is quoted, and no cell is a formula', () => {
  const columns = [{ id: 'topic', text: (r) => r.name }, { id: 'n', text: (r) => r.n }];
  assert.equal(table(columns, [{ name: 'a,b"c', n: 1 }, { name: '=cmd()', n: 2 }, { name: '+1\n', n: 3 }]), 'topic,n\r\n"a,b""c",1\r\n\'=cmd(),2\r\n"\'+1\n",3\r\n');
});
