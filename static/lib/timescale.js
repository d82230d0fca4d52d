// The timeline's span and the ticks of its axis.

/**
 * @typedef {{from: string, stepMillis: number, kept: number, trouble: {from: string}[]}
 *   & Record<'brokers'|'topics'|'byHand'|'lookups', number[]>} Timeline
 */

const shortSpans = [3, 5, 10, 15, 30]; // minutes; only a few, so that the scale seldom changes
const tickIntervals = [1, 2, 3, 5, 10, 240]; // minutes
const maxTicks = 6;

/** @param {Timeline} line */
export const minutesOf = (line) => (line.brokers.length * line.stepMillis) / 60_000;

/**
 * Cuts the empty start off the hour of a young server.
 * @param {Timeline} line
 * @returns {Timeline}
 */
export function fitted(line) {
  const { stepMillis, kept, brokers, topics, byHand, lookups } = line;
  const from = Date.parse(line.from);
  const firstUsed = Math.min(kept, ...line.trouble.map((x) => (Date.parse(x.from) - from) / stepMillis));
  const cut = shortSpans.map((minutes) => brokers.length - (minutes * 60_000) / stepMillis).find((n) => n <= firstUsed);
  if (!cut || minutesOf(line) > 60) return line;
  return {
    ...line,
    from: new Date(from + cut * stepMillis).toISOString(),
    kept: kept - cut,
    brokers: brokers.slice(cut),
    topics: topics.slice(cut),
    byHand: byHand.slice(cut),
    lookups: lookups.slice(cut),
  };
}

/**
 * The steps that begin at a round time in the reader's zone.
 * @param {Timeline} line
 */
export function roundSteps(line) {
  const interval = tickIntervals.find((minutes) => minutes * maxTicks >= minutesOf(line)) ?? Infinity;
  return [...line.brokers.keys()].filter((step) => {
    const at = new Date(Date.parse(line.from) + step * line.stepMillis);
    return at.getSeconds() === 0 && (at.getHours() * 60 + at.getMinutes()) % interval === 0;
  });
}
