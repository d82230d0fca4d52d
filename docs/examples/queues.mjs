// Reads a route from standard input, and prints the queues that a producer chooses from.
import { text } from 'node:stream/consumers';

const MASTER_ID = '0';
const PERM_WRITE = 2;

/**
 * @typedef {object} Route
 * @property {{brokerName: string, brokerAddrs: Record<string, string>}[]} brokerDatas
 * @property {{brokerName: string, perm: number, writeQueueNums: number}[]} queueDatas
 * @property {string} [orderTopicConf]
 */

/**
 * Returns the name of each broker set that takes messages, with its number of queues.
 * @param {Route} route
 * @param {Map<string, string | undefined>} masters addresses by broker name
 * @returns {{name: string, count: number}[]}
 */
function queueCounts(route, masters) {
  if (route.orderTopicConf) {
    const entries = route.orderTopicConf.split(';').filter(Boolean);
    return entries.map((entry) => entry.split(':')).map(([name, count]) => ({ name, count: Number(count) }));
  }
  return route.queueDatas
    .filter((data) => data.perm & PERM_WRITE && masters.get(data.brokerName))
    .map((data) => ({ name: data.brokerName, count: data.writeQueueNums }));
}

/**
 * Returns the broker name, the queue id and the master's address of each queue.
 * @param {Route} route
 * @returns {{name: string, queueId: number, address: string}[]}
 */
function writableQueues(route) {
  const masters = new Map(route.brokerDatas.map((broker) => [broker.brokerName, broker.brokerAddrs[MASTER_ID]]));
  return queueCounts(route, masters).flatMap(({ name, count }) =>
    Array.from({ length: count }, (_, queueId) => ({ name, queueId, address: masters.get(name) ?? 'offline' })),
  );
}

for (const { name, queueId, address } of writableQueues(JSON.parse(await text(process.stdin)))) {
  console.log(`${name} ${queueId} ${address}`);
}
