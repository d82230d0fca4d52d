// The console's totals on the overview: TPS, responding masters and consumer groups.
import { lacksStatistics, rateText, shortList, sumText, totalTps, UNKNOWN } from '../lib/figures.js';
import { t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Go, Icon } from './atoms.js';
import { useFigures } from './figures.js';

/** @param {{masters: {brokerName: string, error?: string}[]}} props */
function UnreadStatistics({ masters }) {
  const unread = masters.filter(lacksStatistics);
  if (unread.length === 0) return null;
  const brokers = shortList(unread.map(({ brokerName }) => brokerName));
  return html`<p class="small muted">
    <${Icon} name="info" /> ${t('Not reporting TPS and disk usage: {names}.', { names: brokers })}
    ${' '}<span class="mono">${unread[0].error}</span>
  </p>`;
}

export default function Throughput() {
  const brokers = useFigures('traffic/brokers');
  const groups = useFigures('groups?attention=true&limit=1');
  const masters = brokers.error ? undefined : brokers.data?.items;
  const { produce, consume, counted } = totalTps(masters ?? []);
  const partial = counted < (masters?.length ?? 0);
  /** @param {number} [sum] */
  const tps = (sum) => rateText(sum, { stale: partial });
  const reporting = masters ? t('{n} of {all}', { n: counted, all: masters.length }) : UNKNOWN;
  const attention = groups.data && !groups.error ? sumText(groups.data.total, groups.data) : UNKNOWN;
  return html`<dl class="totals card">
    <div><dt>${t('Store writes/s')}</dt><dd>${tps(produce)}</dd></div>
    <div><dt>${t('Consume TPS')}</dt><dd>${tps(consume)}</dd></div>
    <div><dt><${Go} to=${['brokers']}>${t('Masters reporting')}<//></dt><dd>${reporting}</dd></div>
    <div>
      <dt><${Go} to=${['groups']} query=${{ state: 'look' }}>${t('Groups needing attention')}<//></dt>
      <dd>${attention}</dd>
    </div>
  </dl>
  <${UnreadStatistics} masters=${masters ?? []} />`;
}
