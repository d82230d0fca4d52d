// The plan of a topic change, or its result: the findings, and before and after for each broker.

import { PERM_READ, PERM_WRITE } from '../lib/format.js';
import { comma, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { html } from '../vendor/preact.js';
import { Badge, Icon, Name } from './atoms.js';

/**
 * @typedef {object} Config
 * @property {number} readQueueNums
 * @property {number} writeQueueNums
 * @property {number} perm
 * @property {string} messageType
 * @property {boolean} order
 * @property {Record<string, string>} [attributes]
 */
/**
 * @typedef {object} Step
 * @property {string} where
 * @property {string} [name]
 * @property {string} addr
 * @property {string} action
 * @property {'done'|'failed'|'unchanged'|'planned'} result
 * @property {string} [detail]
 * @property {Config} [before]
 * @property {Config} [after]
 */
/** @typedef {{severity: string, brokerName?: string, detail: string}} Finding */
/** @typedef {{dryRun: boolean, refused?: boolean, steps: Step[], findings?: Finding[]}} Plan */

const badges = { done: ['ok', 'check'], failed: ['bad', 'warn'], unchanged: [''], planned: [''] };

/** @param {number} perm */
export function permText(perm) {
  if (perm & PERM_READ) return perm & PERM_WRITE ? t('read and write') : t('read only');
  return perm & PERM_WRITE ? t('write only') : t('no access');
}

/** @param {Plan} plan */
function headline(plan) {
  const n = plan.steps.filter((s) => s.result === 'failed').length;
  if (plan.refused) return t('Refused. Nothing was changed.');
  if (plan.steps.every((s) => s.result === 'unchanged')) return t('Nothing to change.');
  if (n === 0) return plan.dryRun ? t('Planned steps:') : t('All steps completed.');
  if (plan.dryRun) return t(['{n} step is blocked.', '{n} steps are blocked.'], { n });
  return t(['{n} step failed. Retry applies only that.', '{n} steps failed. Retry applies only those.'], { n });
}

/** @param {Config} config */
function settingsOf(config) {
  const attributes = Object.entries(config.attributes ?? {}).filter(([name]) => name !== 'message.type');
  return [
    t('{write} write / {read} read queues', { write: config.writeQueueNums, read: config.readQueueNums }),
    permText(config.perm),
    config.messageType,
    ...(config.order ? ['order=true'] : []),
    ...attributes.map(([name, value]) => `${name}=${value}`),
  ];
}

/**
 * The settings of a configuration. Those that differ from the other one are bold.
 * @param {{config?: Config, other?: Config}} props
 */
function Settings({ config, other }) {
  if (!config) return '–';
  const same = settingsOf(other ?? config);
  const lines = settingsOf(config).map((text) =>
    same.includes(text) ? html`<span class="muted">${text}</span>` : html`<b>${text}</b>`,
  );
  return html`<span class="two small">${lines}</span>`;
}

/**
 * Each finding once, with all brokers that it applies to.
 * @param {{findings: Finding[]}} props
 */
function Findings({ findings }) {
  return [...new Set(findings.map((f) => f.detail))].map((detail) => {
    const alike = findings.filter((f) => f.detail === detail);
    const brokers = alike.flatMap((f) => f.brokerName ?? []).join(comma());
    const heading = alike.length > 1 ? t('On each of {brokers}', { brokers }) : brokers;
    const level = alike.every((f) => f.severity === 'warning') ? 'warn' : 'bad';
    return html`<p key=${detail} class="problem ${level}">
      <${Icon} name="warn" /><span class="two">${brokers && html`<b>${heading}</b>`}<span>${detail}</span></span>
    </p>`;
  });
}

/** @param {{step: Step, refused?: boolean}} props */
function StepRow({ step, refused }) {
  const [level, icon] = badges[step.result];
  const wasRefused = refused && step.result === 'failed' && Boolean(step.before ?? step.after);
  const where = step.where === 'broker' ? html`<${Name} of=${step.name} />` : t('Name server');
  return html`<tr>
    <td><span class="two">${where}<span class="mono small faint">${step.addr}</span></span></td>
    <td>${word(step.action)}</td>
    <td data-label=${t('Before')}><${Settings} config=${step.before} other=${step.after} /></td>
    <td data-label=${t('After')}><${Settings} config=${step.after} other=${step.before} /></td>
    <td>
      <${Badge} level=${level} icon=${icon}>${wasRefused ? t('refused') : word(step.result)}<//>
      ${!wasRefused && step.detail && html`<p class="small">${step.detail}</p>`}
    </td>
  </tr>`;
}

/** @param {{plan: Plan}} props */
export function TopicPlan({ plan }) {
  const columns = [t('Target'), t('Step'), t('Before'), t('After'), t('Result')];
  return html`<div class="stack tight">
    <p><b>${headline(plan)}</b></p>
    <${Findings} findings=${plan.findings ?? []} />
    <div class="card scroll" tabindex="0" role="region" aria-label=${t('Steps')}>
      <table class="t top plan">
        <thead><tr>${columns.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>
        <tbody>${plan.steps.map((step) => html`<${StepRow} step=${step} refused=${plan.refused} />`)}</tbody>
      </table>
    </div>
  </div>`;
}
