// The package's error.
/** @import * as api from '../index.js' */

export const FOREIGN_ANSWER = 'foreign-answer';

/** @implements {api.FingerpostError} */
export class FingerpostError extends Error {
  name = 'FingerpostError';

  /**
   * @param {string} message
   * @param {{code?: string | null, status?: number | null, temporary?: boolean, cause?: unknown}} details
   */
  constructor(message, details = {}) {
    super(message, details);
    this.code = details.code ?? null;
    this.status = details.status ?? null;
    this.temporary = details.temporary ?? true;
  }
}

/**
 * The milliseconds of a response's Retry-After header, which are no public part of its error.
 * @type {WeakMap<FingerpostError, number>}
 */
export const retryAfter = new WeakMap();

/**
 * Returns an error with all messages, and the code of a refusal or else of the first response.
 * @param {FingerpostError[]} errors
 */
export function combine(errors) {
  const main = errors.find((error) => !error.temporary) ?? errors.find((error) => error.code) ?? errors[0];
  return new FingerpostError(errors.map((error) => error.message).join('\n'), main);
}

/**
 * Returns the failure of a request, and throws anything else again.
 * @param {unknown} thrown
 */
export function asFailure(thrown) {
  if (thrown instanceof FingerpostError) return thrown;
  throw thrown;
}

/**
 * Reports whether the node itself, and not a proxy, has responded with 404.
 * @param {FingerpostError} error
 */
export const isNotFound = (error) => error.status === 404 && error.code !== FOREIGN_ANSWER;

/**
 * Reports whether the node itself, and not a proxy, has responded with 409.
 * @param {FingerpostError} error
 */
export const isConflict = (error) => error.status === 409 && error.code !== FOREIGN_ANSWER;
