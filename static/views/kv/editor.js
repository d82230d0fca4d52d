// The form that creates, changes and deletes a key.

import { deleteKey } from '../../lib/actions.js';
import { path as apiPath, signedOut } from '../../lib/api.js';
import { curl, userShell } from '../../lib/commands.js';
import { t } from '../../lib/i18n.js';
import { isAdmin } from '../../lib/live.js';
import { go, href } from '../../lib/router.js';
import { powerShell } from '../../lib/shell.js';
import { AllServers, useAllServers } from '../../ui/allservers.js';
import { Code, Icon, Name, withValue } from '../../ui/atoms.js';
import { Lazy } from '../../ui/lazy.js';
import { Blank, Failed, Loading, Reread } from '../../ui/states.js';
import { html, useEffect, useState } from '../../vendor/preact.js';
import { Conflict } from './conflict.js';
import { OrderForm } from './order.js';
import { sizeText, useDraft, useStoredValue } from './value.js';

/** @typedef {import('./value.js').Version} Version */
/** @typedef {ReturnType<typeof useDraft>} Draft */
/** @typedef {import('../../ui/allservers.js').Choice} Choice */
/** @typedef {{ns: string, name: string}} Key */

const ORDER_NAMESPACE = 'ORDER_TOPIC_CONFIG';

/**
 * What the editor held when the sign-in page replaced it. `of` is the key that it was opened for.
 * @type {{of: string, key: Key, text: string, base?: Version}|undefined}
 */
let interrupted;

const NOT_BLANK = '.*\\S.*';

const loadConfirm = () => import('../../ui/confirm.js');

/** @param {Key} props */
export function StoredKey({ ns, name }) {
  const { stored, neverSet, error, reload } = useStoredValue(apiPath('kv', ns, name));
  if (neverSet) return html`<${NotSet} name=${name} />`;
  if (!stored) return error ? html`<${Failed} error=${error} onRetry=${reload} />` : html`<${Loading} lines=${3} />`;
  // The editor stays whatever a later read returns: the user may be typing.
  return html`${error && html`<${Reread} error=${error} onRetry=${reload} />`}
    <${Editor} ns=${ns} name=${name} stored=${stored} reload=${reload} />`;
}

/**
 * Pasted names often bring a space, which no list would show. Existing names keep theirs.
 * @param {string} typed
 * @param {string} original
 */
const trimIfEdited = (typed, original) => (typed === original ? typed : typed.trim());

/** @param {Key & {stored?: Version, reload?: () => void}} props without stored, it creates a key */
export function Editor({ ns, name, stored, reload }) {
  const of = JSON.stringify([ns, name]);
  const resumed = interrupted?.of === of ? interrupted : undefined;
  const [typed, setTyped] = useState(resumed?.key ?? { ns: ns || ORDER_NAMESPACE, name });
  const key = { ns: trimIfEdited(typed.ns, ns), name: trimIfEdited(typed.name, name) };
  const [deletion, setDeletion] = useState(/** @type {ReturnType<typeof deleteKey>|null} */ (null));
  const address = apiPath('kv', key.ns, key.name);
  const servers = useAllServers(isAdmin.value);
  const onSaved = () => (stored ? reload?.() : go(['kv', key.ns, key.name]));
  const draft = useDraft({ name: key.name, address, servers }, stored, onSaved, resumed);
  useEffect(() => {
    interrupted = undefined;
    return () => {
      if (signedOut.peek() && draft.dirty) interrupted = { of, key, text: draft.text, base: draft.base };
    };
  });
  if (stored?.value === null && !draft.dirty) return html`<${NotSet} name=${name} />`;

  /** @param {Event} event */
  const submit = (event) => {
    event.preventDefault();
    draft.saveOver(draft.base);
  };
  /** @param {Partial<Key>} patch */
  const rename = (patch) => {
    setTyped((last) => ({ ...last, ...patch }));
    draft.setConflict(null);
  };
  /** @param {Version} theirs */
  const takeTheirs = (theirs) => {
    draft.resetTo(theirs);
    if (theirs.value === null) go(['kv', key.ns]);
    else if (!stored) go(['kv', key.ns, key.name]);
  };
  const admin = isAdmin.value;
  const valueError = valueErrorOf(draft.error);
  const actions = html`<${Actions} ns=${ns} address=${address} draft=${draft} stored=${stored} servers=${servers}
    onDelete=${() => setDeletion(deleteKey(ns, name, draft.base?.etag))} />`;
  const confirmation = html`<${Lazy} load=${loadConfirm} ...${deletion}
    onClose=${() => setDeletion(null)} onDone=${() => go(['kv', ns])} />`;
  return html`<form class="card" onSubmit=${submit}>
    <header>
      <h2>${stored ? html`<${Name} of=${name} />` : t('New key')}</h2>
      ${stored && html`<span class="faint mono small">${draft.base?.revision}</span>`}
    </header>
    <div class="body stack">
      ${!stored && html`<${KeyFields} ...${typed} onChange=${rename} />`}
      ${key.ns === ORDER_NAMESPACE && html`<${OrderForm} text=${draft.text} onText=${draft.setText} admin=${admin} />`}
      <${ValueField} draft=${draft} error=${valueError} />
      <${Conflict} draft=${draft} stored=${stored} onTheirs=${takeTheirs} />
      ${draft.error && !valueError && html`<${SaveError} error=${draft.error} />`}
      ${admin && actions}
    </div>
    ${deletion && confirmation}
  </form>`;
}

