// All members of all broker sets in one table: who is gone first, then who needs a look.
import { html, useMemo, useState } from '../vendor/preact.js';
import { gap, number, t } from '../lib/i18n.js';
import { href, route, setQuery } from '../lib/router.js';
import { forget } from '../lib/actions.js';
import { memberKey } from '../lib/model.js';
import { isCurrent, isOutdated } from '../lib/figures.js';
import { word } from '../lib/words.js';
import { matcher } from '../lib/find.js';
import { naturalKey, percent, rate, sortNaturally, visible } from '../lib/format.js';
import { advertising, readOnly, role, store, traffic } from '../lib/live.js';
import { useSets } from '../lib/sets.js';
import { Badge, Go, Head, Icon, Name, State } from '../ui/atoms.js';
import AdvertiseWarning, { AdvertisedAddress } from '../ui/advertised.js';
import { Address, Role, Time } from '../ui/member.js';
import { colourOf, needsAttention, ProblemBadges } from '../ui/setproblems.js';
import { nameWidthFor, useColumns, widthFor } from '../ui/columns.js';
import { DataTable, desk } from '../ui/table.js';
import { Loading, NoBrokers, NoMatch } from '../ui/states.js';
import { useFigures } from '../ui/figures.js';
import { Filter, Select } from '../ui/filters.js';
import { Lazy } from '../ui/lazy.js';

const confirm = () => import('../ui/confirm.js');
const name = (m) => naturalKey(m.brokerName) + '\u0000' + String(m.brokerId).padStart(16, '0');
const none = html`<span class="faint">–</span>`;

// What a master and its slaves report, by address. `problem` is why one cannot be read, or does not keep up.
function figuresByAddress(master) {
  const stale = !isCurrent(master);
  const problem = ['denied', 'unreachable', 'busy'].includes(master.state) && master.state;
  const slaveProblem = ({ error, replication }) => {
    if (error) return problem === 'denied' ? problem : 'unreachable';
    return !master.issue && replication !== 'in-sync' && replication;
  };
  return [
    [master.brokerAddr, { ...master, stale, problem: problem || (master.slowWrites && 'slow-writes'), inPerSecond: stale ? undefined : master.inPerSecond }],
    ...master.slaves.map((slave) => [slave.brokerAddr, { ...slave, stale: isOutdated(slave), problem: slaveProblem(slave) }]),
  ];
}

const disk = ({ diskUsed, stale } = {}) => (stale && diskUsed !== undefined ? '≈ ' : '') + percent(diskUsed);

/**
 * The sentence below the title.
 * @param {{state: string, suspended?: boolean}[]} members
 * @param {{level: string}[]} sets
 */
function summary(members, sets) {
  const online = members.filter((m) => m.state !== 'gone' && !m.suspended).length;
  if (online < members.length) return t('{n} of {all} brokers online.', { n: online, all: members.length });
  const n = sets.filter(needsAttention).length;
  return n > 0 ? t('Broker sets that need attention: {n}.', { n }) : t('All brokers online.');
}

/**
 * Whether a problem of the set would be misread as the state of this live member.
 * @param {{brokerId: number, set: {members: {state: string}[]}}} member
 * @param {string} code
 */
function describesAnother({ brokerId, set }, code) {
  if (code === 'slave-gone') return brokerId !== 0;
  const anotherRowShowsIt = set.members.some(({ state }) => state !== 'live');
  return anotherRowShowsIt && ['member-late', 'member-suspect', 'suspended'].includes(code);
}

// A member shows its own trouble, or else that of its set.
function stateBadge(m) {
  if (m.problem) return html`<${Badge} level=${colourOf(m.set) === 'bad' ? 'bad' : 'warn'} icon="warn">${word(m.problem)}<//>`;
  const problems = m.rank === 2 ? m.set.problems.filter((code) => !describesAnother(m, code)) : [];
  return problems.length > 0 ? html`<${ProblemBadges} set=${{ ...m.set, problems }} limit=${1} />` : html`<${State} member=${m} />`;
}

