// A client for the REST API. It uses relative URLs, so that any path prefix works, and throws
// one type of error.
import { effect, signal } from '../vendor/preact.js';
import { heard } from './clock.js';
import { t } from './i18n.js';
import { painted } from './paint.js';

/** Where the API begins, seen from the page. */
export const base = new URL('../api/v1/', globalThis.document?.baseURI ?? 'http://localhost/ui/').href;

// Longer than the wait in poll.js, because a read may queue behind the long polls of other tabs.
const maxSilenceMillis = 30_000;
const connectionsPerServer = 6;

/** True while the sign-in page is open, at the server's or the user's request. */
export const signedOut = signal(false);

// The page closes by itself only if a refused read has opened it.
let wasReadRefused = false;
effect(() => { if (!signedOut.value) wasReadRefused = false; });

/** True while a proxy refuses requests, usually because its own session has ended. */
export const refusedByProxy = signal(false);

/** What to do about refusedByProxy. */
export const proxyAdvice = () => t('A proxy in front of the server refused the request. Reload the page to sign in there again. If only changes fail, let the proxy pass PUT, PATCH and DELETE.');

// Some proxies remove the server's headers, so a missing one proves nothing until one has arrived.
let hasSeenEpoch = false;

/**
 * Whether a successful response is a gateway's own. Some refuse a request with a page or with JSON, and the status 200.
 * The content type proves nothing, because many relays label any text as HTML.
 * @param {string} method
 * @param {Response} response
 * @param {string} text its body
 */
export function isForeignSuccess(method, response, text) {
  if (!response.ok || response.headers.has('Namesrv-Epoch')) return false;
  const isPage = text.trimStart().startsWith('<');
  return isPage || (hasSeenEpoch && method !== 'GET');
}

/**
 * Whether a response is a proxy's refusal. The API redirects nowhere, and refuses with a problem.
 * @param {Response} response
 * @param {boolean} [asText] whether the request asked for the text form, which problems have too
 */
function isProxyRefusal(response, asText) {
  if (response.type === 'opaqueredirect') return true;
  const type = response.headers.get('Content-Type') ?? '';
  const isProblem = type.startsWith('application/problem+json') || (asText && type.startsWith('text/plain'));
  return [401, 403, 405].includes(response.status) && !isProblem;
}

/** Who we are: {principal, role}; null until known. */
export const me = signal(/** @type {import('./types.js').Identity|null} */ (null));

/** An answer that was no success, as the server explained it. */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail || body.title || `HTTP ${status}`);
    this.status = status;
    this.code = body.code ?? (status ? 'http-' + status : 'unreachable');
    this.title = body.title ?? '';
    this.requestId = String(body.instance ?? '').replace(/^urn:request:/, '');
    this.errors = body.errors ?? [];
    this.suggestions = body.suggestions ?? [];
    this.checks = body.checks; // of a probe that fails
  }
}

/**
 * Whether the same read may succeed later.
 * @param {Problem|null} [error]
 */
export const isTemporary = (error) => Boolean(error) && (error.status === 0 || error.status === 429 || error.status >= 500);

/** Joins path segments; each may hold any character. */
export const path = (...segments) => segments.map(encodeURIComponent).join('/');

/**
 * Whether browsers remove a name from a path, even if it is escaped.
 * @param {string} name
 */
export const isDotSegment = (name) => name === '.' || name === '..';

/**
 * Resolves an address without removing dot segments, except those at its start.
 * @param {string} address relative to the API's base
 */
export function locate(address) {
  const rest = address.replace(/^(\.\.\/)+/, '');
  const root = new URL(address.slice(0, address.length - rest.length), base).href;
  const hasDots = rest.split('?')[0].split('/').some(isDotSegment);
  return { url: hasDots ? root + rest : new URL(address, base).href, hasDots };
}

/**
 * The URL of a request. It refuses one that the browser would send to another resource, such as
 * kv/../drain, the key "drain" in the namespace "..".
 * @param {string} address relative to the API's base
 */
export function urlOf(address) {
  const { url, hasDots } = locate(address);
  if (!hasDots) return url;
  throw new Problem(400, { code: 'malformed-path', detail: t('A browser cannot send the names “.” and “..”. Use curl instead.') });
}

/**
 * Whether a name can be a segment of a path. A few that peers may register cannot; those
 * are asked for by query, where there is such a form.
 */
export const addressable = (name) => !isDotSegment(name) && !/[/\u0000-\u001f\u007f]/.test(name);

/**
 * What to say of a change that got no response. It is empty for other requests.
 * @param {string} method
 * @param {string} address
 */
export function unansweredAdvice(method, address) {
  const isChange = method !== 'GET' && !/^session|[?&]dryRun=true/.test(address);
  return isChange ? t('The server did not respond. The change may have been applied: reload the page to check.') : '';
}

let dropping = null;

/** Connections go silent together. The browser closes one only when a request on it is aborted. */
function dropSilentConnections() {
  const probe = () => fetch(base + 'version', { method: 'HEAD', cache: 'no-store', redirect: 'manual', signal: AbortSignal.timeout(1000) });
  dropping ??= Promise.allSettled(Array.from({ length: connectionsPerServer }, probe)).then(() => { dropping = null; });
  return dropping;
}

