// The card on a topic's page: who consumes it and how far behind.
import { html } from '../vendor/preact.js';
import { gap, number, rich, t } from '../lib/i18n.js';
import { caveat, isIncomplete, rateText, sumText } from '../lib/figures.js';
import { Go, Name, When } from './atoms.js';
import { BrokerIssues, useFigures } from './figures.js';
import { Got } from './states.js';

export default function Consumers({ topic }) {
  const got = useFigures('traffic/topics?' + new URLSearchParams({ match: topic }));
  return html`<section class="card" aria-labelledby="consumers"><header><h2 id="consumers">${t('Consumer groups')}</h2><${Go} to=${['groups']} class="small">${t('All')}<//></header>
    <div class="body stack tight"><${Got} from=${got} lines=${3}>${(r) => {
      const x = r.items.find((i) => i.topic === topic);
      if (!x) return html`<p class="muted">${t('The brokers have not been queried for this topic yet.')}</p>`;
      return html`<${BrokerIssues} issues=${x.brokerIssues} />${x.groups.length === 0 ? html`<p class="muted">${t('No consumer groups found.')}</p>`
        : html`<ul class="stack tight">${x.groups.map((g) => html`<li key=${g} class="row"><${Go} to=${['groups', g]} class="grow"><${Name} of=${g} /><//>${g === x.laggingGroup && x.largestLag > 0 && t(['{n} message behind', '{n} messages behind'], { n: isIncomplete(x) ? sumText(x.largestLag, x) : x.largestLag })}</li>`)}</ul>`}
        <p class="small muted">${x.inPerSecond !== undefined && t('Produce TPS: {n}.', { n: rateText(x.inPerSecond, x) })}${x.lastMessageAt && html`${gap()}${rich('The latest was stored at {time}.', { time: html`<${When} at=${x.lastMessageAt} />` })}`}${caveat(x) && html`<br />${caveat(x)}`}</p>`;
    }}<//></div></section>`;
}
