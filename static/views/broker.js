// One broker set: its members side by side, its topics, its events, and the actions on it.
import { html, useMemo, useState } from '../vendor/preact.js';
import { gap, rich, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { href, route, setQuery } from '../lib/router.js';
import { forget, readOnlyText, unregister } from '../lib/actions.js';
import { matcher } from '../lib/find.js';
import { permText, visible } from '../lib/format.js';
import { path as at } from '../lib/api.js';
import { curl } from '../lib/commands.js';
import { advertising, isAdmin, readOnly, role, store, traffic } from '../lib/live.js';
import { present } from '../lib/overview.js';
import { useSets } from '../lib/sets.js';
import { Badge, Code, Go, Head, Icon, Name, Perm, State, Tabs, When } from '../ui/atoms.js';
import AdvertiseWarning, { AdvertisedAddress, AdvertiseRule } from '../ui/advertised.js';
import { Address, breakBeforePort, Role, Time, timeLabel } from '../ui/member.js';
import { NoTopicsYet } from '../ui/notopics.js';
import { PartialWipe } from '../ui/partialwipe.js';
import { ProbeWarnings } from '../ui/probe.js';
import { ProblemBadges, partialWipeOf } from '../ui/setproblems.js';
import { Sentence } from '../ui/sentence.js';
import { Blank, Got, Loading, NoMatch, TopicsHidden, useGet } from '../ui/states.js';
import { DataTable } from '../ui/table.js';
import { Filter } from '../ui/filters.js';
import { Events } from '../ui/events.js';
import { Lazy } from '../ui/lazy.js';
import { WriteButtons } from '../ui/writebuttons.js';

const confirm = () => import('../ui/confirm.js');
const health = () => import('../ui/health.js');

export default function BrokerPage({ path }) {
  const name = path[1];
  const g = useSets().find((x) => x.name === name);
  const { tab = 'members' } = route.value.query;
  const [asked, ask] = useState(null);
  if (!store.ready.value) return html`<${Loading} />`;
  const crumb = html`<a href=${href(['brokers'])}>${t('Brokers')}</a>`;
  // The key keeps the dialog and its text while the set leaves and returns.
  const dialog = asked && html`<${Lazy} key="confirm" load=${confirm} ...${asked} onClose=${() => ask(null)} />`;
  if (!g) {
    return html`<${Head} crumb=${crumb} title=${visible(name)} /><div class="card"><${Blank} icon="brokers" title=${t('Not registered')} text=${t('No member of this broker is registered. Its recent history is below.')}><${Go} class="btn" to=${['events']} query=${{ broker: name }}>${t('Events')}<//><//></div>
      <${Events} fixed=${{ broker: name }} />${dialog}`;
  }
  const here = g.members.length > 0;
  const partial = partialWipeOf(name);
  const tabs = { members: t('Members'), topics: t('Topics'), history: t('History'), ...(here && { raw: 'JSON' }) };
  const now = tab in tabs ? tab : 'members';
  return html`<${Head} crumb=${crumb} title=${visible(name)}>${role.value === 'admin' && g.gone.length > 0 && html`<button type="button" class="btn" id="forget" onClick=${() => ask(forget(name))}>${forget(name).label}</button>`}
    ${isAdmin.value && here && html`<${WriteButtons} name=${name} isWiped=${Boolean(g.wipe)} isPartial=${Boolean(partial)} ask=${ask} />`}<//>
    <div class="row"><span class="muted"><${Name} of=${g.cluster} />${g.zone && ' · ' + g.zone} · ${t(['{n} topic', '{n} topics'], { n: g.topics })}${g.allTopics > g.topics && ' · ' + t('{n} including system, retry and DLQ topics', { n: g.allTopics })}</span>
      <${ProblemBadges} set=${g} />
      ${g.acting && html`<${Badge} level="warn">${t('{id} acts as master', { id: g.acting.brokerId })}<//>`}</div>
    ${partial && html`<${PartialWipe} incident=${partial} />`}
    ${g.wipe && !partial && html`<div class="problem warn"><${Icon} name="lock" /><span>${rich('Writes to this broker have been stopped since {since}, by {actor}. Topics that are read-only here: {n}.', { since: html`<${When} at=${g.wipe.since} />`, actor: g.wipe.actor || '–', n: g.wipe.topicCount ?? g.topics })}${gap()}${t('This lasts until the broker restarts or registers a changed configuration, or this name server restarts without warm restart.')}</span></div>`}
    ${g.problems.includes('read-only') && html`<p class="problem warn"><${Icon} name="lock" /><span>${readOnlyText(name)}</span></p>`}
    <${ProbeWarnings} members=${g.members} />
    <${AdvertiseWarning} brokerName=${name} />
    <${Tabs} label=${t('Views of this broker')} now=${now} to=${['brokers', name]} tabs=${tabs} />
    ${now === 'members' && traffic.value && html`<${Lazy} load=${health} broker=${name} />`}
    ${now === 'members' && html`<${Members} g=${g} ask=${ask} />`}
    ${now === 'topics' && html`<${here ? Topics : LostTopics} g=${g} />`}
    ${now === 'history' && html`<${Events} fixed=${{ broker: name }} />`}
    ${now === 'raw' && html`<${Raw} name=${name} moved=${store.membersMoved.value} />`}
    ${dialog}`;
}

// Members are columns, so that differences are easy to see.
function Members({ g, ask }) {
  const all = [...g.members, ...g.gone].sort((a, b) => a.brokerId - b.brokerId);
  // The third value marks what only the member's own name server knows.
  const rows = [
    [t('State'), (m) => html`<${State} member=${m} />`],
    [timeLabel(all), (m) => html`<${Time} member=${m} />${m.reason && html`<br /><span class="small muted"><${Sentence} of=${m.reason} /></span>`}`, g.gone.length === 0],
    [t('Role'), (m) => html`<${Role} member=${m} />`],
    [t('Address'), (m) => html`<${Address} member=${m} />`],
    ...(advertising.value ? [
      [t('Advertised address'), (m) => html`<${AdvertisedAddress} member=${m} />`],
      [t('Matching rule'), (m) => html`<${AdvertiseRule} member=${m} />`],
    ] : []),
    [t('HA address'), (m) => (m.haServerAddr ? html`<span class="mono">${breakBeforePort(m.haServerAddr)}</span>` : '–'), true],
    [t('Cluster'), (m) => html`<${Name} of=${m.clusterName} />`],
    [t('Zone'), (m) => m.zoneName || '–'],
    [t('Source'), (m) => html`${m.source ? word(m.source) : '–'}${m.owner && html` <span class="faint">${m.owner}</span>`}`, true],
    [t('Version'), (m) => html`${m.version || '–'} <span class="faint">${m.language}</span>`, true],
    [t('Timeout'), (m) => (m.heartbeatTimeoutMillis ? t(['{n} second', '{n} seconds'], { n: Math.round(m.heartbeatTimeoutMillis / 1000) }) : '–'), true],
    [t('Registered'), (m) => html`<${When} at=${m.registeredAt} />`, true],
    [t('Last heartbeat'), (m) => html`<${When} at=${m.lastUpdateTimestamp} />`, true],
  ].filter(([, , own]) => !own || !readOnly.value);
  const removable = (m) => m.source === 'rest' && m.state !== 'gone' && (isAdmin.value || role.value === 'registrar' && !readOnly.value);
  return html`<div class="card scroll" tabindex="0" role="region" aria-label=${t('Members')}><table class="t members"><thead><tr><td />${all.map((m) => html`<th scope="col" key=${m.brokerId}>${t('Member {id}', { id: m.brokerId })}</th>`)}</tr></thead>
    <tbody>${rows.map(([name, cell]) => html`<tr key=${name}><th scope="row" class="muted">${name}</th>${all.map((m) => html`<td key=${m.brokerId}>${cell(m)}</td>`)}</tr>`)}
      ${all.some(removable) && html`<tr><th scope="row" class="muted">${t('Actions')}</th>${all.map((m) => html`<td key=${m.brokerId}>${removable(m) && html`<button type="button" class="btn danger tiny" onClick=${() => ask(unregister(m))}>${t('Unregister')}…</button>`}</td>`)}</tr>`}</tbody></table></div>`;
}

const key = (x) => x.name;
const nameColumn = () => ({ id: 'topic', label: t('Topic'), value: key, cell: (x) => html`<${Go} to=${['topics', x.name]}><${Name} of=${x.name} /><//>` });

/**
 * The topics of an offline set.
 * @param {{g: {name: string}}} props
 */
function LostTopics({ g }) {
  const { sort = 'topic' } = route.value.query;
  const query = new URLSearchParams({ broker: g.name, offline: 'true', limit: '10000' });
  const got = useGet(store.topicsHidden ? null : `topics?${query}`, [present.value]);
  if (store.topicsHidden) return html`<${TopicsHidden} />`;
  const list = ({ items, total }) => html`<p class="muted">${t('Topics that this offline broker had: {n}.', { n: total })}</p>
    ${total > 0 && html`<div class="tallbox"><${DataTable} label=${t('Topics')} columns=${[nameColumn()]} rows=${items.map(({ topic }) => ({ name: topic }))}
      rowKey=${key} total=${total} sort=${sort} onSort=${(s) => setQuery({ sort: s })} /></div>`}`;
  return html`<${Got} from=${got}>${list}<//>`;
}

function Topics({ g }) {
  const { q = '', sort = 'topic' } = route.value.query;
  const moved = store.topicsMoved.value;
  const mine = useMemo(() => [...store.topics.values()].flatMap((x) => {
    const part = x.queues.find((p) => p.brokerName === g.name);
    return part ? [{ name: x.name, ...part }] : [];
  }), [moved, g.name]);
  const rows = useMemo(() => { const m = matcher(q); return mine.filter((x) => m.test(x.name)); }, [mine, q]);
  if (store.topicsHidden) return html`<${TopicsHidden} />`;
  if (mine.length === 0) return html`<div class="card"><${NoTopicsYet} text=${t('This broker has registered no topics.')} /></div>`;
  const columns = [
    nameColumn(),
    { id: 'write', label: t('Write queues'), width: '8rem', num: true, value: (x) => x.writeQueueNums, cell: (x) => x.writeQueueNums },
    { id: 'read', label: t('Read queues'), width: '8rem', room: 1, num: true, value: (x) => x.readQueueNums, cell: (x) => x.readQueueNums },
    { id: 'perm', label: t('Permission'), width: '8rem', value: (x) => x.perm, cell: (x) => html`<${Perm} text=${permText(x.perm)} />` },
  ];
  return html`<div class="tools"><${Filter} value=${q} label=${t('Filter by name, or re:pattern')} onInput=${(v) => setQuery({ q: v })} /></div>
    ${rows.length === 0 ? html`<div class="card"><${NoMatch} total=${mine.length} onClear=${() => setQuery({ q: '' })} /></div>`
      : html`<div class="tallbox"><${DataTable} label=${t('Topics')} columns=${columns} rows=${rows} rowKey=${key} rowHref=${(x) => href(['topics', x.name])} total=${mine.length} sort=${sort} onSort=${(s) => setQuery({ sort: s === 'topic' ? '' : s })} view=${q} /></div>`}`;
}

function Raw({ name, moved }) {
  const got = useGet(at('brokers', name), [moved]);
  return html`<${Code} text=${curl('GET', at('brokers', name))} label="curl" /><${Got} from=${got}>${(r) => html`<${Code} text=${JSON.stringify(r, null, 2)} label="JSON" />`}<//>`;
}
