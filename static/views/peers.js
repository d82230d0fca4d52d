// The other name servers: whether they agree with this one, and the differences. They do not
// replicate; each broker registers with all of them.
import { html, useMemo } from '../vendor/preact.js';
import { gap, number, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { path } from '../lib/api.js';
import { fields } from '../lib/describe.js';
import { matcher } from '../lib/find.js';
import { readOnly, store, useGroups } from '../lib/live.js';
import { route, setQuery } from '../lib/router.js';
import { Ago, Badge, Code, Go, Head, Icon, Name, When } from '../ui/atoms.js';
import { Filter, Select } from '../ui/filters.js';
import { PartialWipe } from '../ui/partialwipe.js';
import { partialWipes } from '../ui/setproblems.js';
import { Blank, Got, NoMatch, usePolled } from '../ui/states.js';
import { DataTable } from '../ui/table.js';

const kinds = ['broker', 'member', 'topic', 'route', 'kv'];
const most = 10_000;

export default function Peers() {
  const peer = route.value.path[1];
  return peer === undefined ? html`<${Matrix} />` : html`<${Diff} key=${peer} peer=${peer} />`;
}

function Matrix() {
  const got = usePolled('peers');
  return html`<${Head} title=${t('Name servers')} text=${readOnly.value ? t('The name servers that this console reads, compared with what it shows.') : t('The other name servers, compared with this one.')} /><${Got} from=${got}>${(list) => {
    if (list.items.length === 0) return html`<div class="card"><${Blank} icon="peers" title=${t('No peers are configured')} text=${t('Name servers do not share data: each broker registers with all of them. Configure the addresses of the others to see how they differ from this one.')}><${Code} text="peers=10.0.0.2:9876;10.0.0.3:9876" label=${t('Example')} /><//></div>`;
    return html`${partialWipes().map((x) => html`<${PartialWipe} key=${x.id} incident=${x} />`)}<div class="card scroll" tabindex="0" role="region" aria-label=${t('Name servers')}><table class="t peers"><thead><tr><th scope="col">${t('Address')}</th><th scope="col">${t('State')}</th><th scope="col">${t('Differences')}</th><th scope="col">${t('Software')}</th>
      <th scope="col" class="num">${t('Broker sets')}</th><th scope="col" class="num">${t('Members')}</th><th scope="col" class="num">${t('Topics')}</th><th scope="col" class="num">${t('Last compared')}</th></tr></thead>
      <tbody>${list.items.map(withOwnCounts).map((p) => html`<tr key=${p.peer}><td><${Go} to=${['peers', p.peer]} class="mono">${p.peer}<//></td><td data-label=${t('State')}><${PeerState} of=${p} /></td>
        <td data-label=${t('Differences')}><${Differs} of=${p} /></td><td data-label=${t('Software')}>${software(p)}</td>
        <td class="num" data-label=${t('Broker sets')}>${known(p, p.brokerCount)}</td><td class="num" data-label=${t('Members')}>${known(p, p.memberCount)}</td><td class="num" data-label=${t('Topics')}>${known(p, p.topicCount)}</td>
        <td class="num" data-label=${t('Last compared')}>${p.checkedAt ? html`<${Ago} at=${p.checkedAt} />` : '–'}</td></tr>`)}</tbody></table></div>
      <p class="problem info"><${Icon} name="info" /><span>${t('Comparison is read-only. A difference is reported once it has been seen twice.')}${gap()}${t('The numbers include system, retry and DLQ topics. Those of other servers are from the last comparison.')}</span></p>`;
  }}<//>`;
}

/** This server is not compared with itself, so the page counts for it. */
const withOwnCounts = (p) => (p.state === 'self' && store.ready.value
  ? { ...p, brokerCount: useGroups().length, memberCount: store.members.size, topicCount: store.topicsHidden ? undefined : store.topics.size }
  : p);
const known = (p, n) => ((p.checkedAt || p.state === 'self') && n !== undefined ? number(n) : '–');
const names = { fingerpost: 'Fingerpost', java: 'Java NameServer' };
const software = (p) => (p.software ? (names[p.software] ?? t('other')) + (p.version ? ' ' + p.version.replace(/^V/, '').replaceAll('_', '.') : '') : '–');

const levels = { reachable: 'ok', unreachable: 'bad', self: 'info', unknown: '' };
function PeerState({ of }) {
  return html`<${Badge} level=${levels[of.state]} icon=${of.state === 'unreachable' ? 'warn' : undefined}>${word(of.state)}<//>`;
}

/**
 * Whether the last comparison got the peer's routes. Otherwise it proves nothing that it found no difference.
 * @param {{checkedAt?: string, notes: string[]}} peer
 */
const isCompared = ({ checkedAt, notes }) => Boolean(checkedAt) && !notes.includes('routes-not-ready');

function Differs({ of }) {
  if (of.state === 'self' || !of.checkedAt) return '–';
  if (!of.differences && partialWipes().length > 0) return html`<${Badge} level="warn" icon="lock">${t('writes partly stopped')}<//>`;
  if (!of.differences && !isCompared(of)) return '–';
  return html`<${Badge} level=${of.differences ? 'bad' : 'ok'} icon=${of.differences ? 'warn' : 'check'}>${of.differences ? t(['{n} difference', '{n} differences'], { n: of.differences }) : t('in sync')}<//>
    ${of.pending > 0 && html` <span class="faint small">${t('{n} seen once', { n: of.pending })}</span>`}`;
}

