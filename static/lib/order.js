// Parses and formats the order configuration of a topic, such as "broker-a:4;broker-b:4".
// It follows the server's package orderconf, and is tested with the same cases.

const MAX_INT32 = 2 ** 31 - 1;

/** @returns {{broker: string, queues: number}[]|null} null if producers cannot read the text */
export function parseOrder(text) {
  const parts = text.split(';');
  while (parts.at(-1) === '') parts.pop();
  const out = [];
  for (const part of parts) {
    const m = /^([^:]*):([+-]?\d+)$/.exec(part);
    if (!m) return null;
    const queues = Number(m[2]);
    if (queues > MAX_INT32 || queues < -MAX_INT32 - 1) return null;
    out.push({ broker: m[1], queues: Math.max(0, queues) });
  }
  return out;
}

/** The inverse of parseOrder. */
export const writeOrder = (rows) => rows.map((r) => `${r.broker}:${r.queues}`).join(';');
