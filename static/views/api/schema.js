// Shows a schema as a tree of fields, with an example.

import { t } from '../../lib/i18n.js';
import { example } from '../../lib/openapi.js';
import { elementOf, fieldsOf, resolve, rulesOf, typeName } from '../../lib/schema.js';
import { Badge, Code } from '../../ui/atoms.js';
import { html, useState } from '../../vendor/preact.js';

/** @typedef {import('../../lib/schema.js').Schema} Schema */

/**
 * Text of the OpenAPI description, which is English in every language.
 * @param {{text?: string}} props
 */
export function Description({ text }) {
  return text ? html`<p class="muted" lang="en">${text}</p>` : null;
}

/**
 * A details element whose content is only drawn while it is open.
 * @param {{summary: unknown, startsOpen?: boolean, children: unknown}} props
 */
export function Disclosure({ summary, startsOpen = false, children }) {
  const [open, setOpen] = useState(startsOpen);
  /** @param {{currentTarget: HTMLDetailsElement}} event */
  const follow = (event) => setOpen(event.currentTarget.open);
  return html`<details open=${open} onToggle=${follow}><summary>${summary}</summary>${open && children}</details>`;
}

/** @param {{spec: Schema, schema: Schema}} props */
function Rules({ spec, schema }) {
  // Patterns are for validators. People read the description, and the error of a refused value.
  const readable = rulesOf(spec, schema).filter(([keyword]) => !keyword.endsWith('pattern'));
  const rules = readable.map(
    ([keyword, values]) => html`<li key=${keyword}>
      <span class="faint">${keyword}</span>
      ${values.map((value) => html`<code>${value === '' ? '""' : String(value)}</code>`)}
    </li>`,
  );
  return rules.length > 0 ? html`<ul class="api-rules small" lang="en">${rules}</ul>` : null;
}

/**
 * What is known about a field, parameter or header, without the fields in it.
 * @param {{spec: Schema, schema: Schema, name: string, required?: boolean, description?: string}} props
 */
export function Definition({ spec, schema, name, required, description }) {
  const resolved = resolve(spec, schema);
  return html`<div class="api-definition">
    <div class="row">
      <code class="api-name">${name}</code>
      <code class="faint">${typeName(spec, schema)}</code>
      ${required && html`<${Badge} level="info">${t('required')}<//>`}
      ${resolved.deprecated && html`<${Badge} level="warn">${t('Deprecated')}<//>`}
    </div>
    <${Description} text=${description ?? resolved.description} />
    <${Rules} spec=${spec} schema=${schema} />
  </div>`;
}

/**
 * @param {{spec: Schema, schema: Schema, expanded: boolean, ancestors: string[]}} props ancestors are the names of
 *   the enclosing schemas; one that contains itself is only expanded by hand
 * @returns {unknown}
 */
function Fields({ spec, schema, expanded, ancestors }) {
  const { title } = elementOf(spec, schema);
  const path = title ? [...ancestors, title] : ancestors;
  const items = fieldsOf(spec, schema).map((field) => {
    const isRecursive = path.includes(elementOf(spec, field.schema).title);
    const nested = html`<${Disclosure} summary=${t('Fields of {name}', { name: field.name })}
      startsOpen=${expanded && !isRecursive}>
      <${Fields} spec=${spec} schema=${field.schema} expanded=${expanded} ancestors=${path} />
    <//>`;
    return html`<li key=${field.name}>
      <${Definition} spec=${spec} ...${field} />
      ${hasFields(spec, field.schema) && nested}
    </li>`;
  });
  return html`<ul class="api-fields">${items}</ul>`;
}

/** @type {(spec: Schema, schema: Schema) => boolean} */
const hasFields = (spec, schema) => fieldsOf(spec, schema).length > 0;

/**
 * The schema of a body or message.
 * @param {{spec: Schema, schema: Schema, name: string, exampleLabel?: string}} props without a label, no example
 */
export function SchemaTree({ spec, schema, name, exampleLabel }) {
  const [expanded, setExpanded] = useState(false);
  const root = html`<${Definition} spec=${spec} schema=${schema} name=${name} />`;
  if (!hasFields(spec, schema)) return root;
  const isNested = fieldsOf(spec, schema).some((field) => hasFields(spec, field.schema));
  const expand = html`<button type="button" class="btn tiny" onClick=${() => setExpanded(!expanded)}>
    ${expanded ? t('Collapse all') : t('Expand all')}
  </button>`;
  const sample = html`<${Disclosure} summary=${t('Example')}>
    <${Example} spec=${spec} schema=${schema} label=${exampleLabel} />
  <//>`;
  return html`<div class="api-schema">
    <div class="api-root">${root}${isNested && expand}</div>
    <${Fields} key=${expanded} spec=${spec} schema=${schema} expanded=${expanded} ancestors=${[]} />
    ${exampleLabel && sample}
  </div>`;
}

/** @param {{spec: Schema, schema: Schema, label: string}} props */
function Example({ spec, schema, label }) {
  return html`<${Code} text=${JSON.stringify(example(spec, schema), null, 2)} label=${`${t('Example')} ${label}`} />`;
}
