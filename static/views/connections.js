// The connections to the remoting port and the versions of the clients, for upgrades.
import { html, useMemo } from '../vendor/preact.js';
import { number, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { route, setQuery } from '../lib/router.js';
import { naturalKey } from '../lib/format.js';
import { matcher } from '../lib/find.js';
import { Ago, Badge, Head, Icon, Name, When } from '../ui/atoms.js';
import { Blank, Got, NoMatch, usePolled } from '../ui/states.js';
import { useColumns, widthFor } from '../ui/columns.js';
import { DataTable } from '../ui/table.js';
import { Filter, Select } from '../ui/filters.js';

const kinds = ['broker', 'client', 'admin', 'unknown'];
const kindText = (k) => (k === 'admin' ? t('admin tool') : word(k));
const spare = ['since', 'requests', 'lastName', 'tls'];
const key = (x) => x.id;
const software = (x) => [x.language, x.version].filter(Boolean).join(' ') || '?';

export default function Connections() {
  const { q = '', kind = '', version = '', sort = 'address' } = route.value.query;
  // Connections do not change the registry and are not in the feed.
  const got = usePolled('connections?limit=10000');
  const items = got.data?.items ?? [];
  const groups = useMemo(() => {
    const out = new Map();
    for (const x of items) {
      out.set(software(x), (out.get(software(x)) ?? 0) + 1);
    }
    return [...out].sort((a, b) => b[1] - a[1]);
  }, [got.data]);
  const rows = useMemo(() => {
    const m = matcher(q);
    return items.filter((x) => (!kind || x.kind === kind) && (!version || software(x) === version) && (m.test(x.remoteAddress) || (x.brokers ?? []).some((b) => m.test(b))));
  }, [got.data, q, kind, version]);
  const brokerWidth = Math.max(10, widthFor(items.map((x) => x.brokers?.[0] ?? '')) / 2 + 4); // for two lines
  const columns = [
    { id: 'address', label: t('Address'), value: (x) => x.remoteAddress, cell: (x) => html`<span class="mono">${x.remoteAddress}</span>` },
    { id: 'kind', label: t('Kind'), width: '7.25rem', room: 1, value: (x) => x.kind, cell: (x) => kindText(x.kind) },
    { id: 'brokers', label: t('Broker'), width: brokerWidth + 'rem', room: 1, value: (x) => naturalKey(x.brokers?.[0] ?? ''), cell: (x) => (x.brokers?.length ? html`<span class="lines" title=${x.brokers.join(', ')}><${Name} of=${x.brokers.join(', ')} /></span>` : html`<span class="faint">–</span>`) },
    { id: 'version', label: t('Version'), width: '8rem', value: software, cell: software },
    { id: 'tls', label: 'TLS', width: '4rem', room: 2, value: (x) => (x.tls ? 0 : 1), cell: (x) => (x.tls ? html`<span class="row"><${Icon} name="lock" size="14" />${t('yes')}</span>` : html`<span class="faint">${t('no')}</span>`) },
    { id: 'requests', label: t('Requests'), width: '6rem', room: 1, num: true, value: (x) => x.requests, cell: (x) => number(x.requests) },
    { id: 'lastName', label: t('Last request'), width: '13.5rem', room: 2, value: (x) => x.lastName ?? '', cell: (x) => (x.lastName ? html`<span class="mono small">${x.lastCode || ''} ${x.lastName}</span>` : '–') },
    { id: 'seen', label: t('Last seen'), width: '7rem', room: 1, num: true, value: (x) => x.lastSeenAt ?? '', cell: (x) => (x.lastSeenAt ? html`<${Ago} at=${x.lastSeenAt} />` : '–') },
    { id: 'since', label: t('Since'), width: '6rem', room: 2, num: true, value: (x) => x.firstSeenAt, cell: (x) => html`<${When} at=${x.firstSeenAt} />` },
  ];
  const { shown, menu } = useColumns('connections', columns, { nameWidth: widthFor(items.map((x) => x.remoteAddress)), spare, hasCards: true });
  const card = (x) => html`<div class="membercard"><span class="mono cut">${x.remoteAddress}</span><span>${software(x)}</span><b class="tail">${x.brokers?.length ? html`<${Name} of=${x.brokers.join(', ')} />` : kindText(x.kind)}</b><span class="small faint">${x.lastSeenAt && html`<${Ago} at=${x.lastSeenAt} />`}</span></div>`;
  return html`<${Head} title=${t('Connections')} text=${t('Brokers, clients and tools connected to the remoting port, with their versions.')}>${items.length > 0 && menu}<//>
    <${Got} from=${got}>${(r) => (r.items.length === 0 ? html`<div class="card"><${Blank} icon="connections" title=${t('No connections')} text=${t('Brokers, clients and tools appear here while they are connected.')} /></div>`
      : html`<div class="tools"><${Filter} value=${q} label=${t('Address or broker')} onInput=${(v) => setQuery({ q: v })} /><${Select} name="kind" value=${kind} label=${t('Kind')} options=${kinds} text=${kindText} />
          <div class="chips" role="group" aria-label=${t('Versions')}>${groups.slice(0, 6).map(([v, n]) => html`<button key=${v} type="button" class="chip" aria-pressed=${version === v} onClick=${() => setQuery({ version: version === v ? '' : v })}>${v}<span class="n">${number(n)}</span></button>`)}</div>
          ${r.total > r.items.length && html`<${Badge} level="warn">${t('showing {shown} of {n}', { shown: r.items.length, n: r.total })}<//>`}</div>
        ${rows.length === 0 ? html`<div class="card"><${NoMatch} total=${items.length} onClear=${() => setQuery({ q: '', kind: '', version: '' })} /></div>`
          : html`<${DataTable} label=${t('Connections')} columns=${shown} card=${card} rows=${rows} rowKey=${key} sort=${sort} total=${items.length} onSort=${(s) => setQuery({ sort: s === 'address' ? '' : s })} view=${[q, kind, version].join('\n')} copy=${(x) => x.remoteAddress} />`}`)}<//>`;
}
