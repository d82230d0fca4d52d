// Places the timeline's labels. Lengths are in percent of its width.

/** @typedef {{start: number, end: number, turned: boolean}} Place a turned label ends where its incident begins */

/**
 * Serious incidents choose first, then recent ones. One that finds no room gets no label.
 * @template {{left: number, level: string}} T
 * @param {T[]} incidents
 * @param {number} room what a label needs
 */
export function placeLabels(incidents, room) {
  /** @type {(T & Place)[]} */
  const labels = [];
  /** @param {number} start @param {number} end */
  const isFree = (start, end) => start >= 0 && end <= 100 && labels.every((x) => x.end <= start || x.start >= end);
  const ranked = [...incidents].sort(
    (a, b) => Number(b.level === 'bad') - Number(a.level === 'bad') || b.left - a.left,
  );
  for (const incident of ranked) {
    const { left } = incident;
    const turned = !isFree(left, left + room);
    const [start, end] = turned ? [left - room, left] : [left, left + room];
    if (isFree(start, end)) labels.push({ ...incident, start, end, turned });
  }
  // Each grows up to its neighbour. The first leaves room for "no data".
  labels.sort((a, b) => a.start - b.start);
  labels.forEach((label, i) => {
    if (label.turned) label.start = labels[i - 1]?.end ?? Math.min(label.start, room / 2);
    else label.end = labels[i + 1]?.start ?? 100;
  });
  return labels;
}

/** @typedef {{from: string, to?: string, what: {template: string}}} Period */

/**
 * A problem may go on behind the one that follows it, or while no data is saved. But the server names unwritable
 * topics before unreadable ones, and both before brokers (troublePeriods in internal/overview).
 * @param {Period} period
 * @param {Period[]} periods
 */
export function knownEnd({ to, what }, periods) {
  const next = periods.find(({ from }) => from === to)?.what.template;
  if (next === undefined) return to;
  const isOutage = what.template.startsWith('{topics}');
  const nextIsLesser = next === '{topics} not readable' || next.includes('{broker}');
  return isOutage && nextIsLesser ? to : undefined;
}
