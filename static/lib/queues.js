// Counts the queues of a topic that clients can use.

const PERM_WRITE = 2;
const PERM_READ = 4;

/**
 * Producers need the write permission and a master, consumers the read permission and any member.
 * @param {import('./model.js').Queue[]} queues
 * @param {{masters: Set<string>, suspended: Set<string>}} brokers the names of those whose master works,
 *   and of those whose consumers are sent to a suspended member
 * @param {{broker: string, queues: number}[]|null} [order] an order configuration replaces the write queues
 */
export function usableQueues(queues, { masters, suspended }, order) {
  const usable = { write: 0, read: 0 };
  for (const { brokerName, perm, writeQueueNums, readQueueNums } of queues) {
    const ordered = order?.filter(({ broker }) => broker === brokerName).reduce((sum, row) => sum + row.queues, 0);
    if (perm & PERM_WRITE && masters.has(brokerName)) usable.write += ordered ?? writeQueueNums;
    if (perm & PERM_READ && !suspended.has(brokerName)) usable.read += readQueueNums;
  }
  return usable;
}
