// What the page of a broker set says about members that are suspended or not probed.
import { gap, rich, t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Icon, When } from './atoms.js';
import { textOf } from './sentence.js';

/**
 * @typedef {object} Probe
 * @property {string} state
 * @property {string} since
 * @property {import('../lib/types.js').Sentence} [reason]
 * @property {string} [detail]
 */
/** @typedef {{brokerId: number, source?: string, probe?: Probe}} Member */

/** @param {{id: number, probe: Probe, reason: string}} props */
function ProbeWarning({ id, probe, reason }) {
  const values = { id: String(id), since: html`<${When} at=${probe.since} />`, reason };
  const [what, effect] =
    probe.state === 'suspended'
      ? [
          rich('Member {id} has been suspended since {since}: {reason}.', values),
          t(
            'Producers are steered away from a suspended master for the unordered topics of applications that have another writable master. Consumers keep their queues.',
          ),
        ]
      : [
          rich('Member {id} cannot be probed: {reason}.', values),
          t('If a broker that is not probed hangs, producers keep sending to it until it expires.'),
        ];
  return html`<p class="problem warn">
    <${Icon} name="warn" />
    <span>${what}${gap()}${effect}${probe.detail && html`<br /><span class="mono small">${probe.detail}</span>`}</span>
  </p>`;
}

/** @param {{ids: number[]}} props */
function RestNotice({ ids }) {
  const values = { id: ids.join(', ') };
  const what =
    ids.length === 1
      ? t('Member {id} registered over REST and is not probed.', values)
      : t('Members {id} registered over REST and are not probed.', values);
  const effect = t(
    'Such a member counts as online while its heartbeats arrive, even if nothing listens at its address.',
  );
  return html`<p class="problem info"><${Icon} name="info" /><span>${what}${gap()}${effect}</span></p>`;
}

/** @param {{members: Member[]}} props */
export function ProbeWarnings({ members }) {
  const restIds = members.filter(({ source }) => source === 'rest').map(({ brokerId }) => brokerId);
  const warnings = members.map(({ brokerId, source, probe }) => {
    if (source === 'rest' || !probe?.reason) return null;
    return html`<${ProbeWarning} key=${brokerId} id=${brokerId} probe=${probe} reason=${textOf(probe.reason)} />`;
  });
  return html`${warnings}${restIds.length > 0 && html`<${RestNotice} ids=${restIds} />`}`;
}
