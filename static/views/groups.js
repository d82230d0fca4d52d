// All consumer groups in one table, those that need a look first.
import { html, useMemo } from '../vendor/preact.js';
import { number, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { href, route, setQuery } from '../lib/router.js';
import { attentionReason, reportedState } from '../lib/attention.js';
import { caveat, lagText, rateText, sumText } from '../lib/figures.js';
import { matcher } from '../lib/find.js';
import { about, visible } from '../lib/format.js';
import { Badge, Go, Head, Name } from '../ui/atoms.js';
import { nameWidthFor, useColumns } from '../ui/columns.js';
import { DataTable } from '../ui/table.js';
import { Blank, Got, Loading, NoBrokers, NoMatch, usePolled } from '../ui/states.js';
import { BrokerIssues, useFigures } from '../ui/figures.js';
import { Filter } from '../ui/filters.js';

// Level and picture of each state, the worst first. Those from catching-up on need no action.
const looks = {
  'subscriptions-differ': ['bad', 'warn'], 'offset-ahead': ['bad', 'warn'],
  failing: ['bad', 'warn'], stuck: ['bad', 'pause'], 'stuck-queues': ['bad', 'pause'], offline: ['bad', 'expired'],
  'dead-letters': ['warn', 'warn'], 'falling-behind': ['warn', 'warn'], incomplete: ['warn', 'ring'], 'catching-up': ['info', 'late'],
  unknown: ['', 'ring'], fine: ['fine', 'live'], broadcasting: ['', 'ring'], popping: ['', 'ring'], left: ['', 'expired'],
};
// A group without consumers for which nothing waits is most likely left over.
const lookOf = (g) => g.attention ?? (g.state === 'offline' && g.lag === 0 ? 'left' : g.state);
const rank = (g) => Object.keys(looks).indexOf(lookOf(g));
const needsLook = (g) => rank(g) < rank({ state: 'catching-up' });

/**
 * While a group's state is unknown, its last known trouble is named, as on the overview and the group's page.
 * @param {import('../lib/attention.js').Group & {state: string}} g
 * @returns {{label: string, note: string}}
 */
function stateTexts(g) {
  const reason = attentionReason(g);
  const trouble = reportedState(g);
  if (g.state !== 'unknown' || trouble === 'unknown') return { label: word(g.state), note: reason };
  const losses = { 'subscriptions-differ': reason, 'offset-ahead': reason, 'dead-letters': t('new dead letters') };
  const label = losses[trouble] ?? word(trouble);
  return { label, note: [t('last known state'), reason !== label && reason].filter(Boolean).join(' · ') };
}

/** The state of a group in words, with the time until it has caught up. */
function GroupState({ of }) {
  const [level, icon] = looks[lookOf(of)];
  return html`<span class="state"><${Badge} level=${level} icon=${icon}>${stateTexts(of).label}<//>${of.state === 'catching-up' && of.caughtUpInMillis !== undefined && html`<span>${t('{time} left', { time: about(of.caughtUpInMillis) })}</span>`}</span>`;
}

const delayOf = (g) => (g.delayMillis > 0 ? about(g.delayMillis) : '–');

const link = (g) => html`<${Go} to=${['groups', g.group]} class="tail" title=${visible(g.group)}><${Name} of=${g.group} /><//>`;
const withNote = (content, note) => html`<span class="two">${content}${note && html`<small title=${note}>${note}</small>`}</span>`;

const key = (g) => g.group;
const NAME_WEIGHT = 560; // as in parts.css
const spare = ['online', 'retry', 'in', 'out'];
const columns = () => [
  { id: 'group', label: t('Consumer group'), value: key, cell: (g) => withNote(link(g), caveat(g)) },
  { id: 'state', label: t('State'), width: '15rem', value: (g) => String(rank(g)).padStart(2, '0') + String(1e15 - g.lag).padStart(16, '0'), cell: (g) => withNote(html`<${GroupState} of=${g} />`, stateTexts(g).note) },
  { id: 'lag', label: t('Lag'), width: '7.5rem', num: true, value: (g) => g.lag, cell: (g) => lagText(g) },
  { id: 'delay', label: t('Delay'), width: '5rem', num: true, value: (g) => g.delayMillis ?? 0, cell: delayOf },
  { id: 'in', label: t('Produce TPS'), width: '7.25rem', room: 1.5, num: true, value: (g) => g.inPerSecond ?? -1, cell: (g) => rateText(g.inPerSecond, g) },
  { id: 'out', label: t('Consume TPS'), width: '7.25rem', room: 1.5, num: true, value: (g) => g.outPerSecond ?? -1, cell: (g) => rateText(g.outPerSecond, g) },
  { id: 'retry', label: t('Retries due'), width: '7rem', room: 2, num: true, value: (g) => g.retrying, cell: (g) => sumText(g.retrying, g) },
  { id: 'dead', label: t('DLQ'), width: '5.5rem', room: 1, num: true, value: (g) => g.deadLetters, cell: (g) => sumText(g.deadLetters, g) },
  { id: 'online', label: t('Clients'), width: '4.75rem', room: 2, num: true, value: (g) => g.clients ?? -1, cell: (g) => g.clients ?? '–' },
];

/** The same on a phone, where a row has no room for columns. */
const card = (g) => html`<div class="membercard">${link(g)}<span>${t('Lag')} ${lagText(g)}</span>
  <span><${GroupState} of=${g} /></span><span class="small faint">${t('Delay')} ${delayOf(g)}</span>
  <span class="small faint cut">${t('Produce TPS')} ${rateText(g.inPerSecond, g)} · ${t('Consume TPS')} ${rateText(g.outPerSecond, g)}</span>
  <span class="small faint">${t('DLQ')} ${sumText(g.deadLetters, g)}</span>
  <span class="small whole cut">${[stateTexts(g).note, caveat(g)].filter(Boolean).join(' · ')}</span></div>`;

// Without groups: there are none, or brokers do not say.
function Nobody() {
  const got = usePolled('traffic/brokers');
  return html`<${Got} from=${got}>${({ items }) => {
    if (items.length === 0) return html`<${NoBrokers} />`;
    const mute = items.filter((b) => b.state !== 'ok' && (b.issue || b.state !== 'busy'));
    if (mute.length === 0) return html`<${Blank} icon="groups" title=${t('No group has consumed anything yet')} text=${t('A consumer group appears here once it has consumed its first messages.')} />`;
    return html`<${Blank} icon="brokers" title=${t('Brokers that have not responded: {n} of {all}', { n: mute.length, all: items.length })}>
      <ul>${mute.slice(0, 10).map((b) => html`<li key=${b.brokerName}><${Go} to=${['brokers', b.brokerName]}><${Name} of=${b.brokerName} /><//> ${b.error}</li>`)}</ul><//>`;
  }}<//>`;
}

