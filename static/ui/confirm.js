// The confirmation before a change: its effect, its duration, its limits and the equivalent
// command. For destructive changes the user has to type the name.
import { html, useEffect, useId, useRef, useState } from '../vendor/preact.js';
import { rich, t } from '../lib/i18n.js';
import { send } from '../lib/api.js';
import { curl } from '../lib/commands.js';
import { Dialog, useIsOpen } from './dialog.js';
import { readOnly, say } from '../lib/live.js';
import { AllServers, ExpectedFailures, showResults, useAllServers } from './allservers.js';
import { Code, Icon } from './atoms.js';
import { Loading } from './states.js';
import { previewWipe } from './wipepreview.js';

const previews = { wipe: previewWipe };

/**
 * @param {object} p
 * @param {string} p.title
 * @param {any} p.text what happens, in words
 * @param {string} [p.details] more about it, folded
 * @param {string} p.action the word on the button
 * @param {boolean} [p.danger]
 * @param {string} [p.typed] what has to be typed before the button works
 * @param {{method: string, address: string, body?: any, headers?: object}} p.request
 * @param {boolean} [p.fanout] whether the request can go to all name servers
 * @param {'wipe'} [p.kind] an action that has a preview of its own
 * @param {(result: any) => any} [p.preview] draws the outcome of a dry run, which is made first
 * @param {(result: any) => string} p.done what is said afterwards
 * @param {() => void} p.onClose
 * @param {(result: any) => void} [p.onDone]
 */
export default function Confirm({ title, text, details, action, danger, typed, request, fanout, kind, preview = previews[kind], done, onClose, onDone, wide }) {
  const [name, setName] = useState('');
  const [busy, setBusy] = useState(false);
  const isOpen = useIsOpen();
  const wasClosed = useRef(false); // by the user; a view that turns empty only stops drawing the dialog
  const close = () => {
    wasClosed.current = true;
    onClose();
  };
  const [error, setError] = useState(null);
  const [dry, setDry] = useState(preview ? null : {});
  const id = useId();
  const servers = useAllServers(Boolean(fanout));
  const chosen = { ...request, address: servers.extend(request.address) };
  useEffect(() => {
    if (!preview) return;
    const address = request.address + (request.address.includes('?') ? '&' : '?') + 'dryRun=true';
    send(request.method, address, { body: request.body, headers: request.headers }).then((r) => setDry(r.body ?? {}), setError);
  }, []);
  const ready = dry !== null && servers.ready && (!typed || name.trim() === typed.trim()) && !busy;
  const submit = async () => {
    if (!ready) return;
    setBusy(true);
    setError(null);
    try {
      const response = await send(request.method, chosen.address, { body: request.body, headers: request.headers });
      // The view below may have been closed, so the message is not shown in the dialog.
      if (servers.checked) showResults(done(response.body), chosen, response);
      else say(done(response.body));
      onDone?.(response.body);
      if (!wasClosed.current) onClose(); // or it would close the next dialog
    } catch (err) {
      if (!isOpen()) say(err.message);
      setError(err);
      setBusy(false);
    }
  };
  return html`<${Dialog} title=${title} onClose=${close} onSubmit=${submit} wide=${wide}>
    <div class="prose stack">${text}</div>
    ${preview && (dry ? preview(dry) : !error && html`<${Loading} lines=${2} />`)}
    ${!readOnly.value && html`<${AllServers} choice=${servers} />`}
    ${servers.checked && html`<${ExpectedFailures} request=${chosen} />`}
    ${typed && html`<label class="field"><span id=${id}>${rich('Type {name} to confirm', { name: html`<b class="mono">${typed}</b>` })}</span>
      <input class="in mono" value=${name} onInput=${(e) => setName(e.target.value)} autofocus autocomplete="off" spellcheck=${false} /></label>`}
    ${details && html`<details><summary class="small muted">${t('Details')}</summary><p class="prose">${details}</p></details>`}
    <details><summary class="small muted">${t('Equivalent command')}</summary><${Code} text=${curl(request.method, chosen.address, request.body, request.headers)} label=${t('Equivalent command')} /></details>
    ${error && html`<p role="alert" class="problem bad"><${Icon} name="warn" /><span><b>${error.title || error.code}</b> ${error.message}${error.requestId && html` <span class="faint mono small">${error.requestId}</span>`}</span></p>`}
    <div class="actions"><button type="button" class="btn" autofocus=${!typed} onClick=${close}>${busy ? t('Close') : t('Cancel')}</button>
      <button class=${'btn primary' + (danger ? ' danger' : '')} disabled=${!ready}>${busy ? t('Working…') : action}</button></div><//>`;
}
