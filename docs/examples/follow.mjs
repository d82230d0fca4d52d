// Prints the route of a topic, and again whenever it changes. See README.md.
import { setTimeout as sleep } from 'node:timers/promises';

const SERVERS = (process.env.NAMESERVERS || 'http://127.0.0.1:8876').trim().split(/\s+/);
const IDLE_MILLIS = 45_000; // the server sends a bookmark every 15 s
const MAX_DELAY_SECONDS = 15;
const headers = new Headers();
if (process.env.TOKEN) headers.set('Authorization', `Bearer ${process.env.TOKEN}`);

/** An error that a retry cannot fix, such as a wrong token. */
class PermanentError extends Error {}

/**
 * @param {Response} response
 * @returns {Promise<Error>}
 */
async function errorOf(response) {
  const message = `${response.status} ${(await response.text()).trim()}`;
  const temporary = response.status >= 500 || [408, 429].includes(response.status);
  return temporary ? new Error(message) : new PermanentError(message);
}

/**
 * Returns the route of a topic, or null if no broker has it.
 * @param {string} server
 * @param {string} topic
 * @param {AbortSignal} signal
 * @returns {Promise<unknown>}
 */
async function lookUp(server, topic, signal) {
  const response = await fetch(`${server}/api/v1/topics/${encodeURIComponent(topic)}/route`, { headers, signal });
  if (response.ok) return response.json();
  const error = await errorOf(response);
  if (response.status === 404) return null;
  throw error;
}

/**
 * Yields the route whenever it may have changed, until the stream ends.
 * @param {string} server
 * @param {string} topic
 * @returns {AsyncGenerator<unknown>}
 */
async function* routes(server, topic) {
  const connection = new AbortController();
  const idle = setTimeout(() => connection.abort(), IDLE_MILLIS);
  try {
    const url = `${server}/api/v1/watch?format=ndjson&topic=${encodeURIComponent(topic)}`;
    const response = await fetch(url, { headers, signal: connection.signal });
    if (!response.ok || !response.body) throw await errorOf(response);
    // The first line arrives as soon as the watch is in place, so no change is missed.
    const stream = response.body.getReader();
    while (!(await stream.read()).done) {
      idle.refresh();
      yield await lookUp(server, topic, AbortSignal.timeout(IDLE_MILLIS));
    }
  } finally {
    clearTimeout(idle);
    connection.abort();
  }
}

/**
 * Prints each new route. After a failure it continues with the next server.
 * @param {string} topic
 */
async function follow(topic) {
  let printed = '';
  let delay = 1;
  for (let attempt = 0; ; attempt++) {
    const server = SERVERS[attempt % SERVERS.length];
    let reason = 'the stream ended';
    try {
      for await (const route of routes(server, topic)) {
        delay = 1;
        const line = JSON.stringify(route);
        if (line !== printed) console.log(line);
        printed = line;
      }
    } catch (error) {
      if (error instanceof PermanentError) fail(`${server}: ${error.message}`);
      reason = String((error instanceof Error && error.cause) || error);
    }
    console.error(`${server}: ${reason}; reconnecting in ${delay} s`);
    await sleep(delay * 1000);
    delay = Math.min(2 * delay, MAX_DELAY_SECONDS);
  }
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exit(1);
}

if (process.argv.length !== 3) fail('usage: node follow.mjs TOPIC');
await follow(process.argv[2]);
