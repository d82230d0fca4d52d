// Prints the state of topics and then their changes, which it receives over the websocket. See README.md.
import { setTimeout as sleep } from 'node:timers/promises';

const { NAMESERVERS, TOKEN } = process.env;
const servers = (NAMESERVERS || 'http://127.0.0.1:8876').trim().split(/\s+/);
const topics = process.argv.slice(2);
const ID = 'example';
const IDLE_MILLIS = 45_000; // the server sends a message at least every 15 s

/**
 * Prints the messages of one connection, and resolves with the reason for its end.
 * @param {string} server
 * @returns {Promise<string>}
 */
function subscribe(server) {
  const url = `${server.replace(/^http/, 'ws').replace(/\/$/, '')}/ws`;
  const headers = TOKEN ? { Authorization: `Bearer ${TOKEN}` } : {};
  // @ts-expect-error: the types are those of browsers, which cannot set headers
  const socket = new WebSocket(url, { protocols: ['namesrv.v1'], headers });
  const requestSnapshot = () => socket.send(JSON.stringify({ op: 'subscribe', id: ID, topics, snapshot: true }));
  return new Promise((resolve) => {
    const idle = setTimeout(() => end('the name server is silent'), IDLE_MILLIS);
    /** @param {string} reason */
    function end(reason) {
      clearTimeout(idle);
      socket.onmessage = null;
      socket.onerror = null;
      socket.close();
      resolve(reason);
    }
    socket.onopen = requestSnapshot;
    socket.onerror = () => end('the connection has failed: check the URL, TOKEN and NODE_EXTRA_CA_CERTS');
    socket.onclose = ({ code, reason }) => end(`closed with ${code} ${reason}`);
    socket.onmessage = ({ data }) => {
      idle.refresh();
      const { op, id, problem, waiting } = JSON.parse(data);
      if (op === 'error') end(`${problem.code}: ${problem.detail}`);
      if (id !== ID) return;
      if (waiting) end('the name server is not ready');
      if (op === 'reset') requestSnapshot();
      if (op === 'snapshot' || op === 'changes') console.log(data.trim());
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
