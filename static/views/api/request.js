// The form that describes and sends the request of an operation, and the response that it got.

import { curl, wscat } from '../../lib/commands.js';
import { t } from '../../lib/i18n.js';
import { isAdmin } from '../../lib/live.js';
import { address, example } from '../../lib/openapi.js';
import { Badge, Code, Icon, withValue } from '../../ui/atoms.js';
import { html, useEffect, useRef, useState } from '../../vendor/preact.js';
import { exampleOf } from './examples.js';
import { useExchange } from './exchange.js';
import { Parameter } from './parameter.js';
import { onlyReads, usePrefill } from './prefill.js';
import { Disclosure, SchemaTree } from './schema.js';

/** @typedef {import('../../lib/schema.js').Schema} Schema */
/** @typedef {ReturnType<typeof import('../../lib/openapi.js').operations>[0][1][0]} Operation */
/** @typedef {Record<string, string>} Values */

const MAX_SHOWN = 20_000;

/**
 * Formats JSON; other text stays as it is.
 * @param {string} text
 * @param {number} indent
 */
function reformat(text, indent) {
  try {
    return JSON.stringify(JSON.parse(text), null, indent);
  } catch {
    return text;
  }
}

/** @type {(operation: Operation, values: Values, body?: string) => import('./exchange.js').Call} */
function callOf(operation, values, body) {
  const filled = operation.parameters.filter((p) => p.in === 'header' && values[p.name]);
  const headers = Object.fromEntries(filled.map((p) => [p.name, values[p.name]]));
  if (body) headers['Content-Type'] = operation.body.type;
  return { method: operation.method, address: `../../${address(operation, values)}`, headers, body: body || undefined };
}

/**
 * The request as a line for a terminal. A path parameter without a value is named in capitals, such as BROKER_NAME.
 * @param {Operation} operation
 * @param {{values: Values, body?: string}} input
 */
function commandOf(operation, { values, body }) {
  const missing = operation.parameters.filter((p) => p.in === 'path' && !values[p.name]);
  const gaps = missing.map(({ name }) => [name, name.replace(/[A-Z]/g, '_$&').toUpperCase()]);
  const call = callOf(operation, { ...values, ...Object.fromEntries(gaps) }, body);
  const websocket = operation.op['x-websocket'];
  if (websocket) return wscat(call.address, websocket.subprotocol);
  return curl(call.method, call.address, call.body && reformat(call.body, 0), call.headers);
}

/** @type {(spec: Schema, body: Operation['body']) => string} */
const sampleOf = (spec, body) => (body ? JSON.stringify(body.example ?? example(spec, body.schema), null, 2) : '');

