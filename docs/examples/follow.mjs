// Prints the route of a topic, and again whenever it changes. See README.md.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const SERVERS = (process.env.NAMESERVERS || 'http://127.0.0.1:8876').trim().split(/\s+/);
const TOKEN = process.env.TOKEN;
const TOKEN_FILE = TOKEN ? '' : process.env.TOKEN_FILE;
const WAIT_SECONDS = 5; // of a long poll
const TIMEOUT_SECONDS = 5; // in addition
const REGISTRATION_SECONDS = 60; // the longest time between two registrations of a broker

/** @returns {Record<string, string>} */
function authorization() {
  const token = TOKEN_FILE ? readFileSync(TOKEN_FILE, 'utf8').trim() : TOKEN;
  return token ? { Authorization: `Bearer ${token}` } : {};
}

/**
 * Returns for topic-not-found, exits if a retry cannot help, and otherwise throws.
 * @param {string} server
 * @param {Response} response
 */
async function checkRefusal(server, response) {
  const { status } = response;
  const body = await response.text();
  if (body.includes('"urn:problem:topic-not-found"')) return;
  const fromNameServer = body.includes('"urn:problem:');
  const temporary = status >= 500 || [408, 429].includes(status) || (status === 401 && TOKEN_FILE);
  if (fromNameServer && !temporary) fail(`${server}: ${body}`);
  throw new Error(`status ${status}`);
}

/**
 * Yields the epoch of the server's process with the route of each response. Ends with null for no route.
 * @param {string} server
 * @param {string} topic
 * @returns {AsyncGenerator<{epoch: string | null, route: object | null}>}
 */
async function* routes(server, topic) {
  const url = `${server}/api/v1/topics/${encodeURIComponent(topic)}/route`;
  let etag = '';
  let route = null;
  for (;;) {
    const headers = authorization();
    if (etag) headers['If-None-Match'] = etag;
    const signal = AbortSignal.timeout(1000 * (TIMEOUT_SECONDS + (etag ? WAIT_SECONDS : 0)));
    const response = await fetch(etag ? `${url}?wait=${WAIT_SECONDS}s` : url, { headers, signal });
    const epoch = response.headers.get('Namesrv-Epoch');
    if (response.ok) {
      route = await response.json();
      etag = response.headers.get('ETag') ?? '';
      if (!etag || !route?.queueDatas) throw new Error('the response is not a route');
    } else if (!etag || response.status !== 304) {
      await checkRefusal(server, response);
      yield { epoch, route: null };
      return;
    }
    yield { epoch, route };
    await sleep(100); // nodes behind a balancer that disagree answer every long poll at once
  }
}

/**
 * Yields routes from one server after the other, and null if none of those that answer has the topic.
 * @param {string} topic
 * @returns {AsyncGenerator<object | null>}
 */
async function* follow(topic) {
  let [tried, notFound] = [0, false]; // since the last route
  // By epoch, from when a process is believed if it lacks the route. Brokers may not have reached a new one yet.
  /** @type {Map<string | null, number>} */
  let believedFrom = new Map();
  for (let next = 0; ; next++) {
    const server = SERVERS[next % SERVERS.length];
    try {
      for await (const { epoch, route } of routes(server, topic)) {
        const now = performance.now() / 1000;
        if (route) {
          [tried, notFound, believedFrom] = [0, false, new Map([[epoch, now]])];
          yield route;
        } else if (believedFrom.size === 0) {
          notFound = true;
        } else {
          const from = believedFrom.get(epoch) ?? now + REGISTRATION_SECONDS;
          believedFrom.set(epoch, from);
          notFound ||= from <= now;
        }
      }
    } catch (error) {
      console.error(`${server}: ${(error instanceof Error && error.cause) || error}`);
    }
    if (++tried === SERVERS.length) {
      if (notFound) {
        believedFrom.clear();
        yield null;
      }
      [tried, notFound] = [0, false];
      await sleep(1000);
    }
  }
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exit(1);
}

if (process.argv.length !== 3) fail('usage: node follow.mjs TOPIC');
let printed = '';
for await (const route of follow(process.argv[2])) {
  const line = JSON.stringify(route);
  if (line !== printed) console.log(line);
  printed = line;
}
