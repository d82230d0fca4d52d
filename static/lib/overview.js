// The server's answer to whether all routes are writable and readable, now and at an earlier moment.
import { computed, effect, signal } from '../vendor/preact.js';
import { send, signedOut } from './api.js';
import { beat } from './clock.js';
import { sortNaturally, utc } from './format.js';
import { asOf, connected, feed, overviewStaleSince, store } from './live.js';
import { route, setQuery } from './router.js';

const pause = 250; // between two answers, however much changes

/** How things are; null until known. */
export const present = signal(/** @type {import('./types.js').Overview|null} */ (null));

/** Why that could not be read, or null. */
export const failure = signal(null);

/** The earlier moment that is looked at, in milliseconds since 1970, or null. */
export const moment = signal(null);

/** What is known of it: {of, data, error}; of the moment before while it is being read. */
export const past = signal(null);

/** What the overview shows. */
export const shown = computed(() => (moment.value !== null && past.value?.data) || present.value);

/** The time by which ages are counted. */
export const shownAt = () => (shown.value?.past ? Date.parse(shown.value.at) : asOf());

// Broker sets that are as before stay the same objects, so that their tiles are not drawn again.
function keep(old, next) {
  const before = new Map(old?.clusters.flatMap((c) => c.sets.map((s) => [c.clusterName + '\n' + s.brokerName, s])));
  next.clusters = sortNaturally(next.clusters, (c) => c.clusterName);
  for (const c of next.clusters) {
    c.sets = sortNaturally(c.sets, (s) => s.brokerName).map((s) => {
      const was = before.get(c.clusterName + '\n' + s.brokerName);
      return JSON.stringify(was) === JSON.stringify(s) ? was : s;
    });
  }
  return next;
}

let etag = '';
let outdatedSince = 0; // when a read became due or the page stopped reading; 0 while the overview is current
let due = 0;
let reading = false;
let again = false;

/** What early.js asked for, once; null if that failed. */
async function early() {
  const got = globalThis.firstAnswer;
  globalThis.firstAnswer = null;
  return got;
}

/** Reads the answer, unless that is already under way or was done a moment ago. */
export function read() {
  again = reading;
  if (reading || signedOut.peek()) return;
  reading = true;
  setTimeout(async () => {
    outdatedSince ||= Date.now();
    try {
      const got = (await early()) ?? await send('GET', 'overview', { headers: etag ? { 'If-None-Match': etag } : {} });
      if (got.status !== 304) {
        etag = got.etag ?? '';
        due = performance.now() + pause;
        present.value = keep(present.peek(), got.body);
      }
      outdatedSince = store.paused.peek() ? Date.now() : 0;
      failure.value = null;
      const isDrained = present.peek().incidents.some(({ id }) => id === 'check/not-draining');
      feed.follow({ epoch: got.epoch, isDrained });
      if (!connected.peek()) feed.retry(); // or this would be taken for old
    } catch (err) {
      again ||= !failure.peek(); // one failure alone must not make the page stale
      failure.value = err;
    }
    overviewStaleSince.value = failure.peek() && present.peek() ? outdatedSince : 0;
    reading = false;
    if (again) read();
  }, Math.max(0, due - performance.now()));
}

effect(() => {
  // Some things change with time alone, such as who is late.
  beat.value;
  store.revisionText.value;
  store.eventsMoved.value;
  feed.status.value;
  if (signedOut.value || store.paused.value) outdatedSince ||= Date.now();
  else read();
});

// The moment is in the address, so that it can be sent to a colleague.
effect(() => {
  const { path, query } = route.value;
  moment.value = (path.length === 0 && Date.parse(query.at)) || null;
});

let settle;

/** Shows an earlier moment, or the present if it is null. */
export function lookAt(ms) {
  moment.value = ms;
  clearTimeout(settle);
  // Browsers limit how often an address may change; dragging is faster than that.
  settle = setTimeout(() => setQuery({ at: ms === null ? '' : utc(ms).replace('.000', '') }), ms === null ? 0 : 300);
}

let looking = false;
effect(() => {
  if (moment.value === null) past.value = null;
  else if (!looking) look();
});

// One request at a time, for the latest wish.
async function look() {
  looking = true;
  while (moment.peek() !== null && past.peek()?.of !== moment.peek()) {
    const of = moment.peek();
    const got = await send('GET', 'overview?at=' + utc(of)).then((r) => ({ data: keep(past.peek()?.data ?? present.peek(), r.body) }), (error) => ({ error }));
    if (moment.peek() !== null) past.value = { of, ...got };
  }
  looking = false;
}
