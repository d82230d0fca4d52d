// The form that describes and sends the request of an operation, and the response that it got.

import { curl, wscat } from '../../lib/api.js';
import { t } from '../../lib/i18n.js';
import { isAdmin, store } from '../../lib/live.js';
import { address, deref, example } from '../../lib/openapi.js';
import { Badge, Code, Icon, withValue } from '../../ui/atoms.js';
import { html, useEffect, useMemo, useRef, useState } from '../../vendor/preact.js';
import { useExchange } from './exchange.js';
import { Parameter } from './parameter.js';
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

/** @returns {Record<string, string|undefined>} names that exist on this server, by path parameter */
function registeredNames() {
  const topic = [...store.topics.values()].find(({ name }) => store.typeOf(name) === 'normal');
  const broker = topic?.queues[0].brokerName;
  return { topic: topic?.name, broker, cluster: store.clusterOf.get(broker) };
}

/** @type {(spec: Schema, operation: Operation) => Values} */
function exampleValues(spec, { method, parameters }) {
  // A write keeps the made-up names, so that trying it changes nothing in use.
  const names = method === 'GET' ? registeredNames() : {};
  const inPath = parameters.filter((p) => p.in === 'path');
  return Object.fromEntries(
    inPath.map((p) => [p.name, String(names[p.name] ?? p.example ?? deref(spec, p.schema).example ?? '')]),
  );
}

/** @type {(spec: Schema, operation: Operation) => string|undefined} */
function exampleBody(spec, { body }) {
  return body ? JSON.stringify(body.example ?? example(spec, body.schema), null, 2) : undefined;
}

/** @type {(operation: Operation, values: Values, body?: string) => import('./exchange.js').Call} */
function callOf(operation, values, body) {
  const filled = operation.parameters.filter((p) => p.in === 'header' && values[p.name]);
  const headers = Object.fromEntries(filled.map((p) => [p.name, values[p.name]]));
  if (body) headers['Content-Type'] = operation.body.type;
  return { method: operation.method, address: `../../${address(operation, values)}`, headers, body: body || undefined };
}

/** @param {{spec: Schema, operation: Operation}} props */
export function RequestForm({ spec, operation }) {
  const examples = useMemo(() => exampleValues(spec, operation), [store.ready.value]);
  const [typed, setTyped] = useState(/** @type {Values} */ ({}));
  const values = { ...examples, ...typed };
  const [body, setBody] = useState(() => exampleBody(spec, operation));
  const [confirming, setConfirming] = useState(false);
  const sendButton = useRef(/** @type {HTMLButtonElement|null} */ (null));
  const exchange = useExchange();
  const { method, parameters } = operation;
  const call = callOf(operation, values, body);
  const isRead = method === 'GET';
  const websocket = operation.op['x-websocket'];
  const canSend = isRead ? !websocket : isAdmin.value;
  const command = websocket
    ? wscat(call.address, websocket.subprotocol)
    : curl(method, call.address, call.body && reformat(call.body, 0), call.headers);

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
  /** @type {(title: string, places: string[]) => unknown} */
  const section = (title, places) => {
    const inputs = places
      .flatMap((place) => parameters.filter((p) => p.in === place))
      .map(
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
    ${section(t('Parameters'), ['path', 'query'])}
    ${section(t('Request headers'), ['header'])}
    ${operation.body && html`<${Body} spec=${spec} ...${operation.body} text=${body} onInput=${withValue(setBody)} />`}
    <${Code} text=${command} label=${websocket ? 'wscat' : 'curl'} />
    ${canSend && buttons}
    <${Result} ...${exchange} />
  </form>`;
}

/** @param {{spec: Schema, type: string, schema: Schema, text: string, onInput: Function}} props */
function Body({ spec, type, schema, text, onInput }) {
  return html`<h3>${t('Body')}</h3>
    <div class="api-body">
      <${SchemaTree} spec=${spec} schema=${schema} name=${type} />
      <textarea class="in" aria-label=${t('Body')} rows="10" spellcheck=${false} autocapitalize="off"
        value=${text} onInput=${onInput} />
    </div>`;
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
