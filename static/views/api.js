// The REST API, from its OpenAPI description: every operation with its parameters, its
// responses and a curl command. Read-only operations can be tried here.
import { html, useEffect, useMemo, useState } from '../vendor/preact.js';
import { t } from '../lib/i18n.js';
import { route, setQuery } from '../lib/router.js';
import { curl, send } from '../lib/api.js';
import { address, deref, example, operations, typeOf } from '../lib/openapi.js';
import { matcher } from '../lib/find.js';
import { isAdmin } from '../lib/live.js';
import { Badge, Code, Head, Icon } from '../ui/atoms.js';
import { Failed, Loading, NoMatch } from '../ui/states.js';
import { Filter } from '../ui/filters.js';

// Summaries are in the catalogue; the rest of the description is English.
const about = (o) => (o.op.summary ? t(o.op.summary) : '');

const levels = { GET: 'info', PUT: 'warn', POST: 'warn', PATCH: 'warn', DELETE: 'bad' };

export default function API() {
  const { q = '', op = '' } = route.value.query;
  const [state, setState] = useState({});
  const [try_, setTry] = useState(0);
  useEffect(() => {
    send('GET', '../../openapi.json').then((r) => setState({ spec: r.body }), (error) => setState({ error }));
  }, [try_]);
  const tags = useMemo(() => (state.spec ? operations(state.spec) : []), [state.spec]);
  const head = html`<${Head} title=${t('API')} text=${t('All operations, generated from the server’s OpenAPI description.')}><a class="btn" href="../openapi.json" download><${Icon} name="download" size="16" />openapi.json</a><//>`;
  if (state.error) return html`${head}<${Failed} error=${state.error} onRetry=${() => setTry(try_ + 1)} />`;
  if (!state.spec) return html`${head}<${Loading} />`;
  const m = matcher(q);
  const found = tags.map(([tag, list]) => [tag, list.filter((o) => m.test(o.path) || m.test(about(o)) || m.test(o.method))]).filter(([, list]) => list.length > 0);
  const total = tags.reduce((n, [, l]) => n + l.length, 0);
  return html`${head}<div class="tools"><${Filter} value=${q} label=${t('Path or keyword')} onInput=${(v) => setQuery({ q: v })} /><span class="muted small">${t(['{n} call', '{n} calls'], { n: total })}</span></div>
    ${found.length === 0 && html`<div class="card"><${NoMatch} total=${total} onClear=${() => setQuery({ q: '' })} /></div>`}
    ${found.map(([tag, list]) => html`<section key=${tag} class="stack tight"><h2>${tag}</h2>${list.map((o) => html`<${Operation} key=${o.id} spec=${state.spec} o=${o} open=${op === o.id} />`)}</section>`)}`;
}

function Operation({ spec, o, open }) {
  const toggle = () => setQuery({ op: open ? '' : o.id });
  return html`<article class=${open ? 'event api open' : 'event api'}><button type="button" class="head" aria-expanded=${open} onClick=${toggle}><${Badge} level=${levels[o.method]}>${o.method}<//><span class="grow"><code>${o.path}</code> <span class="muted">${about(o)}</span></span><${Icon} name=${open ? 'up' : 'down'} size="14" /></button>
    ${open && html`<${Opened} spec=${spec} o=${o} />`}</article>`;
}

