// Says why the messages of a consumer group wait and what to do, or else what has been checked.
import { html } from '../vendor/preact.js';
import { Icon } from './atoms.js';
import { Sentence } from './sentence.js';

/**
 * @typedef {{template: string, values?: object}} Text
 * @typedef {{code: string, what: Text, help?: Text}} Cause
 */

/** @param {{cause?: Cause, level: string}} props level is that of the group's state */
export function GroupCause({ cause, level }) {
  if (!cause) return null;
  const isProven = cause.code !== 'unknown';
  const what = html`<${Sentence} of=${cause.what} links=${{}} />`;
  return html`<p class=${`problem ${isProven ? level || 'warn' : 'info'}`}>
    <${Icon} name=${isProven ? 'warn' : 'info'} />
    <span>
      ${isProven ? html`<b>${what}</b>` : what}
      ${cause.help && html`<span class="detail"><${Sentence} of=${cause.help} links=${{}} /></span>`}
    </span>
  </p>`;
}
