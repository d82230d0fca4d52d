// The details of one operation: a form to try it, and its responses and messages.

import { t } from '../../lib/i18n.js';
import { deref } from '../../lib/openapi.js';
import { html } from '../../vendor/preact.js';
import { RequestForm, Status } from './request.js';
import { Definition, Description, Disclosure, SchemaTree } from './schema.js';

/** @typedef {import('../../lib/schema.js').Schema} Schema */

/** @param {{spec: Schema, operation: import('./request.js').Operation}} props */
export function OperationDetails({ spec, operation }) {
  const { description, responses = {}, 'x-websocket': websocket } = operation.op;
  const items = Object.entries(responses).map(
    ([status, response]) =>
      html`<${ResponseSchema} key=${status} spec=${spec} status=${status} response=${deref(spec, response)} />`,
  );
  return html`<div class="body api-operation">
    <${Description} text=${description} />
    <${RequestForm} spec=${spec} operation=${operation} />
    ${websocket && html`<${Messages} spec=${spec} title=${t('Messages from the server')} schema=${websocket.sends} />`}
    ${websocket && html`<${Messages} spec=${spec} title=${t('Messages to the server')} schema=${websocket.receives} />`}
    <h3>${t('Responses')}</h3>
    <ul class="api-responses">${items}</ul>
  </div>`;
}

/** @param {{spec: Schema, title: string, schema?: Schema}} props */
function Messages({ spec, title, schema }) {
  if (!schema) return null;
  return html`<h3>${title}</h3><${SchemaTree} spec=${spec} schema=${schema} name="JSON" exampleLabel=${title} />`;
}

/** @param {{spec: Schema, status: string, response: Schema}} props */
function ResponseSchema({ spec, status, response }) {
  const headers = Object.entries(response.headers ?? {}).map(([name, reference]) => {
    const { schema = {}, required, description } = deref(spec, reference);
    return html`<${Definition} key=${name} spec=${spec} name=${name} schema=${schema}
      required=${required} description=${description} />`;
  });
  const bodies = Object.entries(response.content ?? {}).map(
    ([type, { schema = {} }]) =>
      html`<${SchemaTree} key=${type} spec=${spec} schema=${schema} name=${type} exampleLabel=${`${status} ${type}`} />`,
  );
  return html`<li>
    <div class="api-status"><${Status} code=${status} /><${Description} text=${response.description} /></div>
    ${headers.length > 0 && html`<${Disclosure} summary=${t('Response headers')} startsOpen>${headers}<//>`}
    ${bodies.length > 0 && html`<${Disclosure} summary=${t('Response body')} startsOpen=${status === '200'}>${bodies}<//>`}
  </li>`;
}
