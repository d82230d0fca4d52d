// Counts the queues of a topic that clients can use.

const PERM_WRITE = 2;
const PERM_READ = 4;

/**
 * Producers need the write permission and a master, consumers the read permission.
 * @param {import('./model.js').Queue[]} queues
 * @param {Set<string>} masters the names of the brokers that have a master
 */
export function usableQueues(queues, masters) {
  const usable = { write: 0, read: 0 };
  for (const { brokerName, perm, writeQueueNums, readQueueNums } of queues) {
    if (perm & PERM_WRITE && masters.has(brokerName)) usable.write += writeQueueNums;
    if (perm & PERM_READ) usable.read += readQueueNums;
  }
  return usable;
}