function Opened({ spec, o }) {
  const [values, setValues] = useState(() => Object.fromEntries(o.parameters.filter((p) => p.in === 'path').map((p) => [p.name, String(p.example ?? deref(spec, p.schema).example ?? '')])));
  const [body, setBody] = useState(() => (o.body ? JSON.stringify(o.body.example ?? example(spec, o.body.schema), null, 2) : undefined));
  const [answer, setAnswer] = useState(null);
  const [sure, setSure] = useState(false);
  const where = '../../' + address(o, values);
  const reads = o.method === 'GET' && !/\/ws$/.test(o.path);
  const call = async () => {
    setAnswer(null);
    try {
      const r = await send(o.method, where, { body: body === undefined ? undefined : JSON.parse(body), type: o.body?.type });
      setAnswer({ status: r.status, text: typeof r.body === 'string' ? r.body : JSON.stringify(r.body, null, 2) });
    } catch (err) {
      setAnswer({ status: err.status ?? '', text: err.code ? err.code + ': ' + err.message : String(err) });
    }
    setSure(false);
  };
  const shown = o.parameters.filter((p) => p.in === 'path' || p.in === 'query' || p.in === 'header');
  return html`<div class="body"><p>${o.op.description ?? ''}</p>
    ${shown.length > 0 && html`<div class="scroll"><table class="t"><thead><tr><th scope="col">${t('Parameter')}</th><th scope="col">${t('In')}</th><th scope="col">${t('Type')}</th><th scope="col">${t('Value')}</th><th scope="col">${t('Description')}</th></tr></thead>
      <tbody>${shown.map((p) => html`<tr key=${p.in + p.name}><td><code>${p.name}</code>${p.required && html` <span class="faint">*</span>`}</td><td>${p.in}</td><td class="faint">${typeOf(spec, p.schema)}</td>
        <td>${p.in !== 'header' && html`<input class="in" aria-label=${p.name} value=${values[p.name] ?? ''} onInput=${(e) => setValues({ ...values, [p.name]: e.target.value })} />`}</td><td>${p.description ?? ''}</td></tr>`)}</tbody></table></div>`}
    ${body !== undefined && html`<label class="field"><span>${t('Body')} <span class="hint">${o.body.type}</span></span><textarea class="in" rows="8" spellcheck=${false} value=${body} onInput=${(e) => setBody(e.target.value)} /></label>`}
    <${Code} text=${curl(o.method, where, body && compact(body), body !== undefined ? { 'Content-Type': o.body.type } : {})} label="curl" />
    <div class="row">${reads && html`<button type="button" class="btn" onClick=${call}>${t('Send')}</button>`}
      ${!reads && isAdmin.value && o.method !== 'GET' && (sure ? html`<button type="button" class="btn danger" onClick=${call}>${t('Confirm {method}', { method: o.method })}</button><button type="button" class="btn" onClick=${() => setSure(false)}>${t('Cancel')}</button>` : html`<button type="button" class="btn" onClick=${() => setSure(true)}>${t('Send')}…</button>`)}</div>
    ${answer && html`<div role="status"><p class="small muted">${t('Response {status}', { status: answer.status })}</p><${Code} text=${answer.text.length > 20_000 ? answer.text.slice(0, 20_000) + '\n…' : answer.text || '–'} label=${t('Response {status}', { status: answer.status })} /></div>`}
    ${o.op['x-websocket'] && html`<${Messages} spec=${spec} of=${o.op['x-websocket']} />`}
    <h3>${t('Responses')}</h3><div class="scroll"><table class="t"><tbody>${Object.entries(o.op.responses ?? {}).map(([status, r]) => {
      const x = deref(spec, r);
      return html`<tr key=${status}><td><${Badge} level=${status < 300 ? 'ok' : status < 400 ? 'info' : 'bad'}>${status}<//></td><td>${x.description ?? ''}</td><td class="faint mono small">${Object.keys(x.content ?? {}).join(', ')}</td></tr>`;
    })}</tbody></table></div></div>`;
}

// The messages of the websocket.
function Messages({ spec, of }) {
  const title = t('Messages from the server');
  const s = deref(spec, of.sends);
  return html`<h3>${title}</h3><p>${s.description ?? ''}</p><div class="scroll" tabindex="0" role="region" aria-label=${title}><table class="t top"><thead><tr><th scope="col">${t('Field')}</th><th scope="col">${t('Type')}</th><th scope="col">${t('Description')}</th></tr></thead>
      <tbody>${Object.entries(s.properties ?? {}).map(([name, p]) => html`<tr key=${name}><td><code>${name}</code>${s.required?.includes(name) && html` <span class="faint">*</span>`}</td><td class="faint">${typeOf(spec, p)}</td>
        <td>${p.description ?? deref(spec, p).description ?? ''}</td></tr>`)}</tbody></table></div>`;
}

// The body on one line, if it is valid JSON.
function compact(text) {
  try {
    return JSON.stringify(JSON.parse(text));
  } catch {
    return text;
  }
}