function Diff({ peer }) {
  const { kind = '', q = '', sort = 'subject' } = route.value.query;
  const got = usePolled(path('peers', peer, 'diff') + '?limit=' + most);
  const rows = useMemo(() => {
    const m = matcher(q);
    return (got.data?.items ?? []).filter((d) => (!kind || d.kind === kind) && m.test(subject(d)));
  }, [got.data, kind, q]);
  const columns = [
    { id: 'kind', label: t('Kind'), width: '8rem', value: (d) => kinds.indexOf(d.kind), cell: (d) => word(d.kind) },
    { id: 'subject', label: t('Name'), value: subject, cell: (d) => html`<span class="lines" title=${subject(d)}><${Subject} d=${d} /></span>` },
    { id: 'difference', label: t('Difference'), width: '8rem', value: (d) => d.difference, cell: (d) => word(d.difference) },
    { id: 'here', label: t('This server'), width: '12rem', value: (d) => JSON.stringify(d.here ?? ''), cell: (d) => html`<${Facts} of=${d} side="before" />` },
    { id: 'there', label: t('Peer'), width: '12rem', value: (d) => JSON.stringify(d.there ?? ''), cell: (d) => html`<${Facts} of=${d} side="after" />` },
    { id: 'since', label: t('Since'), width: '9rem', num: true, value: (d) => d.since, cell: (d) => html`<${When} at=${d.since} />` },
  ];
  return html`<${Head} title=${peer} crumb=${html`<${Go} to=${['peers']}>${t('Name servers')}<//>`} />
    <${Got} from=${got}>${(r) => html`<${Standing} p=${r.peer} />
      ${(r.total > 0 || q !== '') && html`<div class="tools"><${Filter} value=${q} label=${t('Filter by name')} onInput=${(v) => setQuery({ q: v })} /><${Select} name="kind" value=${kind} label=${t('Kind')} options=${kinds} text=${word} /></div>`}
      ${r.total === 0 ? html`<div class="card"><${Blank} icon=${isCompared(r.peer) ? 'check' : 'peers'} title=${isCompared(r.peer) ? t('No differences') : t('Not compared yet')} text=${isCompared(r.peer) && r.peer.state !== 'self' ? t('Brokers, topics, routes and keys are identical on both servers.') : ''} /></div>`
        : rows.length === 0 ? html`<div class="card"><${NoMatch} total=${r.total} onClear=${() => setQuery({ q: '', kind: '' })} /></div>`
            : html`<${DataTable} label=${t('Differences')} columns=${columns} card=${differenceCard} rows=${rows} rowKey=${(d) => d.kind + '\n' + subject(d) + '\n' + d.difference} sort=${sort} total=${r.total} tall onSort=${(s) => setQuery({ sort: s === 'subject' ? '' : s })} view=${[q, kind].join('\n')} copy=${subject} />`}`}<//>`;
}

/**
 * A difference on a phone, where a row has no room for columns.
 * @param {{kind: string, difference: string}} d
 */
function differenceCard(d) {
  return html`<div class="diffcard">
    <span class="cut"><${Subject} d=${d} /></span>
    <span class="small muted">${word(d.kind)} · ${word(d.difference)}</span>
    <div><span class="small muted">${t('This server')}</span><div><${Facts} of=${d} side="before" /></div></div>
    <div><span class="small muted">${t('Peer')}</span><div><${Facts} of=${d} side="after" /></div></div>
  </div>`;
}

const subject = (d) => [d.topic, d.brokerName, d.brokerId, d.namespace, d.key].filter((x) => x !== undefined && x !== '').join(' / ') || t('in a namespace that only the peer has');

function Subject({ d }) {
  if (d.topic) return html`<${Go} to=${['topics', d.topic]}><${Name} of=${d.topic} /><//>${d.brokerName && html` <span class="faint">${d.brokerName}</span>`}`;
  if (d.brokerName) return html`<${Go} to=${['brokers', d.brokerName]}><${Name} of=${d.brokerName} /><//>${d.brokerId !== undefined && html` <span class="faint">${d.brokerId}</span>`}`;
  return html`<${Name} of=${subject(d)} />`;
}

function Facts({ of, side }) {
  const lines = fields({ before: of.here, after: of.there }).filter((f) => f[side] !== null && f[side] !== '' && f[side] !== 'false');
  return lines.length === 0 ? html`<span class="faint">–</span>` : lines.map((f) => html`<div key=${f.field} class="mono small">${f.field}: ${f[side]}</div>`);
}

function Standing({ p }) {
  return html`<dl class="facts card body"><div><dt>${t('State')}</dt><dd><${PeerState} of=${p} /> <span class="faint small"><${When} at=${p.since} /></span></dd></div>
    <div><dt>${t('Software')}</dt><dd>${software(p)}</dd></div>
    <div><dt>${t('Last compared')}</dt><dd>${p.checkedAt ? html`<${Ago} at=${p.checkedAt} />` : '–'}</dd></div>
    <div><dt>${t('Differences')}</dt><dd><${Differs} of=${p} /></dd></div></dl>
    ${p.lastError && html`<p class="problem bad"><${Icon} name="warn" /><span class="mono">${p.lastError}</span></p>`}
    ${p.software === 'java' && html`<p class="problem info"><${Icon} name="info" /><span>${t('This peer is a Java NameServer. Only key-value namespaces that also exist on this server are compared.')}</span></p>`}
    ${p.notes.includes('topics-not-listed') && html`<p class="problem info"><${Icon} name="info" /><span>${t('This peer does not list its topics, so topics that only it has are not found.')}</span></p>`}
    ${p.notes.includes('truncated') && html`<p class="problem warn"><${Icon} name="warn" /><span>${t('There are more differences than shown.')}</span></p>`}`;
}
