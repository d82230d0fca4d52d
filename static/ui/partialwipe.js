// Says where writes to a broker are stopped on some name servers only.

import { gap } from '../lib/i18n.js';
import { present } from '../lib/overview.js';
import { html } from '../vendor/preact.js';
import { Icon } from './atoms.js';
import { Sentence } from './sentence.js';

/** @typedef {import('../lib/types.js').Sentence} Text */
/** @typedef {{brokerNames: string[], what: Text & {values: {n: number, all: number}}, effect: Text, help: Text}} Incident */

/** @returns {Incident[]} */
export function partialWipes() {
  const incidents = /** @type {(Incident & {kind: string})[]} */ (
    /** @type {unknown} */ (present.value?.incidents ?? [])
  );
  return incidents.filter(({ kind }) => kind === 'partly-stopped');
}

/** @param {string} broker */
export const partialWipeOf = (broker) => partialWipes().find(({ brokerNames }) => brokerNames[0] === broker);

/** @param {{incident: Incident}} props */
export function PartialWipe({ incident }) {
  return html`<div class="problem warn">
    <${Icon} name="lock" />
    <span>
      <b><${Sentence} of=${incident.what} /></b><br />
      <${Sentence} of=${incident.effect} />${gap()}<${Sentence} of=${incident.help} />
    </span>
  </div>`;
}
