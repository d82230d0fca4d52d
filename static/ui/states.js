// Placeholders for views without data: loading, empty, nothing found, failed, not permitted.
// And a hook that reads lists that are not in the feed.
import { html, useEffect, useMemo, useRef, useState } from '../vendor/preact.js';
import { get, isTemporary, Problem, proxyAdvice, refusedByProxy } from '../lib/api.js';
import { beat } from '../lib/clock.js';
import { gap, language, t } from '../lib/i18n.js';
import { connected, readOnly } from '../lib/live.js';
import { Code, Go, Icon } from './atoms.js';
import { useIncomplete } from './sources.js';

/** Grey lines, after a moment: what is there at once needs none. */
export function Loading({ lines = 6 }) {
  return html`<div class="skeleton" role="status"><span class="sr">${t('Loading…')}</span>${Array.from({ length: lines }, (_, i) => html`<i key=${i} style=${{ width: 90 - (i * 17) % 45 + '%' }} />`)}</div>`;
}

/** A large quiet message; `page` if it stands for a whole page. */
export function Blank({ icon = 'info', title, text, page, children }) {
  return html`<div class="blank"><${Icon} name=${icon} size="36" /><${page ? 'h1' : 'h2'} tabindex="-1">${title}<//>${text && html`<p>${text}</p>`}${children}</div>`;
}

/** Shown instead of topics that the server lists only with a credential. */
export function TopicsHidden() {
  return html`<div class="card"><${Blank} icon="lock" title=${t('Topics are hidden')}
    text=${t('This server lists topics only for users who are signed in.')} /></div>`;
}

/** No broker yet: the one line a broker needs. */
export function NoBrokers() {
  const { data } = useGet(readOnly.value ? null : 'version');
  if (readOnly.value) return html`<${Blank} icon="brokers" title=${t('No broker has registered yet')} text=${t('The name servers that this console reads have no brokers or are not responding. See the overview.')} />`;
  if (!data) return null;
  const address = data.addresses.remote ?? data.addresses.local;
  return html`<${Blank} icon="brokers" title=${t('No broker has registered yet')} text=${t('Add this line to the configuration of a broker. The broker appears here within seconds of its start.')}>
    <${Code} text=${'namesrvAddr=' + address} label=${t('Line for broker.conf')} />
    <${Go} to=${[]}>${t('Or register a broker over REST: see the first steps')}<//><//>`;
}

/** Filters that match nothing. */
export function NoMatch({ total, onClear }) {
  return html`<${Blank} icon="search" title=${t('Nothing matches')} text=${t('None of {n} match these filters.', { n: total })}>
    <button type="button" class="btn" onClick=${onClear}>${t('Clear filters')}</button><//>`;
}

/** The button "Try again", which presses itself when the server is back. */
export function Again({ onRetry, tiny }) {
  const here = connected.value;
  const was = useRef(here);
  useEffect(() => {
    if (here && !was.current) onRetry();
    was.current = here;
  }, [here]);
  return html`<button type="button" class=${tiny ? 'btn tiny' : 'btn'} onClick=${onRetry}>${t('Try again')}</button>`;
}

/** An answer that was no success, in the server's words. */
export function Failed({ error, page, onRetry }) {
  if (error.code === 'proxy-refused' || (error.status === 0 && refusedByProxy.value)) {
    return html`<${Blank} page=${page} icon="lock" title=${t('Request failed')} text=${proxyAdvice()}>
      <button type="button" class="btn primary" onClick=${() => location.reload()}>${t('Reload')}</button><//>`;
  }
  if (error.status === 403) return html`<${Blank} page=${page} icon="lock" title=${t('Your role does not allow this')} text=${error.message} />`;
  const absent = error.code === 'no-such-endpoint';
  return html`<${Blank} page=${page} icon="warn" title=${absent ? t('Not available') : error.status === 0 ? t('The server cannot be reached') : error.title || t('Request failed')}
    text=${absent ? t('This server does not support this feature.') : error.status === 0 ? t('It may be restarting, or the network may be down. This page tries again when the server is back.') : error.message}>
    ${!absent && html`<p class="faint small">${error.code}${error.requestId && html` · <span class="mono">${error.requestId}</span>`}</p>`}
    ${!absent && onRetry && html`<${Again} onRetry=${onRetry} />`}<//>`;
}