/** @param {string} broker @param {(action: object) => void} ask */
function forgetButton(broker, ask) {
  const action = forget(broker);
  return html`<button type="button" class="btn quiet icon tiny" onClick=${() => ask(action)} aria-label=${action.label} title=${action.label}><${Icon} name="trash" size="14" /></button>`;
}

/** @param {(action: object) => void} ask @param {string} look the class of the cell */
const stateCell = (ask, look) => (m) => html`<span class=${look}>${stateBadge(m)}<${Time} member=${m} />
  ${m.rank === 0 && role.value === 'admin' && forgetButton(m.brokerName, ask)}</span>`;

const spare = ['version', 'zone', 'in', 'topics', 'disk'];

const MAX_UNBROKEN_ADDRESS = 30; // letters
const COPY_BUTTON = 2; // rem

// Longer host names wrap, and share what is left with the brokers' names.
function addressWidth(members) {
  const addresses = members.map((m) => m.brokerAddr);
  const fitOneLine = desk.value && addresses.every((address) => address.length <= MAX_UNBROKEN_ADDRESS);
  return fitOneLine ? widthFor(addresses) + COPY_BUTTON + 'rem' : undefined;
}

const columns = (ask, flow, members) => [
  { id: 'broker', label: t('Broker'), value: name, cell: (m) => html`<span class="of"><${Go} class="tail" title=${visible(m.brokerName)} to=${['brokers', m.brokerName]}><${Name} of=${m.brokerName} /><//> <small><${Name} of=${m.clusterName} /></small></span>` },
  { id: 'role', label: t('Role'), width: '7rem', value: (m) => m.role, cell: (m) => html`<${Role} member=${m} />` },
  { id: 'address', label: t('Address'), width: addressWidth(members), value: (m) => naturalKey(m.brokerAddr), cell: (m) => html`<${Address} member=${m} />` },
  advertising.value && {
    id: 'advertised',
    label: t('Advertised address'),
    width: flow ? undefined : '17rem',
    room: 2,
    value: (m) => m.advertised?.addr ?? '',
    cell: (m) => html`<${AdvertisedAddress} member=${m} />`,
  },
  { id: 'state', label: readOnly.value ? t('State') : t('State and expiry'), width: '18.5rem', value: (m) => m.rank + name(m), cell: stateCell(ask, 'state'),
    narrow: { width: '13rem', cell: stateCell(ask, 'state stacked') } },
  { id: 'topics', label: t('Topics'), width: '4.5rem', room: 1.5, num: true, value: (m) => m.topics, cell: (m) => number(m.topics) },
  ...(flow ? [
    { id: 'disk', label: t('Disk'), width: '5rem', room: 2, num: true, value: (m) => flow(m)?.diskUsed ?? -1, cell: (m) => disk(flow(m)) },
    { id: 'in', label: t('Store writes/s'), width: '7.75rem', room: 2, num: true, value: (m) => flow(m)?.inPerSecond ?? -1, cell: (m) => rate(flow(m)?.inPerSecond) },
  ] : []),
  !flow && !advertising.value && { id: 'zone', label: t('Zone'), width: nameWidthFor([t('Zone'), ...members.map((m) => m.zoneName ?? '')]) + 'rem', room: 2, value: (m) => m.zoneName ?? '', cell: (m) => m.zoneName || none },
  !advertising.value && { id: 'version', label: t('Version'), width: '6rem', room: 2, value: (m) => m.version ?? '', cell: (m) => m.version || flow && flow(m)?.version || (m.source === 'rest' ? 'REST' : none) },
].filter(Boolean);

/** The same on a phone, where a row has no room for columns. */
const card = (all) => (m) => {
  const [broker, role, address, state] = all.filter((c) => !c.room).map((c) => c.cell(m));
  return html`<div class="membercard"><span class="cut">${broker}</span>${role}<span>${address}</span><span class="small faint">${t(['{n} topic', '{n} topics'], { n: m.topics })}</span>${state}</div>`;
};

