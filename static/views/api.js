// The REST API, from its OpenAPI description: every operation with its parameters, its
// responses and a curl command. Read-only operations can be tried here.
import { html, useEffect, useMemo, useState } from '../vendor/preact.js';
import { t } from '../lib/i18n.js';
import { route, setQuery } from '../lib/router.js';
import { send } from '../lib/api.js';
import { traffic } from '../lib/live.js';
import { operations } from '../lib/openapi.js';
import { matcher } from '../lib/find.js';
import { Badge, Head, Icon } from '../ui/atoms.js';
import { Failed, Loading, NoMatch, useRetry } from '../ui/states.js';
import { Filter } from '../ui/filters.js';
import { withFirstCalls } from './api/examples.js';
import { Introduction } from './api/introduction.js';
import { OperationDetails } from './api/operation.js';

const stylesheet = new URL('../api.css', import.meta.url).href;

// Summaries are in the catalogue; the rest of the description is English.
const about = (o) => (o.op.summary ? t(o.op.summary) : '');

/** @param {string} tag */
function headingOf(tag) {
  const headings = {
    overview: t('Overview'), routes: t('Routes'), topics: t('Topics'), brokers: t('Brokers'), members: t('Members'), kv: t('Key-value'),
    changes: t('Events'), peers: t('Name servers'), console: t('Console'), server: t('Server'), probes: t('Health and metrics'),
  };
  return headings[tag] ?? tag;
}

const levels = { GET: 'info', PUT: 'warn', POST: 'warn', PATCH: 'warn', DELETE: 'bad' };

export default function API() {
  const { q = '', op = '' } = route.value.query;
  const [state, setState] = useState({});
  const [try_, setTry] = useState(0);
  useEffect(() => {
    send('GET', '../../openapi.json').then((r) => setState({ spec: r.body }), (error) => setState({ error }));
  }, [try_]);
  useRetry(state.error, () => setTry(try_ + 1));
  const tags = useMemo(() => (state.spec ? operations(state.spec).filter(([tag]) => tag !== 'console' || traffic.value) : []), [state.spec, traffic.value]);
  const head = html`<${Head} title=${t('API')} text=${t('All operations, generated from the server’s OpenAPI description.')}><a class="btn" href="../openapi.json" download><${Icon} name="download" size="16" />openapi.json</a><//>`;
  if (state.error) return html`${head}<${Failed} error=${state.error} onRetry=${() => setTry(try_ + 1)} />`;
  if (!state.spec) return html`${head}<${Loading} />`;
  const m = matcher(q);
  const found = withFirstCalls(tags).map(([tag, list]) => [tag, list.filter((o) => m.test(o.path) || m.test(about(o)) || m.test(o.method))]).filter(([, list]) => list.length > 0);
  const total = tags.reduce((n, [, l]) => n + l.length, 0);
  return html`${head}<link rel="stylesheet" href=${stylesheet} /><${Introduction} /><div class="tools"><${Filter} value=${q} label=${t('Path or keyword')} onInput=${(v) => setQuery({ q: v })} /><span class="muted small">${t(['{n} call', '{n} calls'], { n: total })}</span></div>
    ${found.length === 0 && html`<div class="card"><${NoMatch} total=${total} onClear=${() => setQuery({ q: '' })} /></div>`}
    ${found.map(([tag, list]) => html`<section key=${tag} class="stack tight"><h2>${headingOf(tag)}</h2>${list.map((o) => html`<${Operation} key=${o.id} spec=${state.spec} o=${o} open=${op === o.id} />`)}</section>`)}`;
}

function Operation({ spec, o, open }) {
  const toggle = () => setQuery({ op: open ? '' : o.id });
  return html`<article class=${open ? 'event api open' : 'event api'}><button type="button" class="head" aria-expanded=${open} onClick=${toggle}><${Badge} level=${levels[o.method]}>${o.method}<//><span class="grow"><code>${o.path}</code> <span class="muted">${about(o)}</span></span><span class="faint small" title=${t('Role')}>${o.op['x-role'] === 'none' ? t('no role needed') : o.op['x-role']}</span><${Icon} name=${open ? 'up' : 'down'} size="14" /></button>
    ${open && html`<${OperationDetails} spec=${spec} operation=${o} />`}</article>`;
}