export default function Groups() {
  const { q = '', state = '', sort = 'state' } = route.value.query;
  const got = useFigures('groups?limit=10000');
  const all = got.data?.items ?? [];
  const look = useMemo(() => all.filter(needsLook), [got.data]);
  const rows = useMemo(() => {
    const m = matcher(q);
    return (state ? look : all).filter((g) => m.test(g.group));
  }, [got.data, q, state]);
  const chip = (id, text, n) => html`<button type="button" class="chip" aria-pressed=${state === id} onClick=${() => setQuery({ state: id })}>${text}<span class="n">${number(n)}</span></button>`;
  const { shown, menu } = useColumns('groups', columns(), { nameWidth: nameWidthFor(all.map(key), NAME_WEIGHT), spare, hasCards: true });
  const head = html`<${Head} title=${t('Consumer groups')} text=${t('Lag by consumer group. Brokers are queried while this page is open.')}>${all.length > 0 && menu}<//>`;
  if (!got.data && !got.error) return html`${head}<p class="muted">${t('Querying the brokers. The first query takes a few seconds.')}</p><${Loading} />`;
  return html`${head}<${BrokerIssues} issues=${got.data?.brokerIssues} /><${Got} from=${got}>${() => (all.length === 0 ? html`<div class="card"><${Nobody} /></div>`
    : html`<div class="tools"><${Filter} value=${q} label=${t('Filter by name, or re:pattern')} onInput=${(v) => setQuery({ q: v })} />
        <div class="chips" role="group" aria-label=${t('State')}>${chip('', t('All'), all.length)}${chip('look', t('Needs attention'), look.length)}</div></div>
      ${rows.length === 0 ? html`<div class="card">${q || look.length > 0 ? html`<${NoMatch} total=${all.length} onClear=${() => setQuery({ q: '', state: '' })} />` : html`<${Blank} icon="check" title=${t('No group needs attention.')} />`}</div>`
        : html`<${DataTable} label=${t('Consumer groups')} columns=${shown} tall card=${card} rows=${rows} rowKey=${key} rowHref=${(g) => href(['groups', g.group])} total=${all.length}
          sort=${sort} onSort=${(s) => setQuery({ sort: s === 'state' ? '' : s })} view=${[q, state].join('\n')} />`}`)}<//>`;
}