export default function Brokers() {
  const { q = '', cluster = '', state = '', sort = 'state' } = route.value.query;
  const [asked, ask] = useState(null);
  const sets = useSets();
  const masters = useFigures(traffic.value ? 'traffic/brokers' : null).data?.items;
  const flow = useMemo(() => {
    const by = new Map(masters?.flatMap(figuresByAddress));
    return (m) => by.get(m.brokerAddr);
  }, [masters]);
  const all = useMemo(() => {
    const rank = (m, g) => (m.state === 'gone' ? 0 : m.state !== 'live' || flow(m)?.problem ? 1 : needsAttention(g) ? 2 : 3);
    return sets.flatMap((g) => [...g.members, ...g.gone].map((m) => ({ ...m, set: g, topics: g.topics, rank: rank(m, g), problem: m.state !== 'gone' && flow(m)?.problem })));
  }, [sets, flow]);
  const groups = { '': all, look: all.filter((m) => needsAttention(m.set)), gone: all.filter((m) => m.rank === 0) };
  const rows = useMemo(() => {
    const m = matcher(q);
    return (groups[state] ?? all).filter((x) => (!cluster || x.clusterName === cluster) && [x.brokerName, x.brokerAddr, x.advertised?.addr ?? '', x.clusterName, x.zoneName ?? '', x.version ?? ''].some(m.test));
  }, [all, q, cluster, state]);
  const now = columns(ask, traffic.value && flow, all);
  const { shown, menu } = useColumns('brokers', now, { nameWidth: nameWidthFor(sets.map((g) => g.name)), spare, hasCards: true });
  if (!store.ready.value) return html`<${Loading} />`;
  if (all.length === 0) return html`<${Head} title=${t('Brokers')} /><div class="card"><${NoBrokers} /></div>`;
  const gone = groups.gone.length;
  const clusters = sortNaturally(new Set(all.map((m) => m.clusterName)));
  const chip = (id, text) => html`<button type="button" class="chip" aria-pressed=${state === id} onClick=${() => setQuery({ state: id })}>${text}<span class="n">${number(groups[id].length)}</span></button>`;
  return html`<${Head} title=${t('Brokers')} text=${summary(all, sets)}>${menu}<//>
    <${AdvertiseWarning} />
    <div class="tools"><${Filter} value=${q} label=${t('Name or address')} onInput=${(v) => setQuery({ q: v })} />
      <div class="chips" role="group" aria-label=${t('State')}>${chip('', t('All'))}${chip('look', t('Needs attention'))}${chip('gone', t('Offline'))}</div>
      ${clusters.length > 1 && html`<${Select} name="cluster" value=${cluster} label=${t('Cluster')} options=${clusters} />`}</div>
    ${rows.length === 0 ? html`<div class="card"><${NoMatch} total=${all.length} onClear=${() => setQuery({ q: '', cluster: '', state: '' })} /></div>`
      : html`<${DataTable} label=${t('Brokers')} columns=${shown} card=${card(now)} rows=${rows} rowKey=${memberKey} rowHref=${(m) => href(['brokers', m.brokerName])} total=${all.length}
        sort=${sort} onSort=${(s) => setQuery({ sort: s === 'state' ? '' : s })} view=${[q, cluster, state].join('\n')}
        copy=${(m) => m.brokerAddr} rowClass=${(m) => (m.rank === 0 ? 'away ' + colourOf(m.set) : store.marks.has(memberKey(m)) ? 'marked' : '')} />`}
    <p class="small muted">${t('Topic counts leave out system, retry and DLQ topics.')}${gone > 0 && gap() + t('Offline brokers stay listed for 24 h.')}</p>
    ${asked && html`<${Lazy} load=${confirm} ...${asked} onClose=${() => ask(null)} />`}`;
}
