// Places the timeline's labels. Lengths are in percent of its width.

/** @typedef {{start: number, end: number, turned: boolean}} Place a turned label is aligned to its end */

/**
 * Serious incidents choose first, then recent ones. One that finds no room gets no label. A label may cover only a
 * sliver of another incident's band, or it would be read as that band's. But an outage covers a band if it has no free
 * side, because an outage without a name is worse.
 * @template {{left: number, right: number, level: string}} T
 * @param {T[]} incidents
 * @param {number} room what a label needs
 */
export function placeLabels(incidents, room) {
  /** @type {(T & Place)[]} */
  const labels = [];
  const sliver = room / 4;
  const bands = incidents.filter(({ left, right }) => right - left > sliver);
  /** @param {Place} place */
  const fits = ({ start, end }) => start >= 0 && end <= 100 && labels.every((x) => x.end <= start || x.start >= end);
  /** @param {Place} place @param {T} own */
  const coversBand = ({ start, end }, own) =>
    bands.some((x) => x !== own && Math.min(x.right, end) - Math.max(x.left, start) > sliver);
  const ranked = [...incidents].sort(
    (a, b) => Number(b.level === 'bad') - Number(a.level === 'bad') || b.left - a.left,
  );
  for (const incident of ranked) {
    const { left, right } = incident;
    const sides = [
      { start: left, end: left + room, turned: false },
      { start: right - room, end: right, turned: true },
      { start: left - room, end: left, turned: true },
    ].filter(fits);
    const freeSide = sides.find((side) => !coversBand(side, incident));
    const place = incident.level === 'bad' ? (freeSide ?? sides[0]) : freeSide;
    if (place) labels.push({ ...incident, ...place });
  }
  // Each grows up to the next label or band. The first leaves room for "no data".
  labels.sort((a, b) => a.start - b.start);
  labels.forEach((label, i) => {
    if (label.turned) {
      const bandEnds = bands.filter((x) => x.left < label.start).map((x) => Math.min(x.right, label.start));
      label.start = Math.max(labels[i - 1]?.end ?? Math.min(label.start, room / 2), ...bandEnds);
    } else {
      const bandStarts = bands
        .filter((x) => x.left > label.start && x.right > label.end)
        .map((x) => Math.max(x.left, label.end));
      label.end = Math.min(labels[i + 1]?.start ?? 100, ...bandStarts);
    }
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