/**
 * Reads an address, and again when it, the language or one of deps changes. What was read stays until
 * something newer is there; a failed re-read is told beside it, not instead of it.
 * @param {string|null} address null reads nothing
 * @param {unknown[]} [deps]
 * @param {typeof get} [read]
 * @returns {{data: any, error: Problem|null, loading: boolean, at: number, retry: () => void}}
 */
export function useRead(address, deps = [], read = get) {
  const [state, setState] = useState({ data: null, error: null, loading: true, at: 0, of: null });
  const [again, setAgain] = useState(0);
  const reader = useMemo(() => ({ control: new AbortController(), busy: false, due: false }), [address, again, language.value]);
  useEffect(() => () => reader.control.abort(), [reader]);
  // A change of deps waits for the running read. On a slow link, it could abort every attempt.
  const readWhileDue = async () => {
    const { signal } = reader.control;
    reader.busy = true;
    while (reader.due && !signal.aborted) {
      reader.due = false;
      setState((s) => {
        // At first this is already the state; the same object causes no redraw.
        if (s.loading && (s.of === address || s.of === null)) return s;
        return { ...s, loading: true, ...(s.of === address ? {} : { data: null, error: null }) };
      });
      const result = await read(address, signal).then(
        (data) => ({ data, error: null, at: Date.now() }),
        (error) => ({ error: error instanceof Problem ? error : new Problem(0, { detail: String(error) }) }));
      if (!signal.aborted) setState((s) => ({ ...s, ...result, loading: false, of: address }));
    }
    reader.busy = false;
  };
  useEffect(() => {
    reader.due = address !== null;
    if (!reader.busy) readWhileDue();
  }, [reader, ...deps]);
  const mine = state.of === address;
  useIncomplete(mine && isTemporary(state.error));
  return { data: mine ? state.data : null, error: mine ? state.error : null, loading: state.loading, at: state.at, retry: () => setAgain((n) => n + 1) };
}

/**
 * Calls retry within five seconds of each temporary failure.
 * @param {Problem|null} error
 * @param {() => void} retry
 */
export function useRetry(error, retry) {
  const failedAt = useMemo(() => beat.peek(), [error]);
  const isDue = isTemporary(error) && connected.value && beat.value !== failedAt;
  useEffect(() => { if (isDue) retry(); }, [isDue, error]);
}

/**
 * As useRead, and again after a temporary failure.
 * @type {typeof useRead}
 */
export function useGet(address, deps, read) {
  const got = useRead(address, deps, read);
  useRetry(got.loading ? null : got.error, got.retry);
  return got;
}

/**
 * As useRead, and again every five seconds, or later if an answer takes longer. It rests while the
 * page is paused, hidden or offline.
 */
export function usePolled(address) {
  const last = useRef({ loading: true, beat: 0 });
  const now = address !== null && connected.value && beat.value;
  if (now && !last.current.loading) last.current.beat = now;
  const got = useRead(address, [last.current.beat]);
  last.current.loading = got.loading;
  return got;
}

/** Above what was read before: that reading it again failed. */
export const Reread = ({ error, onRetry }) => html`<div class="banner" role="status"><${Icon} name="warn" /><span>${t('Refresh failed. Showing the previous result.')}${gap()}${error.message}</span><${Again} onRetry=${onRetry} tiny /></div>`;

/** The usual three answers of useGet, so that views only write the fourth. */
export function Got({ from, children, lines }) {
  if (from.data !== null) {
    return html`${from.error && html`<${Reread} error=${from.error} onRetry=${from.retry} />`}${children(from.data)}`;
  }
  if (from.error) return html`<${Failed} error=${from.error} onRetry=${from.retry} />`;
  return html`<${Loading} lines=${lines} />`;
}