/**
 * Fetches a response and its text. A read fails when the server is silent for too long, for which
 * a browser needs many minutes. Changes have no limit, and the feed watches long polls.
 * @param {URL} url
 * @param {RequestInit} request
 */
async function fetchText(url, request) {
  const hasLimit = request.method === 'GET' && !url.searchParams.has('wait');
  // AbortSignal.any would exclude Chromium before 116, Firefox before 124 and Safari before 17.4.
  const control = new AbortController();
  const abort = () => control.abort();
  request.signal?.throwIfAborted();
  request.signal?.addEventListener('abort', abort);
  let timer;
  const restartTimer = () => {
    clearTimeout(timer);
    if (hasLimit) timer = setTimeout(abort, maxSilenceMillis);
  };
  try {
    restartTimer();
    const res = await fetch(url, { ...request, signal: control.signal });
    const date = Date.parse(res.headers.get('Date') ?? '');
    // The header has whole seconds; add half a second to halve the error.
    if (date) heardRoughly(date + 500);
    const progress = res.clone().body?.getReader();
    do restartTimer();
    while (progress && !(await progress.read()).done);
    return { res, text: await res.text() };
  } finally {
    clearTimeout(timer);
    request.signal?.removeEventListener('abort', abort);
    if (control.signal.aborted && !request.signal?.aborted) await dropSilentConnections();
  }
}

/**
 * Sends a request. Resolves to {status, body, etag, epoch}; rejects with a Problem.
 * @param {string} method
 * @param {string} address relative to the API's base
 * @param {{body?: any, type?: string, headers?: object, signal?: AbortSignal, text?: boolean}} [o]
 * @returns {Promise<{status: number, body: any, etag: string|null, epoch: string|null}>}
 */
export async function send(method, address, o = {}) {
  const headers = { Accept: o.text ? 'text/plain' : 'application/json', 'Accept-Language': document.documentElement.lang, ...o.headers };
  let body;
  if (o.body !== undefined) {
    headers['Content-Type'] = o.type ?? 'application/json';
    body = typeof o.body === 'string' && o.type === 'text/plain' ? o.body : JSON.stringify(o.body);
  }
  const url = new URL(urlOf(address));
  const advice = unansweredAdvice(method, address);
  const request = { method, headers, body, signal: o.signal, credentials: 'same-origin', redirect: 'manual' };
  const { res, text } = await fetchText(url, request).catch(() => {
    o.signal?.throwIfAborted();
    refusedByProxy.value = false;
    throw new Problem(0, { detail: advice || t('The server cannot be reached') });
  });
  const epoch = res.headers.get('Namesrv-Epoch');
  if (epoch) hasSeenEpoch = true;
  refusedByProxy.value = isProxyRefusal(res, o.text) || isForeignSuccess(method, res, text);
  if (refusedByProxy.peek()) throw new Problem(0, { code: 'proxy-refused', detail: proxyAdvice() });
  const isJSON = /json/.test(res.headers.get('Content-Type') ?? '') || (!o.text && text.startsWith('{"'));
  let parsed = text && isJSON ? parseResponse(text) : text;
  if (res.ok || res.status === 304) return { status: res.status, body: parsed, etag: res.headers.get('ETag'), epoch };
  if (res.status === 401) {
    wasReadRefused ||= method === 'GET';
    signedOut.value = true;
  }
  if (advice && res.status >= 500 && !parsed?.code) parsed = { detail: advice }; // a proxy has stopped waiting
  throw new Problem(res.status, typeof parsed === 'object' && parsed ? parsed : { detail: text.slice(0, 300) });
}

/**
 * The body of a GET. It is not sent before the first view is on the screen, which sending it
 * would delay.
 */
export async function get(address, signal) {
  await painted;
  return (await send('GET', address, { signal })).body;
}

/**
 * Learns who we are.
 * @returns {Promise<'yes'|'no'|'unreachable'>} whether we may read here
 */
export async function whoami() {
  try {
    me.value = (await send('GET', 'whoami')).body;
    const mayRead = me.value.role !== 'none';
    wasReadRefused ||= !mayRead;
    if (wasReadRefused) signedOut.value = !mayRead;
    return mayRead ? 'yes' : 'no';
  } catch (err) {
    return err.status === 401 ? 'no' : 'unreachable';
  }
}

/**
 * Parses a JSON response, and converts the forms of a server with legacy.forms to the current ones.
 * @param {string} text
 * @returns {any}
 */
function parseResponse(text) {
  if (!/"state":"expired"|"mayReturnFrom":\[\{/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (key, value) => {
    if (key === 'mayReturnFrom' && Array.isArray(value)) return value.map((broker) => broker.brokerName);
    const isGoneMember = value?.state === 'expired' && typeof value.brokerId === 'number';
    return isGoneMember ? { ...value, state: 'gone' } : value;
  });
}

let knowsTime = false;
function heardRoughly(millis) {
  // Used only until the feed reports the time in milliseconds.
  if (knowsTime) return;
  if (Math.abs(millis - Date.now()) > 1500) heard(millis);
  knowsTime = true;
}
