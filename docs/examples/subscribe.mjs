// Prints the state of topics and their changes from the websocket, and after each their routes. See README.md.
import { setTimeout as sleep } from 'node:timers/promises';

const { NAMESERVERS, TOKEN } = process.env;
const servers = (NAMESERVERS || 'http://127.0.0.1:8876').trim().split(/\s+/);
const topics = process.argv.slice(2);
/** @type {Record<string, string>} */
const headers = TOKEN ? { Authorization: `Bearer ${TOKEN}` } : {};
const LOOKUP_MILLIS = 15_000;
const IDLE_MILLIS = 45_000; // the server sends a message at least every 15 s

/** @param {string} server @param {string} topic a name or a pattern */
async function lookUp(server, topic) {
  const query = new URLSearchParams(/[*?]/.test(topic) ? { match: topic, limit: '10000' } : { topic });
  const url = `${server.replace(/^ws/, 'http').replace(/\/$/, '')}/api/v1/routes?${query}`;
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(LOOKUP_MILLIS) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return (await response.json()).items;
}

/**
 * Follows the routes on one connection, and resolves with the reason for its end.
 * @param {string} server
 * @returns {Promise<string>}
 */
function subscribe(server) {
  const query = new URLSearchParams(topics.map((topic) => ['topic', topic]));
  const url = `${server.replace(/^http/, 'ws').replace(/\/$/, '')}/ws?${query}`;
  // @ts-expect-error: the types are those of browsers, which cannot set headers
  const socket = new WebSocket(url, { protocols: ['namesrv.v1'], headers });
  let lookups = Promise.resolve(); // one at a time, so that the last one printed is the latest
  return new Promise((resolve) => {
    const idle = setTimeout(() => end('the name server is silent'), IDLE_MILLIS);
    /** @param {string} reason */
    function end(reason) {
      clearTimeout(idle);
      socket.onmessage = null;
      socket.onerror = null;
      socket.close();
      resolve(lookups.then(() => reason));
    }
    /** @param {string} revision */
    async function printRoutes(revision) {
      if (socket.readyState !== WebSocket.OPEN) return;
      const routes = await Promise.all(topics.map((topic) => lookUp(server, topic)));
      console.log(JSON.stringify({ op: 'routes', revision, routes: routes.flat() }));
    }
    socket.onerror = () => end('the connection has failed: check the URL, TOKEN and NODE_EXTRA_CA_CERTS');
    socket.onclose = ({ code, reason }) => end(`closed with ${code} ${reason}`);
    socket.onmessage = ({ data }) => {
      idle.refresh();
      const { op, last, revision, problem, waiting } = JSON.parse(data);
      if (op === 'error') end(`${problem.code}: ${problem.detail}`);
      if (waiting) end('the name server is not ready');
      if (op === 'snapshot' || op === 'changes') console.log(data.trim());
      // A snapshot follows each reset.
      if (op === 'changes' || last) {
        lookups = lookups.then(() => printRoutes(revision)).catch((error) => end(`a lookup has failed: ${error}`));
      }
    };
  });
}

if (topics.length === 0 || !globalThis.WebSocket) {
  console.error('usage: node subscribe.mjs TOPIC...\nNode.js 20 needs: node --experimental-websocket subscribe.mjs');
  process.exit(1);
}
if (!servers.every((server) => /^(http|ws)s?:\/\//.test(server))) {
  console.error('NAMESERVERS must be URLs such as http://127.0.0.1:8876, separated by spaces');
  process.exit(1);
}
for (let attempt = 0; ; attempt++) {
  const server = servers[attempt % servers.length];
  console.error(`${server}: ${await subscribe(server)}`);
  await sleep(1000);
}
