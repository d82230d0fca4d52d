// A large installation: 100 broker sets with long, similar names in three zones and four clusters,
// and 20,000 topics.

import { Broker } from './broker.mjs';

export const SETS = 100;
const TOPICS = 20_000;
const CLUSTERS = ['Trade', 'Payment', 'Logistics', 'Search'];

/** @param {number} index */
export const setName = (index) => `rocketmq-production-broker-${index}`;

/**
 * Registers a master and a slave for each set. The topic Everywhere is on all sets, every other topic on one.
 * @param {{remoting: string}} server
 * @returns {Promise<Broker[]>}
 */
export async function registerZones(server) {
  const fleet = [];
  for (let set = 0; set < SETS; set++) {
    /** @type {Record<string, object>} */
    const topics = { Everywhere: {} };
    for (let topic = set; topic < TOPICS - 1; topic += SETS) topics[`OrderStatusChanged-${topic}`] = {};
    for (const id of [0, 1]) {
      const broker = new Broker(server.remoting, {
        cluster: CLUSTERS[set % CLUSTERS.length],
        name: setName(set),
        id,
        addr: `127.100.${100 + id}.${100 + set}:10911`,
        zone: `az-${set % 3}`,
      });
      await broker.serve(topics).register();
      fleet.push(broker.live());
    }
  }
  return fleet;
}
