// All settings with their values and sources, and a form for those that can be changed while
// the server runs.
import { html, useMemo, useState } from '../vendor/preact.js';
import { language, rich, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { route, setQuery } from '../lib/router.js';
import { send } from '../lib/api.js';
import { curl } from '../lib/commands.js';
import { matcher } from '../lib/find.js';
import { isAdmin, readOnly, say, store } from '../lib/live.js';
import { Badge, Code, Copy, Head, Icon, withValue } from '../ui/atoms.js';
import { Got, NoMatch, useGet } from '../ui/states.js';
import { DataTable } from '../ui/table.js';
import { Filter, Select } from '../ui/filters.js';
import { Dialog, useIsOpen } from '../ui/dialog.js';

const key = (x) => x.key;

/** @param {string} value a list wraps between its items */
const breakAfterItems = (value) => value.split(';').map((item, i) => [i > 0 && html`;<wbr />`, item]);

/**
 * Deprecated settings are shown only if they are set.
 * @param {{deprecated?: boolean, source: string}} setting
 * @returns {boolean}
 */
const isShown = (setting) => !setting.deprecated || setting.source !== 'default';

/**
 * Whether a change takes effect without a restart.
 * @param {{mutable: boolean, restartRequired?: boolean}} setting
 * @returns {boolean}
 */
const isLive = (setting) => setting.mutable && !setting.restartRequired;

export default function Config() {
  const { q = '', show = '', sort = 'changed' } = route.value.query;
  const [edit, setEdit] = useState(null);
  const got = useGet('config', [store.configMoved.value], (address, signal) => send('GET', address, { signal }));
  const items = useMemo(() => (got.data?.body.items ?? []).filter(isShown).map((x) => ({ ...x, doc: t(x.doc) })), [got.data, language.value]);
  const rows = useMemo(() => {
    const m = matcher(q);
    return items.filter((x) => (m.test(x.key) || m.test(x.doc)) && (!show || (show === 'changed' ? x.source !== 'default' : isLive(x))));
  }, [items, q, show]);
  const columns = [
    { id: 'key', label: t('Key'), value: (x) => x.key, cell: (x) => html`<span class="two"><span class="mono">${x.key}</span><span class="small muted">${x.doc}</span></span>` },
    { id: 'value', label: t('Value'), width: '12rem', room: 1, value: (x) => x.value, cell: (x) => html`<div class="mono wrap" title=${x.value}>${x.value === '' ? html`<span class="faint">${t('empty')}</span>` : breakAfterItems(x.value)}</div>` },
    { id: 'act', label: html`<span class="sr">${t('Actions')}</span>`, width: '6rem', cell: (x) => (isAdmin.value && x.mutable ? html`<button type="button" class="btn tiny" onClick=${() => setEdit(x.key)} aria-label=${t('Change {key}', { key: x.key })}>${t('Change')}</button>` : '') },
    { id: 'source', label: t('Source'), width: '8rem', room: 1, value: (x) => x.source, cell: (x) => html`<${Badge} level=${x.source === 'default' ? '' : 'info'}>${word(x.source)}<//>` },
    { id: 'default', label: t('Default'), width: '12rem', room: 2, cell: (x) => html`<span class="mono faint" title=${x.default}>${x.default === '' ? '–' : x.default}</span>` },
    { id: 'live', label: t('Takes effect'), width: '9rem', room: 2, value: (x) => (isLive(x) ? 0 : 1), cell: (x) => (isLive(x) ? t('immediately') : html`<span class="faint">${x.mutable ? t('at the next start') : t('not while running')}</span>`) },
  ];
  const card = (x) => html`<div class="membercard"><span class="mono">${x.key}</span><span>${columns[2].cell(x)}</span><span class="mono small whole">${x.value || '–'}</span><span class="small muted whole">${x.doc}</span></div>`;
  // Changed settings come first.
  const first = { id: 'changed', value: (x) => (x.source === 'default' ? '1' : '0') + x.key };
  return html`<${Head} title=${t('Configuration')} text=${readOnly.value ? t('Settings of this console, not those of the name servers.') : t('Settings shared with the Java NameServer have the same names, so Apache’s documentation applies.')} />
    <div class="tools"><${Filter} value=${q} label=${t('Key or description')} onInput=${(v) => setQuery({ q: v })} /><${Select} name="show" value=${show} label=${t('Show')} options=${['changed', 'live']} text=${(x) => (x === 'changed' ? t('changed settings') : t('changeable at runtime'))} /></div>
    <${Got} from=${got}>${() => (rows.length === 0 ? html`<div class="card"><${NoMatch} total=${items.length} onClear=${() => setQuery({ q: '', show: '' })} /></div>`
      : html`<${DataTable} label=${t('Configuration')} wrap columns=${columns} card=${card} rows=${sort === 'changed' ? [...rows].sort((a, b) => (first.value(a) < first.value(b) ? -1 : 1)) : rows} rowKey=${key} sort=${sort} total=${items.length}
        onSort=${(s) => setQuery({ sort: s })} view=${q + '\n' + show} copy=${(x) => x.key + '=' + x.value} />`)}<//>
    ${items.some((x) => x.key === edit) && html`<${Edit} item=${items.find((x) => x.key === edit)} etag=${got.data.etag} onClose=${() => setEdit(null)} onDone=${got.retry} />`}`;
}

/**
 * Edits the comma-separated rules of advertise.addresses, one per line.
 * @param {{initial: string, invalid: boolean, onChange: (rules: string) => void}} props
 */
function RulesField({ initial, invalid, onChange }) {
  /** @param {string} text */
  const split = (text) => text.split(/[,\n]/).map((rule) => rule.trim()).filter(Boolean);
  const [lines, setLines] = useState(split(initial).join('\n'));
  const onInput = withValue((text) => {
    setLines(text);
    onChange(split(text).join(','));
  });
  return html`<textarea class="in" rows="6" value=${lines} autofocus spellcheck=${false} onInput=${onInput}
      aria-invalid=${invalid ? 'true' : undefined} aria-describedby=${invalid ? 'config-wrong' : undefined} />
    <span class="hint">${t('One rule per line, such as {example}', { example: 'broker-a/0=mq.example.com:30911' })}</span>`;
}

function Edit({ item, etag, onClose, onDone }) {
  const [value, setValue] = useState(item.value);
  const [error, setError] = useState(null);
  const [initial] = useState(item.value);
  const [dryRun, setChecked] = useState(null);
  const checked = dryRun?.value === value ? dryRun : null; // the user may have typed while it ran
  const [busy, setBusy] = useState(false);
  const isOpen = useIsOpen();
  const body = { [item.key]: value };
  // First a dry run, then the same call without dryRun.
  const submit = async () => {
    setBusy(true);
    setError(null);
    try {
      const r = await send('PATCH', 'config' + (checked ? '' : '?dryRun=true'), { body, type: 'application/merge-patch+json', headers: { 'If-Match': checked?.etag ?? etag } });
      if (!checked) setChecked({ ...r.body, etag, value });
      else {
        say(t('Changed {key}', { key: item.key }));
        onDone();
        if (isOpen()) onClose();
      }
    } catch (err) {
      if (checked && !isOpen()) say(err.message);
      setError(err);
      if (err.status === 412) {
        setChecked(null);
        onDone();
      }
    }
    setBusy(false);
  };
  const wrong = error?.errors?.[0]?.detail ?? error?.message;
  const change = (v) => {
    setValue(v);
    setChecked(null);
    setError(null);
  };
  const valid = isLive(item) ? t('Valid. The value will be saved and take effect immediately.') : t('Valid. The value will be saved and take effect at the next start.');
  const choices = { bool: ['true', 'false'], words: item.range?.split(', ') }[item.type];
  const rulesField = item.key === 'advertise.addresses' &&
    html`<${RulesField} initial=${item.value} invalid=${Boolean(error)} onChange=${change} />`;
  const field = choices
    ? html`<select class="in" value=${value} autofocus onChange=${(e) => change(e.target.value)}>${choices.map((b) => html`<option key=${b} value=${b} selected=${b === value}>${b}</option>`)}</select>`
    : html`<input class="in mono" value=${value} autofocus spellcheck=${false} autocomplete="off" onInput=${(e) => change(e.target.value)} aria-invalid=${error ? 'true' : undefined} aria-describedby=${error ? 'config-wrong' : undefined} />`;
  return html`<${Dialog} title=${t('Change {key}', { key: item.key })} onClose=${onClose} onSubmit=${submit}>
    <p>${item.doc}</p><label class="field"><span>${t('Value')} <span class="hint">${item.range}</span></span>${rulesField || field}</label>
    <p class="small muted row">${rich('Default: {value}', { value: html`<code>${item.default || '–'}</code>` })} <${Copy} text=${item.default} /></p>
    <p class="small muted">${t('This changes this server only. Repeat it on the other name servers.')}</p>
    ${item.value !== initial && !busy && html`<p class="problem warn" role="status"><${Icon} name="warn" />
      <span>${rich('Meanwhile, the value was changed to {value}. Yours would replace it.', { value: html`<code class="wrap">${item.value || '–'}</code>` })}</span></p>`}
    ${error && html`<p class="problem bad" role="alert" id="config-wrong"><${Icon} name="warn" /><span>${error.status === 412 ? t('Another user has changed the settings, the server has restarted, or a load balancer chose another one. Review the settings and check again.') : wrong}</span></p>`}
    ${checked && html`<p class="problem info" role="status"><${Icon} name="info" /><span>${checked.unchanged?.includes(item.key) ? t('The value is unchanged.') : valid}${checked.overridden?.includes(item.key) ? ' ' + t('At the next start, an environment variable or a flag overrides it.') : ''}</span></p>`}
    <details><summary class="small muted">${t('Equivalent command')}</summary><${Code} text=${curl('PATCH', 'config', body, { 'Content-Type': 'application/merge-patch+json' })} label=${t('Equivalent command')} /></details>
    <div class="actions"><button type="button" class="btn" onClick=${onClose}>${busy ? t('Close') : t('Cancel')}</button><button class="btn primary" disabled=${busy || value === item.value}>${checked ? t('Apply') : t('Check')}</button></div><//>`;
}