/** @param {{errors?: {pointer?: string, parameter?: string, detail: string}[]}|null} problem */
function valueErrorOf(problem) {
  return problem?.errors?.find((error) => (error.pointer ?? error.parameter ?? '').includes('value'))?.detail;
}

/** @param {{error: Error}} props */
function SaveError({ error }) {
  return html`<p class="problem bad" role="alert"><${Icon} name="warn" /><span>${error.message}</span></p>`;
}

/** @param {{name: string}} props */
function NotSet({ name }) {
  return html`<div class="card">
    <${Blank} icon="kv" title=${t('This key is not set')}
      text=${t('{key} was removed, or never set.', { key: name })} />
  </div>`;
}

/** @param {Key & {onChange: (patch: Partial<Key>) => void}} props */
function KeyFields({ ns, name, onChange }) {
  return html`<label class="field">
      <span>${t('Namespace')}</span>
      <input class="in mono" value=${ns} required pattern=${NOT_BLANK} maxlength="255"
        onInput=${withValue((value) => onChange({ ns: value }))} />
    </label>
    <label class="field">
      <span>${t('Key')}</span>
      <input class="in mono" value=${name} required pattern=${NOT_BLANK} maxlength="255" autofocus
        onInput=${withValue((value) => onChange({ name: value }))} />
    </label>`;
}

/** @param {{draft: Draft, error?: string}} props */
function ValueField({ draft, error }) {
  return html`<label class="field">
    <span>${t('Value')} <span class="hint">${sizeText(draft.text)}</span></span>
    <textarea class="in" rows="5" value=${draft.text} readonly=${!isAdmin.value} spellcheck=${false}
      onInput=${withValue(draft.setText)} aria-invalid=${error ? 'true' : undefined} />
    ${error && html`<span class="err">${error}</span>`}
  </label>`;
}

/** @param {{ns: string, address: string, draft: Draft, stored?: Version, servers: Choice, onDelete: () => void}} props */
function Actions({ ns, address, draft, stored, servers, onDelete }) {
  // Only as JSON does every value pass through Windows PowerShell unchanged.
  const body = userShell() === powerShell ? { value: draft.text } : draft.text;
  const command = curl('PUT', servers.extend(address), body, stored ? {} : { 'If-None-Match': '*' });
  const mayChange = draft.dirty || !stored || servers.checked; // a peer may lack the value
  const canSave = servers.ready && !draft.busy && !draft.conflict && mayChange;
  const undo =
    stored && html`<button type="button" class="btn" onClick=${() => draft.resetTo(stored)}>${t('Undo')}</button>`;
  return html`<${AllServers} choice=${servers} />
    <details>
      <summary class="small muted">${t('Equivalent command')}</summary>
      <${Code} text=${command} label=${t('Equivalent command')} />
    </details>
    <div class="row">
      <button class="btn primary" disabled=${!canSave}>${t('Save')}</button>
      ${draft.dirty && !draft.busy && undo}
      ${!stored && html`<a class="btn" href=${href(ns ? ['kv', ns] : ['kv'])}>${draft.busy ? t('Close') : t('Cancel')}</a>`}
      ${stored && html`<button type="button" class="btn danger" onClick=${onDelete}>${t('Delete')}…</button>`}
    </div>`;
}
