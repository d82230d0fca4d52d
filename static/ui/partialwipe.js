// Says where writes to a broker are stopped on some name servers only.

import { gap } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Icon } from './atoms.js';
import { Sentence } from './sentence.js';

/** @param {{incident: import('./setproblems.js').Incident}} props */
export function PartialWipe({ incident }) {
  return html`<div class="problem warn">
    <${Icon} name="lock" />
    <span>
      <b><${Sentence} of=${incident.what} /></b><br />
      <${Sentence} of=${incident.effect} />${gap()}<${Sentence} of=${incident.help} />
    </span>
  </div>`;
}
