// Counts the queues of a topic that clients can use.

const PERM_WRITE = 2;
const PERM_READ = 4;

/**
 * Producers need the write permission and a master, consumers the read permission.
 * @param {import('./model.js').Queue[]} queues
 * @param {Set<string>} masters the names of the brokers that have a master
 * @param {{broker: string, queues: number}[]|null} [order] an order configuration replaces the write queues
 */
export function usableQueues(queues, masters, order) {
  const usable = { write: 0, read: 0 };
  for (const { brokerName, perm, writeQueueNums, readQueueNums } of queues) {
    const ordered = order?.filter(({ broker }) => broker === brokerName).reduce((sum, row) => sum + row.queues, 0);
    if (perm & PERM_WRITE && masters.has(brokerName)) usable.write += ordered ?? writeQueueNums;
    if (perm & PERM_READ) usable.read += readQueueNums;
  }
  return usable;
}