/** @param {{spec: Schema, operation: Operation}} props */
export function RequestForm({ spec, operation }) {
  const prefill = usePrefill(operation);
  const [typed, setTyped] = useState(/** @type {Values} */ ({}));
  const values = { ...prefill.values, ...typed };
  const [typedBody, setBody] = useState(/** @type {string|null} */ (null));
  const body = typedBody ?? prefill.body;
  const [confirming, setConfirming] = useState(false);
  const sendButton = useRef(/** @type {HTMLButtonElement|null} */ (null));
  const exchange = useExchange();
  const { method, parameters } = operation;
  const call = callOf(operation, values, body);
  const isRead = onlyReads(operation);
  const websocket = operation.op['x-websocket'];
  const canSend = isRead ? !websocket : isAdmin.value;
  const fullExample = exampleOf(operation);
  const isBlank = !body && !Object.values(values).some(Boolean);
  // Unasked, the example never completes what the user typed, which may name a real broker.
  const shownExample = isBlank ? fullExample : undefined;
  const sample = fullExample?.body ?? sampleOf(spec, operation.body);
  // After Enter in an optional field, the confirmation would be above the screen.
  useEffect(() => {
    if (confirming) sendButton.current?.scrollIntoView({ block: 'nearest' });
  }, [confirming]);

  const fillExample = () => {
    const filled = Object.entries(typed).filter(([, value]) => value);
    if (fullExample) setTyped({ ...fullExample.values, ...Object.fromEntries(filled) });
    setBody(sample);
    setConfirming(false);
  };
  /** @param {Event} event */
  const submit = (event) => {
    event.preventDefault();
    if (!canSend) return;
    if (isRead) exchange.send(call);
    else setConfirming(true);
  };
  /**
   * A button that disappears when it is pressed, and so hands the focus back.
   * @type {(label: string, style: string, act?: () => void) => unknown}
   */
  const passingButton = (label, style, act) => {
    const press = () => {
      act?.();
      setConfirming(false);
      sendButton.current?.focus();
    };
    return html`<button type="button" class=${style} onClick=${press}>${label}</button>`;
  };
  const required = parameters.filter((p) => p.required);
  /** @param {string} place */
  const optionalIn = (place) => parameters.filter((p) => !p.required && p.in === place);
  /** @type {(title: string, list: Schema[]) => unknown} */
  const section = (title, list) => {
    const inputs = list.map(
      (p) => html`<${Parameter} key=${p.name} spec=${spec} parameter=${p} value=${values[p.name] ?? ''}
          onValue=${(/** @type {string} */ value) => setTyped((last) => ({ ...last, [p.name]: value }))} />`,
    );
    return inputs.length > 0 && html`<h3>${title}</h3><ul class="api-parameters">${inputs}</ul>`;
  };
  const buttons = html`<div class="row">
    <button class="btn primary" ref=${sendButton}>${t('Send')}${!isRead && '…'}</button>
    ${confirming && passingButton(t('Confirm {method}', { method }), 'btn danger', () => exchange.send(call))}
    ${confirming && passingButton(t('Cancel'), 'btn')}
    ${exchange.busy && passingButton(t('Stop waiting'), 'btn', exchange.stop)}
  </div>`;
  return html`<form class="api-request" onSubmit=${submit} onInput=${() => setConfirming(false)}>
    ${section(t('Parameters'), required)}
    ${operation.body && html`<${Body} text=${body} sample=${sample} onText=${setBody} onExample=${fillExample} />`}
    ${shownExample && html`<p class="small muted">${t('This command is an example. Fill in the name and id.')}</p>`}
    <${Code} text=${commandOf(operation, shownExample ?? { values, body })} label=${websocket ? 'wscat' : 'curl'} />
    ${canSend && buttons}
    <${Result} ...${exchange} />
    ${operation.body && html`<${BodyFields} spec=${spec} body=${operation.body} />`}
    ${section(t('Optional parameters'), optionalIn('query'))}
    ${section(t('Request headers'), optionalIn('header'))}
  </form>`;
}

/** @param {{text: string, sample: string, onText: (text: string) => void, onExample: () => void}} props */
function Body({ text, sample, onText, onExample }) {
  return html`<div class="row">
      <h3>${t('Body')}</h3>
      <button type="button" class="btn tiny" onClick=${onExample}>${t('Use the example')}</button>
    </div>
    <textarea class="in" aria-label=${t('Body')} rows=${text ? 10 : 3} spellcheck=${false} autocapitalize="off"
      value=${text} placeholder=${t('e.g. {example}', { example: reformat(sample, 0) })} onInput=${withValue(onText)} />`;
}

/** @param {{spec: Schema, body: Operation['body']}} props */
function BodyFields({ spec, body }) {
  return html`<h3>${t('Fields of the body')}</h3><${SchemaTree} spec=${spec} schema=${body.schema} name=${body.type} />`;
}

/** @param {{code: string|number}} props */
export function Status({ code }) {
  const level = { 1: 'info', 2: 'ok', 3: 'info' }[String(code)[0]] ?? 'bad';
  return html`<${Badge} level=${level}>${code}<//>`;
}

/** @param {import('./exchange.js').Exchange} props */
function Result({ busy, reply, error }) {
  const title = reply ? t('Response {status}', { status: reply.status }) : '';
  const element = useRef(/** @type {HTMLElement|null} */ (null));
  // After Enter in the first of many fields, the response would be below the screen.
  useEffect(() => {
    if (reply || error) element.current?.scrollIntoView({ block: 'nearest' });
  }, [reply?.status, Boolean(reply?.text), error]);
  return html`<div class="api-result" ref=${element}>
    <p role="status">${title || (busy ? t('Loading…') : '')}</p>
    ${error && html`<p class="problem bad" role="alert"><${Icon} name="warn" /><span>${error}</span></p>`}
    ${reply && html`<${Received} reply=${reply} title=${title} />`}
  </div>`;
}

/** @param {{reply: import('./exchange.js').Reply, title: string}} props */
function Received({ reply, title }) {
  const text = reformat(reply.text, 2);
  const headers = reply.headers.map(([name, value]) => `${name}: ${value}`).join('\n');
  const note = t('Only the first {n} characters are shown.', { n: MAX_SHOWN });
  return html`${text && html`<${Code} text=${text.slice(0, MAX_SHOWN)} label=${title} />`}
    ${text.length > MAX_SHOWN && html`<p class="small muted">${note}</p>`}
    <${Disclosure} summary=${t('Response headers')} startsOpen>
      <${Code} text=${headers} label=${t('Response headers')} />
    <//>`;
}
