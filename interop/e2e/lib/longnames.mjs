// A cluster of production size whose names have 30 to 60 characters and differ at their end.

import { Broker } from './broker.mjs';

const subjects = ['order-service-payment-callback', 'inventory-service-warehouse-stock-reservation-expired'];

export const longTopics = subjects.flatMap((subject) =>
  Array.from({ length: 40 }, (_, i) => [`${subject}${i || ''}-prod`, `${subject}${i || ''}-gray`]).flat(),
);

/** @param {number} i */
export const longBroker = (i) =>
  `${i < 40 ? 'rocketmq-trade-prod-hangzhou' : 'rocketmq-logistics-fulfilment-prod-cn-shanghai-finance'}-b${i}`;

/**
 * Registers 50 broker sets with a master and a slave each, in three zones.
 * @param {import('./server.mjs').Server} server
 */
export async function longFleet(server) {
  const fleet = [];
  for (let i = 0; i < 50; i++) {
    const topics = longTopics.filter((_, n) => n === 0 || n % 10 === i % 10);
    for (const id of [0, 1]) {
      const broker = new Broker(server.remoting, {
        cluster: i < 40 ? 'trade-production-hangzhou' : 'logistics-production-shanghai',
        name: longBroker(i),
        id,
        addr: `127.10.${100 + id}.${100 + i}:10911`,
        zone: `cn-hangzhou-${'abc'[i % 3]}`,
        timeoutMillis: 3_600_000,
      });
      fleet.push(broker);
      await broker.serve(Object.fromEntries(['TBW102', ...topics].map((topic) => [topic, {}]))).register();
    }
  }
  return fleet;
}
