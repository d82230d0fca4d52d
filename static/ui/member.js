// What several pages show of a member of a broker set, here or gone.
import { html } from '../vendor/preact.js';
import { rich, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { duration, short } from '../lib/format.js';
import { asOf, readOnly, stale } from '../lib/live.js';
import { leftOf } from '../lib/model.js';
import { Copy, Glyph } from './atoms.js';
import { Length } from './sentence.js';

/** The time a member has left unless it is heard of: a bar and the same in words. */
function TimeLeft({ member }) {
  const now = asOf();
  const left = leftOf(member, now);
  const share = Math.round((left / member.heartbeatTimeoutMillis) * 100);
  return html`<span class=${'left ' + member.state}><i style=${{ '--share': share + '%' }} />
    <span>${stale.value ? '–' : duration(left)}</span></span>`;
}

/**
 * How long until it is removed unless a heartbeat comes, which only its name server knows, or since
 * when it is gone.
 */
export function Time({ member }) {
  if (member.state !== 'gone') return !readOnly.value && html`<${TimeLeft} member=${member} />`;
  const at = Date.parse(member.since);
  return html`<span>${rich('since {since}, {for}', { since: short(at, at), for: html`<span class="nowrap"><${Length} kind="for" at=${member.since} /></span>` })}</span>`;
}

/**
 * The heading for the Time of these members.
 * @param {{state: string}[]} members
 */
export function timeLabel(members) {
  const offline = members.filter((m) => m.state === 'gone').length;
  if (offline === 0) return t('Time left');
  const showsCountdown = offline < members.length && !readOnly.value;
  return showsCountdown ? t('Time left or offline') : t('Offline');
}

/** Its role, and its shape on the map. */
export function Role({ member }) {
  return html`<span class="together"><${Glyph} role=${member.role} state=${member.state} />${word(member.role)}</span>`;
}

/** @param {string} address */
export const breakBeforePort = (address) => address.split(/(?=:\d+$)/).map((part, i) => [i > 0 && html`<wbr />`, part]);

/** Its address, to copy. */
export function Address({ member }) {
  return html`<span class="together"><span class="mono wrap">${breakBeforePort(member.brokerAddr)}</span><${Copy} text=${member.brokerAddr} label=${t('Copy {text}', { text: member.brokerAddr })} /></span>`;
}
