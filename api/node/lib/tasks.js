// What the loops that run in the background have in common.
import { setMaxListeners } from 'node:events';
import { setTimeout } from 'node:timers/promises';

/**
 * Returns a controller that is aborted with a signal. Abort it after use, which removes its listener.
 * @param {AbortSignal} [parent]
 */
export function childController(parent) {
  const controller = new AbortController();
  setMaxListeners(Number.MAX_SAFE_INTEGER, controller.signal);
  const abort = () => controller.abort(parent?.reason);
  parent?.addEventListener('abort', abort);
  controller.signal.addEventListener('abort', () => parent?.removeEventListener('abort', abort));
  if (parent?.aborted) abort();
  return controller;
}

/**
 * Resolves after a time, or when the signal is aborted.
 * @param {number} millis
 * @param {AbortSignal} signal
 */
export async function sleep(millis, signal) {
  await setTimeout(Math.max(millis, 0), null, { signal }).catch(() => {});
}

/**
 * Runs the caller's function, whose failure must stop neither heartbeats nor long polls.
 * @param {() => unknown} call
 */
export async function notifySafely(call) {
  try {
    await call();
  } catch (error) {
    const detail = error instanceof Error ? error.stack : String(error);
    process.emitWarning('notify has failed', { type: 'FingerpostWarning', detail });
  }
}
