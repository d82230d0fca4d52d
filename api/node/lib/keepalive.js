// The registration of a broker on all nodes, by the rules of api/nodes.go and api/takeover.go.
/** @import { FingerpostError, KeepAliveOptions } from '../index.js' */
/** @import { Lease } from './lease.js' */
import { combine } from './errors.js';
import { childController, notifySafely, sleep } from './tasks.js';

/**
 * @param {Lease[]} leases one for each node
 * @param {KeepAliveOptions} options
 */
export async function keepAlive(leases, options) {
  const controller = childController(options.signal);
  const { signal } = controller;
  /** @type {FingerpostError | undefined} */
  let verdict;

  function endIfRefused() {
    const refusals = leases.flatMap((lease) => lease.refusal ?? []);
    if (refusals.length > leases.length / 2 && !signal.aborted) {
      verdict = combine(refusals);
      controller.abort();
    }
  }

  /** @param {Lease} lease */
  async function keep(lease) {
    while (!signal.aborted) {
      const { error, delay } = await lease.renew((again) => mayRegister(lease, leases, again), signal);
      endIfRefused();
      if (signal.aborted) break;
      notifySafely(() => options.notify?.(lease.node.url, error));
      // If the withdrawal fails, it is repeated after the next heartbeat.
      if (!error && mustWithdraw(lease, leases)) await lease.unregister();
      await sleep(delay, signal);
    }
    const error = await lease.unregister();
    if (error && !verdict) notifySafely(() => options.notify?.(lease.node.url, error));
  }

  await Promise.all(leases.map(keep));
  if (verdict) throw verdict;
}

/**
 * Reports whether no node reports a takeover. A restarted node would accept a replaced instance.
 *
 * A first attempt is meant to take over. Before a later one, the other nodes are asked, because their heartbeats may
 * not be due yet. On a node that never had the broker, a conflict is with a predecessor.
 * @param {Lease} lease
 * @param {Lease[]} leases
 * @param {boolean} again
 */
async function mayRegister(lease, leases, again) {
  if (leases.some((other) => other.takenOver)) return false;
  if (!again) return true;
  const others = leases.filter((other) => other !== lease && other.heldAt > -Infinity);
  const reports = await Promise.all(others.map((other) => other.reportsTakeover()));
  return !reports.includes(true);
}

/**
 * Reports whether a registration may have come after a takeover, and must give way to it. An instance that holds more
 * nodes than it has lost stays, because the other one may be dead.
 * @param {Lease} lease
 * @param {Lease[]} leases
 */
function mustWithdraw(lease, leases) {
  const lost = leases.filter((other) => other.takenOver);
  const held = leases.filter((other) => other.holds);
  return lost.length >= held.length && lost.some((other) => other.heldAt <= lease.registeredAt);
}
