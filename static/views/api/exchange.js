// Sends a request as the user wrote it, and reports the response while it arrives, so that streams can be tried too.

import { isForeignSuccess, Problem, proxyAdvice, unansweredAdvice, urlOf } from '../../lib/api.js';
import { t } from '../../lib/i18n.js';
import { useEffect, useRef, useState } from '../../vendor/preact.js';

/** @typedef {{method: string, address: string, headers: Record<string, string>, body?: string}} Call */
/** @typedef {{status: number, headers: [string, string][], text: string}} Reply */
/** @typedef {{busy?: boolean, reply?: Reply, error?: string}} Exchange */

// Reading stops after this many characters, because a stream has no end.
const MAX_READ = 2_000_000;

/**
 * @param {Call} call
 * @param {AbortSignal} signal
 * @param {(reply: Reply) => void} onProgress
 */
async function perform({ method, address, headers, body }, signal, onProgress) {
  const request = new Request(urlOf(address), {
    method,
    headers: { 'Accept-Language': document.documentElement.lang, ...headers },
    body,
    signal,
    cache: 'no-store', // the browser would turn 304 into 200
  });
  const response = await fetch(request).catch(() => {
    throw new Problem(0, { detail: unansweredAdvice(method, address) || t('The server cannot be reached') });
  });
  const head = { status: response.status, headers: [...response.headers] };
  let text = '';
  onProgress({ ...head, text });
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  while (reader) {
    const { done, value } = await reader.read();
    if (done) break;
    text += value;
    onProgress({ ...head, text });
    if (text.length > MAX_READ) return reader.cancel();
  }
  // A read may ask for a value as text, which can be a page.
  if (method !== 'GET' && isForeignSuccess(method, response, text)) throw new Problem(0, { detail: proxyAdvice() });
}

/** The last request of a form. Sending another, or closing the form, cancels it. */
export function useExchange() {
  const [state, setState] = useState(/** @type {Exchange} */ ({}));
  const running = useRef(/** @type {AbortController|null} */ (null));
  useEffect(() => () => running.current?.abort(), []);

  /** @param {Call} call */
  const send = async (call) => {
    running.current?.abort();
    const control = new AbortController();
    running.current = control;
    /** @param {Exchange} patch */
    const update = (patch) => {
      if (!control.signal.aborted) setState((last) => ({ ...last, ...patch }));
    };
    setState({ busy: true });
    try {
      await perform(call, control.signal, (reply) => update({ reply }));
    } catch (error) {
      update({ error: /** @type {Error} */ (error).message });
    }
    update({ busy: false });
  };
  const stop = () => {
    running.current?.abort();
    setState((last) => ({ ...last, busy: false }));
  };
  return { ...state, send, stop };
}
