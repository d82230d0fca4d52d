// Advertised broker addresses, and warnings about those that clients may be unable to use.

import { addressProblems, hasAddressProblem } from '../lib/advertised.js';
import { visible } from '../lib/format.js';
import { rich, t } from '../lib/i18n.js';
import { memberKey } from '../lib/model.js';
import { html, useState } from '../vendor/preact.js';
import { Copy, Go, Icon, Name } from './atoms.js';
import { textOf } from './sentence.js';

/** @typedef {import('../lib/advertised.js').Member} Member */

const SHOWN_AT_FIRST = 3;

/** @param {{member: Member}} props */
export function AdvertisedAddress({ member }) {
  if (!member.advertised) return html`<span class="faint">–</span>`;
  const { addr } = member.advertised;
  const warning = html`<span class="badge warn" role="img" aria-label=${t('Needs attention')}>
    <${Icon} name="warn" size="12" />
  </span>`;
  return html`<span class="together">
    ${hasAddressProblem(member) && warning}
    <span class="mono cut" title=${addr}>${addr}</span>
    <${Copy} text=${addr} label=${t('Copy {text}', { text: addr })} />
  </span>`;
}

/** @param {{member: Member}} props */
export function AdvertiseRule({ member }) {
  return html`<span class="mono wrap">${member.advertised?.rule ?? '–'}</span>`;
}

/**
 * Warns about the brokers with one name, or about all.
 * @param {{brokerName?: string}} props
 */
export default function AdvertiseWarning({ brokerName }) {
  const [showsAll, setShowsAll] = useState(false);
  const problems = addressProblems.value.filter(
    ({ member, other }) => !brokerName || member.brokerName === brokerName || other?.brokerName === brokerName,
  );
  if (problems.length === 0) return null;
  const shown = showsAll ? problems : problems.slice(0, SHOWN_AT_FIRST);
  const showAll = html`<button type="button" class="btn tiny" onClick=${() => setShowsAll(true)}>
    ${t('Show all {n}', { n: problems.length })}
  </button>`;
  return html`<div class="problem warn" id="advertise-warning">
    <${Icon} name="warn" />
    <div class="stack tight">
      <b>${t('Outside clients may be unable to reach some brokers')}</b>
      ${shown.map((problem) => html`<p class="detail">${describe(problem)}</p>`)}
      <div class="row">
        <${Go} class="btn tiny" to=${['config']} query=${{ q: 'advertise.' }}>${t('Show the rules')}<//>
        ${shown.length < problems.length && showAll}
      </div>
    </div>
  </div>`;
}

/** @param {Member} member */
function link(member) {
  return html`<${Go} to=${['brokers', member.brokerName]}><${Name} of=${memberKey(member)} /><//>`;
}

/** @param {import('../lib/advertised.js').Problem} problem */
function describe({ member, other }) {
  const { addr = '', rule, error } = member.advertised ?? {};
  const broker = link(member);
  const address = visible(addr);
  if (other) {
    const values = { broker, other: link(other), address };
    return rich(
      '{broker} and {other} are both advertised as {address}, so requests can reach the wrong broker.',
      values,
    );
  }
  if (!rule) {
    return rich('No rule matches {broker}, so its registered address {address} is advertised.', { broker, address });
  }
  return rich(
    'Rule {rule} yields no address for {broker}, so its registered address {address} is advertised: {error}.',
    { rule, broker, address, error: error && textOf(error) },
  );
}
