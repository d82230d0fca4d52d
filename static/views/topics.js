// All topics in one table. Everything it filters by is in the address.
import { computed, html, useMemo, useState } from '../vendor/preact.js';
import { number, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { href, route, setQuery } from '../lib/router.js';
import { caveat, isIncomplete, sumText } from '../lib/figures.js';
import { usableQueues } from '../lib/queues.js';
import { matcher } from '../lib/find.js';
import { permText, rate } from '../lib/format.js';
import { Topic, types } from '../lib/model.js';
import { table, download } from '../lib/export.js';
import { hiddenColumns, storeHiddenColumns } from '../lib/prefs.js';
import { ownsTopics, readOnly, store, traffic, useGroups } from '../lib/live.js';
import { present } from '../lib/overview.js';
import { Badge, Go, Head, Icon, Name, Perm, When } from '../ui/atoms.js';
import { DataTable } from '../ui/table.js';
import { Blank, Failed, Loading, NoBrokers, NoMatch, TopicsHidden, useGet } from '../ui/states.js';
import { useFigures } from '../ui/figures.js';
import { Filter, Select } from '../ui/filters.js';
import { Menu } from '../ui/menu.js';
import { Lazy } from '../ui/shell.js';

const change = () => import('../ui/topicform.js');

/** A permission that changed a moment ago says so for a while. */
function Changed({ topic }) {
  const mark = store.marks.get(topic.name)?.change;
  if (mark?.op !== 'changed' || mark.before?.perm === undefined || mark.after?.perm === undefined) return null;
  return html` <span class="badge info">${permText(mark.before.perm)} → ${permText(mark.after.perm)}</span>`;
}

const masters = computed(() => new Set(useGroups().filter((set) => set.hasMaster).map((set) => set.name)));

/** The queues that clients can use, as on the topic's page, and how many there are if that is more. */
function queueCounts(topic) {
  const { write, read } = usableQueues(topic.queues, masters.value);
  const count = (n, all) => (n === all ? number(n) : t('{n} (of {all})', { n, all }));
  return count(write, topic.writeQueues) + ' / ' + count(read, topic.readQueues);
}

const largestLag = (figures) => (figures?.groups.length ? html`<span title=${caveat(figures)}>${sumText(figures.largestLag, figures)}</span>` : '–');
// A file has no room for marks, so an uncertain zero is left empty.
const exportedLag = (figures) => (!figures || (figures.largestLag === 0 && isIncomplete(figures)) ? '' : figures.largestLag);

// Cells call what draws names and times instead of naming it: thousands of rows pass by
// while somebody scrolls, and a component for each word would cost more than the word.
// flow has the traffic of each topic, where brokers are asked for it; shut the names of those that
// cannot be written to, whatever their queues and permission say.
const columns = (flow, shut) => [
  { id: 'topic', label: t('Topic'), value: (x) => x.name, cell: (x) => Go({ to: ['topics', x.name], children: Name({ of: x.name }) }), text: (x) => x.name },
  { id: 'type', label: t('Type'), width: '7rem', room: 2, value: (x) => store.typeOf(x.name), cell: (x) => word(store.typeOf(x.name)), text: (x) => store.typeOf(x.name) },
  { id: 'message', label: t('Message type'), width: '8.75rem', room: 2, value: (x) => x.messageType, cell: (x) => x.messageType || html`<span class="faint">NORMAL</span>`, text: (x) => x.messageType || 'NORMAL' },
  { id: 'clusters', label: t('Clusters'), width: '9.25rem', room: 1, value: (x) => store.clustersOf(x).join(), cell: (x) => Name({ of: store.clustersOf(x).join(', ') }), text: (x) => store.clustersOf(x).join(' ') },
  { id: 'brokers', label: t('Brokers'), width: '5rem', room: 1, num: true, value: (x) => x.queues.length, cell: (x) => number(x.queues.length), text: (x) => x.queues.length },
  { id: 'queues', label: t('Queues (W / R)'), width: '9rem', room: flow ? 1 : 0, num: true, value: (x) => (shut.has(x.name) ? -1 : x.writeQueues), cell: (x) => (shut.has(x.name) ? html`<span class="badge bad">${t('not writable')}</span>` : queueCounts(x)), text: (x) => x.writeQueues + '/' + x.readQueues },
  { id: 'perm', label: t('Permission'), width: '8rem', room: 1, value: (x) => x.permText, cell: (x) => [Perm({ text: x.permText, mixed: x.permMixed }), Changed({ topic: x })], text: (x) => x.permText },
  { id: 'flags', label: t('Flags'), width: '5.5rem', room: 2, value: (x) => Number(x.order) + Number(x.unit) + Number(x.unitSub) + Number(x.mapping), cell: (x) => flagsOf(x).map((f) => html`<${Badge} key=${f}>${word(f)}<//>`), text: (x) => flagsOf(x).join(' ') },
  !readOnly.value && { id: 'updated', label: t('Changed'), width: '6.5rem', room: flow ? 2 : 1, num: true, value: (x) => x.updatedAt, cell: (x) => When({ at: x.updatedAt }), text: (x) => new Date(x.updatedAt).toISOString() },
  ...(flow ? [
    { id: 'in', label: t('Produce TPS'), width: '7rem', room: 1, num: true, value: (x) => flow.get(x.name)?.inPerSecond ?? -1, cell: (x) => rate(flow.get(x.name)?.inPerSecond), text: (x) => flow.get(x.name)?.inPerSecond ?? '' },
    { id: 'groups', label: t('Consumer groups'), width: '11rem', room: 2, value: (x) => flow.get(x.name)?.groups.length ?? 0, cell: (x) => Name({ of: flow.get(x.name)?.groups.join(', ') || '–' }), text: (x) => flow.get(x.name)?.groups.join(' ') ?? '' },
    { id: 'lag', label: t('Largest lag'), width: '6.5rem', num: true, value: (x) => flow.get(x.name)?.largestLag ?? -1, cell: (x) => largestLag(flow.get(x.name)), text: (x) => exportedLag(flow.get(x.name)) },
  ] : []),
].filter(Boolean);

export const flagsOf = (x) => ['order', 'unit', 'unitSub', 'mapping'].filter((f) => x[f]);

const key = (x) => x.name;

export default function Topics() {
  const { q = '', type = '', cluster = '', broker = '', writable = '', sort = 'topic' } = route.value.query;
  const moved = store.topicsMoved.value;
  const names = store.namesMoved.value;
  const [, redraw] = useState(null);
  const [fresh, setNew] = useState(false);
  const read = useFigures(traffic.value ? 'traffic/topics?limit=10000' : null).data;
  const flow = useMemo(() => traffic.value && new Map(read?.items.map((x) => [x.topic, x])), [read, traffic.value]);
  const hidden = hiddenColumns('topics', flow ? ['type', 'message', 'flags'] : []); // to make room
  // The server knows which topics cannot be written to, also those whose brokers all left.
  const { topics = 0, writable: works = 0, readOnly: still = 0 } = present.value?.reach ?? {};
  const cut = topics - works - still;
  const stuck = useGet(writable || cut > 0 ? 'topics?' + new URLSearchParams({ writable: 'false', limit: '10000', ...(broker && { broker }), ...(cluster && { cluster }) }) : null, [present.value?.incidents.map((x) => [x.topics, x.brokerNames]).join()]);
  const shut = useMemo(() => new Set(stuck.data?.items.map((x) => x.topic)), [stuck.data]);
  const all = useMemo(() => {
    const broken = [...shut].map((x) => store.topics.get(x) ?? new Topic(x, []));
    return writable ? broken : [...store.topics.values(), ...broken.filter((x) => !store.topics.has(x.name))];
  }, [moved, writable, shut]);
  const name = useMemo(() => matcher(q), [q]);
  const found = useMemo(() => {
    const out = Object.fromEntries(types.map((x) => [x, []]));
    for (const x of all) {
      if (!name.test(x.name)) continue;
      const on = (is) => shut.has(x.name) || x.queues.some(is);
      if (broker && !on((p) => p.brokerName === broker) || cluster && !on((p) => store.clusterOf.get(p.brokerName) === cluster)) continue;
      out[store.typeOf(x.name)].push(x);
    }
    return out;
  }, [all, names, name, cluster, broker]);
  // Topics that RocketMQ makes for itself are shown if somebody asks for them, or looks for
  // something that no other topic has.
  const wanted = useMemo(() => new Set(type ? type.split(',') : writable ? types.filter((x) => x !== 'system')
    : found.normal.length === 0 && (q || cluster || broker) ? types.filter((x) => found[x].length > 0) : ['normal']), [found, type, writable]);
  const rows = useMemo(() => (wanted.size === 1 ? found[[...wanted][0]] ?? [] : types.flatMap((x) => (wanted.has(x) ? found[x] : []))), [found, wanted]);
  if (!store.ready.value) return html`<${Loading} />`;
  const shown = columns(flow, shut).filter((c) => !hidden.has(c.id));
  const head = html`<${Head} title=${t('Topics')} text=${t('The topics that brokers have registered. Type to filter; start with re: for a regular expression.')}>
    ${ownsTopics.value && html`<button type="button" class="btn primary" id="new-topic" onClick=${() => setNew(true)}><${Icon} name="plus" size="16" />${t('New topic')}…</button>${fresh && html`<${Lazy} load=${change} onClose=${() => setNew(false)} />`}`}
    <${Menu} label=${t('Columns')} icon="columns">${columns(flow, shut).slice(1).map((c) => html`<label key=${c.id} class="check"><input type="checkbox" checked=${!hidden.has(c.id)}
      onChange=${(e) => { const next = new Set(hidden); e.target.checked ? next.delete(c.id) : next.add(c.id); storeHiddenColumns('topics', next); redraw(next); }} /><span>${c.label}</span></label>`)}<//>
    <${Menu} label=${t('Download')} icon="download"><button type="button" class="btn quiet" onClick=${() => download('topics.csv', 'text/csv', table(columns(flow, shut), rows))}>CSV</button>
      <button type="button" class="btn quiet" onClick=${() => download('topics.json', 'application/json', JSON.stringify(rows.map((x) => ({ topic: x.name, type: store.typeOf(x.name), clusters: store.clustersOf(x), queueDatas: x.queues })), null, 2))}>JSON</button><//><//>`;
  if (store.topicsHidden) return html`<${Head} title=${t('Topics')} /><${TopicsHidden} />`;
  if (writable && !stuck.data) return html`${head}${stuck.error ? html`<${Failed} error=${stuck.error} onRetry=${stuck.retry} />` : html`<${Loading} />`}`;
  if (store.topics.size === 0 && cut === 0) {
    return html`${head}<div class="card">${store.members.size === 0 ? html`<${NoBrokers} />`
      : html`<${Blank} icon="topics" title=${t('No topics yet')} text=${t('Brokers are registered, but none has registered a topic.')} />`}</div>`;
  }
  const toggle = (x) => {
    const next = new Set(wanted);
    if (next.has(x) && next.size > 1) next.delete(x);
    else next.add(x);
    setQuery({ type: next.size === 1 && next.has('normal') && !writable ? '' : types.filter((y) => next.has(y)).join(',') });
  };
  const clear = () => setQuery({ q: '', type: '', cluster: '', broker: '', writable: '' });
  return html`${head}<div class="tools"><${Filter} value=${q} label=${t('Filter by name, or re:pattern')} error=${name.error && t('Not a regular expression: {error}', { error: name.error })} onInput=${(v) => setQuery({ q: v })} />
      <div class="chips" role="group" aria-label=${t('Types of topics')}>${types.filter((x) => found[x].length > 0 || x === 'normal').map((x) => html`<button key=${x} type="button" class="chip"
        aria-pressed=${wanted.has(x)} onClick=${() => toggle(x)}>${word(x)}<span class="n">${number(found[x].length)}</span></button>`)}
        ${(writable || cut > 0) && html`<button type="button" class="chip" aria-pressed=${Boolean(writable)} onClick=${() => setQuery({ writable: writable ? '' : 'false', type: '' })}>${t('not writable')}<span class="n">${number(cut)}</span></button>`}</div>
      <${Select} name="cluster" value=${cluster} label=${t('Cluster')} options=${[...new Set(store.clusterOf.values())].sort()} />
      <${Select} name="broker" value=${broker} label=${t('Broker')} options=${[...store.clusterOf.keys()].sort()} /></div>
    ${rows.length === 0 ? html`<div class="card">${q || type || cluster || broker ? html`<${NoMatch} total=${all.length} onClear=${clear} />` : writable ? html`<${Blank} icon="check" title=${t('Every topic can be written to.')} />`
        : html`<${Blank} icon="topics" title=${t('No topics yet')} text=${t('The brokers have only the topics that they make for themselves.')} />`}</div>`
      : html`<${DataTable} label=${t('Topics')} columns=${shown} rows=${rows} rowKey=${key} rowHref=${(x) => href(['topics', x.name])} total=${all.length}
        sort=${sort} onSort=${(s) => setQuery({ sort: s === 'topic' ? '' : s })} view=${[q, type, cluster, broker, writable].join('\n')} rowClass=${(x) => (store.marks.has(x.name) ? 'marked' : '')} />`}`;
}
