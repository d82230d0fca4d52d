// The choice to make a change on all name servers, and the dialog with the result for each of them.

import { Problem, send } from '../lib/api.js';
import { comma, t } from '../lib/i18n.js';
import { html, render, useEffect, useState } from '../vendor/preact.js';
import { Badge, Icon } from './atoms.js';
import { Dialog } from './dialog.js';
import { useRead } from './states.js';

/** @typedef {{method: string, address: string, body?: unknown, headers?: Record<string, string>}} Request */
/** @typedef {{peer: string, self?: boolean, problem?: {detail?: string}}} Result */
/** @typedef {{body: {results?: Result[], departedPeers?: string[]}, etag: string|null}} Response */
/** @typedef {ReturnType<typeof useAllServers>} Choice */

/**
 * Whether a change goes to the peers too. It must not be sent before `ready`.
 * @param {boolean} possible whether its operation has the parameter fanout
 */
export function useAllServers(possible) {
  // No automatic retry, which could widen a change just before the user confirms it.
  const { data, error, retry } = useRead(possible ? 'peers' : null);
  const [wanted, setWanted] = useState(true);
  /** @type {{peer: string, state: string}[]} */
  const listed = data?.items ?? [];
  const peers = listed.filter(({ state }) => state !== 'self').map(({ peer }) => peer);
  const checked = wanted && peers.length > 0;
  return {
    peers,
    checked,
    setWanted,
    retry,
    failed: data === null && error !== null,
    ready: !possible || data !== null || error !== null,
    /** @param {string} address without a query */
    extend: (address) => (checked ? `${address}?fanout=peers` : address),
  };
}

/** @param {{choice: Choice}} props */
export function AllServers({ choice }) {
  if (!choice.ready) return null;
  const note = choice.checked
    ? t('This server and {peers}', { peers: choice.peers.join(comma()) })
    : t('This changes this server only. Repeat it on the other name servers.');
  /** @param {{currentTarget: HTMLInputElement}} event */
  const toggle = (event) => choice.setWanted(event.currentTarget.checked);
  const box = html`<label class="check">
    <input type="checkbox" checked=${choice.checked} onChange=${toggle} />${t('On all name servers')}
  </label>`;
  const failure = html`<p role="status" class="problem warn">
    <${Icon} name="warn" /><span>${t('The other name servers could not be listed.')}</span>
    <button type="button" class="btn tiny" onClick=${choice.retry}>${t('Try again')}</button>
  </p>`;
  return html`<div class="stack tight">
    ${choice.failed && failure}${choice.peers.length > 0 && box}<p class="small muted">${note}</p>
  </div>`;
}

/**
 * Names the servers on which a dry run fails. The dialog does not wait for it, because a dead peer takes seconds.
 * @param {{request: Request}} props a request to all servers
 */
export function ExpectedFailures({ request }) {
  const [failures, setFailures] = useState(/** @type {Result[]} */ ([]));
  useEffect(() => {
    send(request.method, `${request.address}&dryRun=true`, request).then(
      (response) => setFailures(resultsOf(response).filter(({ problem }) => problem)),
      () => {}, // the dialog reports this server's errors
    );
  }, [request.address]);
  return failures.map(
    (result) => html`<p key=${result.peer} class="problem warn" role="status">
      <${Icon} name="warn" />
      <span>
        <b>${t('The change would fail on {name}.', { name: nameOf(result) })}</b>
        <span class="detail">${result.problem?.detail}</span>
      </span>
    </p>`,
  );
}

/**
 * Opens the results outside of the current view, which a deletion removes.
 * @param {string} title what to say if the change has reached all servers
 * @param {Request} request
 * @param {Response} response
 */
export function showResults(title, request, response) {
  const host = document.body.appendChild(document.createElement('div'));
  const close = () => {
    render(null, host);
    host.remove();
  };
  render(html`<${Results} title=${title} request=${request} first=${response} onClose=${close} />`, host);
}

