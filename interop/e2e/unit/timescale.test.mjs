// The span and the axis of the timeline.

import assert from 'node:assert/strict';
import test from 'node:test';
import { fitted, roundSteps } from '../../../static/lib/timescale.js';

process.env.TZ = 'Asia/Kathmandu'; // 5:45 ahead, so round times differ from those of UTC

/** @param {number} step */
const at = (step) => new Date(Date.parse('2026-03-02T11:03:45') + step * 15_000).toISOString();
/** @param {number[]} lane */
const lanes = (lane) => ({ brokers: lane, topics: lane, byHand: lane, lookups: lane });
const hour = { from: at(0), stepMillis: 15_000, kept: 239, trouble: [], ...lanes([...Array(240).keys()]) };
const day = { from: at(1), stepMillis: 60_000, kept: 1439, trouble: [], ...lanes(Array(1440).fill(0)) };

test('the hour shrinks to the shortest span that holds its history', () => {
  const cutByKept = { 239: 228, 228: 228, 227: 220, 219: 200, 199: 180, 179: 120, 119: 0, 0: 0 };
  for (const [kept, cut] of Object.entries(cutByKept)) {
    const expected = { ...hour, from: at(cut), kept: kept - cut, ...lanes(hour.brokers.slice(cut)) };
    assert.deepEqual(fitted({ ...hour, kept: Number(kept) }), expected);
  }
});

test('no incident is cut off, and the day stays whole', () => {
  assert.equal(fitted({ ...hour, trouble: [{ from: at(150) }] }).from, at(120));
  assert.equal(fitted(day), day);
});

test('ticks stand on round local times', () => {
  /** @param {typeof hour} line */
  const ticks = (line) =>
    roundSteps(line)
      .map((step) => new Date(Date.parse(line.from) + step * line.stepMillis).toTimeString().slice(0, 8))
      .join(' ');
  assert.equal(ticks(fitted(hour)), '12:01:00 12:02:00 12:03:00');
  assert.equal(ticks(hour), '11:10:00 11:20:00 11:30:00 11:40:00 11:50:00 12:00:00');
  assert.equal(ticks(day), '12:00:00 16:00:00 20:00:00 00:00:00 04:00:00 08:00:00');
});
