// Counts the queues that clients can use, of a topic without an order configuration. Asking the server for each
// row of a long list would be too slow, so both are tested with the cases in handlers/testdata/queues.json.
import { PERM_READ, PERM_WRITE } from './format.js';

/** @typedef {{name: string, hasMaster: boolean, masterSuspended: boolean, readsSuspended: boolean}} BrokerSet */

/**
 * The names of the broker sets that serve each kind of client.
 * @param {BrokerSet[]} sets
 */
export const servingSets = (sets) => ({
  producers: new Set(sets.filter((set) => set.hasMaster && !set.masterSuspended).map((set) => set.name)),
  consumers: new Set(sets.filter((set) => !set.readsSuspended).map((set) => set.name)),
});

/**
 * @param {import('./model.js').Queue[]} queues
 * @param {ReturnType<typeof servingSets>} serving
 */
export function usableQueues(queues, { producers, consumers }) {
  const usable = { write: 0, read: 0 };
  for (const { brokerName, perm, writeQueueNums, readQueueNums } of queues) {
    if (perm & PERM_WRITE && producers.has(brokerName)) usable.write += Math.max(0, writeQueueNums);
    if (perm & PERM_READ && consumers.has(brokerName)) usable.read += Math.max(0, readQueueNums);
  }
  return usable;
}