/**
 * The precondition of a repeated request: nobody has changed the key on this server since the last attempt.
 * @param {Request} request
 * @param {Response} last
 */
function conditionAfter(request, last) {
  if (Object.keys(request.headers ?? {}).length === 0) return {};
  return request.method === 'PUT' ? { 'If-Match': last.etag } : { 'If-None-Match': '*' };
}

/**
 * The results, beginning with this server's.
 * @param {Response} response
 * @returns {Result[]}
 */
function resultsOf({ body: { results = [] } }) {
  return results.some(({ self }) => self) ? results : [{ peer: '', self: true }, ...results];
}

/** @param {Result} result */
const nameOf = (result) => (result.self ? t('This server') : result.peer);

/** @param {{result: Result}} props */
function ResultRow({ result }) {
  const { problem } = result;
  const outcome = problem
    ? html`<${Badge} level="bad" icon="warn">${t('failed')}<//><p class="small muted">${problem.detail}</p>`
    : html`<${Badge} level="ok" icon="check">${t('done')}<//>`;
  return html`<tr>
    <th scope="row" class=${result.self ? 'nowrap' : 'mono nowrap'}>${nameOf(result)}</th>
    <td style=${{ whiteSpace: 'normal', overflowWrap: 'anywhere', paddingBlock: 'var(--s2)' }}>${outcome}</td>
  </tr>`;
}

/** @param {{text: string}} props */
function Alert({ text }) {
  return html`<p role="alert" class="problem bad"><${Icon} name="warn" /><span>${text}</span></p>`;
}

/** @param {{peer: string}} props */
function DepartedPeer({ peer }) {
  const text = t('{peer} has recently left DNS and does not get the change: if that node returns, repeat the command', {
    peer,
  });
  return html`<p role="status" class="problem warn"><${Icon} name="warn" /><span>${text}</span></p>`;
}

/** @param {{title: string, request: Request, first: Response, onClose: () => void}} props */
function Results({ title, request, first, onClose }) {
  const [last, setLast] = useState(first);
  const [error, setError] = useState('');
  const [busy, setBusy] = useState(false);
  const results = resultsOf(last);
  const failed = results.filter(({ problem }) => problem);

  const repeat = async () => {
    setBusy(true);
    setError('');
    try {
      const options = { body: request.body, headers: conditionAfter(request, last) };
      setLast(await send(request.method, request.address, options));
    } catch (problem) {
      const deletedEverywhere = problem instanceof Problem && /^(topic|kv)-not-found$/.test(problem.code);
      if (deletedEverywhere) setLast({ ...last, body: { results: results.map(({ peer, self }) => ({ peer, self })) } });
      else setError(/** @type {Error} */ (problem).message);
    }
    setBusy(false);
  };
  const complete = failed.length === 0;
  const counts = { n: results.length - failed.length, all: results.length };
  const heading = complete ? title : t('Changed on {n} of {all} name servers', counts);
  const names = failed.map(nameOf).join(comma());
  const again = html`<button class="btn primary" disabled=${busy}>${busy ? t('Working…') : t('Try again')}</button>`;
  return html`<${Dialog} title=${heading} onClose=${onClose} onSubmit=${repeat}>
    ${!complete && html`<${Alert} text=${t('The change failed on: {names}. It is safe to repeat.', { names })} />`}
    <table class="t">
      <thead><tr><th scope="col">${t('Name server')}</th><th scope="col">${t('Result')}</th></tr></thead>
      <tbody>${results.map((result) => html`<${ResultRow} key=${nameOf(result)} result=${result} />`)}</tbody>
    </table>
    ${last.body.departedPeers?.map((peer) => html`<${DepartedPeer} key=${peer} peer=${peer} />`)}
    ${error && html`<${Alert} text=${error} />`}
    <div class="actions">
      <button type="button" class="btn" autofocus onClick=${onClose}>${t('Close')}</button>${!complete && again}
    </div>
  <//>`;
}
