// A parameter of an operation, with the input that suits its schema.

import { t } from '../../lib/i18n.js';
import { elementOf, resolve } from '../../lib/schema.js';
import { withValue } from '../../ui/atoms.js';
import { html, useId } from '../../vendor/preact.js';
import { Definition } from './schema.js';

/** @typedef {import('../../lib/schema.js').Schema} Schema */
/** @typedef {{spec: Schema, parameter: Schema, value: string, onValue: (value: string) => void}} Props */

/** @param {Props} props */
export function Parameter(props) {
  const id = useId();
  const { name, required, description, schema = {} } = props.parameter;
  return html`<li>
    <div id=${id}>
      <${Definition} spec=${props.spec} name=${name} schema=${schema} required=${required} description=${description} />
    </div>
    <${Input} ...${props} describedBy=${id} />
  </li>`;
}

/** @param {Props & {describedBy: string}} props */
function Input({ spec, parameter, value, onValue, describedBy }) {
  const { name, required, schema = {}, example = schema.example } = parameter;
  const element = elementOf(spec, schema);
  /** @type {string[]|undefined} */
  const choices = element.type === 'boolean' ? ['true', 'false'] : element.enum?.map(String);
  const labels = { 'aria-label': name, 'aria-describedby': describedBy };
  if (!choices) {
    const hint = example === undefined ? undefined : t('e.g. {example}', { example: String(example) });
    return html`<input class="in mono" ...${labels} required=${required} value=${value} placeholder=${hint}
      autocapitalize="off" autocomplete="off" spellcheck=${false} enterkeyhint="send" onInput=${withValue(onValue)} />`;
  }
  if (resolve(spec, schema).items) {
    return html`<div class="api-choices" role="group" ...${labels}>${checkboxes(choices, value, onValue)}</div>`;
  }
  return html`<select class="in mono" ...${labels} required=${required} value=${value} onInput=${withValue(onValue)}>
    <option value="">${t('not set')}</option>
    ${choices.map((choice) => html`<option key=${choice} value=${choice}>${choice}</option>`)}
  </select>`;
}

/**
 * @param {string[]} choices
 * @param {string} value the checked choices, separated by commas
 * @param {Props['onValue']} onValue
 */
function checkboxes(choices, value, onValue) {
  const checked = value.split(',').filter(Boolean);
  return choices.map((choice) => {
    const isChecked = checked.includes(choice);
    const toggled = isChecked ? checked.filter((other) => other !== choice) : [...checked, choice];
    return html`<label key=${choice} class="mono">
      <input type="checkbox" checked=${isChecked} onInput=${() => onValue(toggled.join(','))} />${choice}
    </label>`;
  });
}
