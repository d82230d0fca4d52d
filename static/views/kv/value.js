// Reads and writes the value of a key. Writes are conditional, so they never overwrite somebody else's change.

import { Problem, send } from '../../lib/api.js';
import { bytes } from '../../lib/format.js';
import { t } from '../../lib/i18n.js';
import { say, store } from '../../lib/live.js';
import { showResults } from '../../ui/allservers.js';
import { useGet } from '../../ui/states.js';
import { useEffect, useRef, useState } from '../../vendor/preact.js';

/**
 * A value on the server; null if the key is not set.
 * @typedef {{value: string|null, etag?: string|null, revision?: string}} Version
 */

/** @typedef {{name: string, address: string, servers: import('../../ui/allservers.js').Choice}} Target */

/** @param {string} value */
export const sizeText = (value) => bytes(new TextEncoder().encode(value).length);

/**
 * @param {string} address
 * @param {AbortSignal} [signal]
 * @returns {Promise<Version>}
 */
async function readValue(address, signal) {
  try {
    const { body, etag } = await send('GET', address, { signal });
    return { value: body.value, etag, revision: body.revision };
  } catch (error) {
    if (error instanceof Problem && error.code === 'kv-not-found') return { value: null };
    throw error;
  }
}

/**
 * Resolves to the saved version, or to the one that conflicts with it.
 * @param {Target} target
 * @param {string} value
 * @param {Version} [base] the version to replace; without one, the key must not exist
 * @returns {Promise<{saved: boolean, version: Version}>}
 */
async function writeValue({ name, address, servers }, value, base) {
  /** @type {Record<string, string>} */
  const headers = base?.etag ? { 'If-Match': base.etag } : { 'If-None-Match': '*' };
  const request = { method: 'PUT', address: servers.extend(address), body: { value }, headers };
  try {
    const response = await send(request.method, request.address, request);
    const news = t('Saved {key}.', { key: name });
    if (servers.checked) showResults(news, request, response);
    else say(news);
    return { saved: true, version: { value, etag: response.etag, revision: response.body.revision } };
  } catch (error) {
    if (error instanceof Problem && error.status === 412) return { saved: false, version: await readValue(address) };
    throw error;
  }
}

/**
 * Follows a key on the server. The last version stays if a later read fails.
 * @param {string} address
 */
export function useStoredValue(address) {
  const { data, error, retry } = useGet(address, [store.kvMoved.value], readValue);
  /** @type {Version|undefined} */
  const stored = data ?? undefined;
  const lastWithValue = useRef('');
  if (stored && stored.value !== null) lastWithValue.current = address;
  const neverSet = stored !== undefined && lastWithValue.current !== address;
  return { stored, neverSet, error, reload: retry };
}

/**
 * The text being edited and the version it is based on. It follows the server until the user types.
 * @param {Target} target
 * @param {Version|undefined} stored undefined for a new key
 * @param {() => void} onSaved
 * @param {{text: string, base?: Version}} [resumed] a draft to continue
 */
export function useDraft(target, stored, onSaved, resumed) {
  const [text, setText] = useState(resumed?.text ?? stored?.value ?? '');
  const [base, setBase] = useState(resumed ? resumed.base : stored);
  const [conflict, setConflict] = useState(/** @type {Version|null} */ (null));
  const [error, setError] = useState(/** @type {Problem|null} */ (null));
  const [busy, setBusy] = useState(false);
  const dirty = text !== (base?.value ?? '');
  const outdated = stored !== undefined && stored.etag !== base?.etag;
  useEffect(() => {
    if (outdated && !dirty && stored.value !== null) {
      setBase(stored);
      setText(stored.value);
    }
  }, [stored?.etag]);

  /** @param {Version} version */
  const resetTo = (version) => {
    setText(version.value ?? '');
    setBase(version);
    setConflict(null);
  };

  /** @param {Version} [replaced] */
  const saveOver = async (replaced) => {
    setBusy(true);
    setError(null);
    try {
      const { saved, version } = await writeValue(target, text, replaced);
      setConflict(saved ? null : version);
      if (saved) {
        setBase(version);
        onSaved();
      }
    } catch (problem) {
      setError(/** @type {Problem} */ (problem));
    }
    setBusy(false);
  };
  return { text, base, conflict, error, busy, dirty, outdated, setText, setConflict, resetTo, saveOver };
}
