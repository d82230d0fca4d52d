// The labels of the timeline.

import assert from 'node:assert/strict';
import test from 'node:test';
import { knownEnd, placeLabels } from '../../../static/lib/labels.js';

test('after a busy hour, labels have room and do not overlap', () => {
  for (const room of [17, 45]) {
    for (let count = 1; count < 60; count++) {
      const incidents = Array.from({ length: count }, (_, i) => ({
        left: (i * i * count) % 101,
        right: Math.min(100, ((i * i * count) % 101) + (i % 7)),
        level: i % 3 ? 'warn' : 'bad',
      }));
      const labels = placeLabels(incidents, room);
      assert.ok(labels.length > 0);
      labels.forEach(({ start, end, left, right, turned }, i) => {
        assert.ok(start >= (labels[i - 1]?.end ?? 0) && end - start >= room && end <= 100);
        assert.ok(turned ? [left, right].includes(end) : start === left);
      });
    }
  }
});

test('a serious incident keeps its label beside a later warning', () => {
  const labels = placeLabels(
    [
      { left: 97, level: 'bad' },
      { left: 99, level: 'warn' },
    ],
    15,
  );
  assert.deepEqual(
    labels.map(({ level }) => level),
    ['bad'],
  );
});

test('a label keeps off the band of another incident, unless that band is narrow', () => {
  const places = (...bands) => {
    const incidents = bands.map(([left, right, level]) => ({ left, right, level }));
    return placeLabels(incidents, 15).map(({ level, start, end }) => [level, start, end]);
  };
  assert.deepEqual(places([50, 97, 'bad'], [97, 100, 'warn']), [['bad', 50, 100]], 'the warning has no room');
  assert.deepEqual(places([50, 97, 'warn'], [97, 100, 'bad']).at(-1), ['bad', 85, 100], 'an outage keeps its label');
  assert.deepEqual(places([95, 97, 'warn'], [97, 100, 'bad']), [['bad', 7.5, 100]], 'the warning is narrow');
  assert.deepEqual(
    places([40, 42, 'bad'], [42, 80, 'warn']),
    [
      ['bad', 7.5, 42],
      ['warn', 42, 100],
    ],
    'the outage takes its free side',
  );
  assert.deepEqual(places([10, 30, 'warn'], [30, 35, 'warn'], [35, 100, 'warn'])[0], ['warn', 10, 30], 'a long text');
});

test('an outage has an end before a lesser problem, but not before a worse one or a gap', () => {
  const endOf = (template, next) =>
    knownEnd({ to: 'noon', what: { template } }, [{ from: 'noon', what: { template: next } }]);
  const [unwritable, unreadable, offline] = ['{topics} not writable', '{topics} not readable', '{broker} went offline'];
  assert.equal(endOf(unwritable, offline), 'noon');
  assert.equal(endOf(unreadable, offline), 'noon');
  assert.equal(endOf(unwritable, unreadable), 'noon');
  assert.equal(endOf(unreadable, unwritable), undefined);
  assert.equal(endOf(offline, unreadable), undefined);
  assert.equal(endOf(offline, offline), undefined);
  assert.equal(endOf(unwritable, 'No data was saved for this time'), undefined);
  assert.equal(endOf(unwritable, 'Routes from {peer}'), undefined);
});

test('a label without room on its right still lies on its own band', () => {
  const outages = [
    { left: 76, right: 84, level: 'bad' },
    { left: 92, right: 100, level: 'bad' },
  ];
  const ends = placeLabels(outages, 15).map(({ end }) => end);
  assert.deepEqual(ends, [84, 100]);
});
