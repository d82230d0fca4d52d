// The frame around every view: top bar, navigation, the view, and messages.
import { computed, effect, html, useEffect, useErrorBoundary, useRef, useState } from '../vendor/preact.js';
import { language, languages, number, setLanguage, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { storeLanguage, theme, setTheme } from '../lib/prefs.js';
import { href, pages, route, setQuery } from '../lib/router.js';
import { me, signedOut } from '../lib/api.js';
import { connected, feed, notice, places, say, stale, store, traffic } from '../lib/live.js';
import { failure, present } from '../lib/overview.js';
import { holdClock, serverNow, tick } from '../lib/clock.js';
import { duration, time } from '../lib/format.js';
import { Overview } from '../views/overview.js';
import { Blank, Failed, Loading } from './states.js';
import { Icon, Logo } from './atoms.js';
import { textOf } from './sentence.js';
import { NameServers, routesAreStale, sourceWarning } from './sources.js';

// Views are loaded when they are first opened; the component is the default export. `fill`
// views give their full height to one table.
const views = {
  clusters: { load: () => import('../views/clusters.js') },
  brokers: { load: () => import('../views/brokers.js'), fill: true },
  broker: { load: () => import('../views/broker.js') },
  topics: { load: () => import('../views/topics.js'), fill: true },
  topic: { load: () => import('../views/topic.js') },
  groups: { load: () => import('../views/groups.js'), fill: true, traffic: true },
  group: { load: () => import('../views/group.js'), traffic: true },
  events: { load: () => import('../views/events.js') },
  kv: { load: () => import('../views/kv.js') },
  config: { load: () => import('../views/config.js'), fill: true },
  connections: { load: () => import('../views/connections.js'), fill: true },
  peers: { load: () => import('../views/peers.js') },
  api: { load: () => import('../views/api.js') },
};

function viewOf(path) {
  const [first = 'overview', second] = path;
  if (first === 'topics' && second !== undefined) return 'topic';
  if (first === 'brokers' && second !== undefined) return 'broker';
  if (first === 'groups' && second !== undefined) return 'group';
  return first;
}

// Loaded views by the function that loads them, so that they are drawn without waiting a
// frame.
const overview = async () => ({ default: Overview });
const here = new Map([[overview, { default: Overview }]]);

function useModule(load) {
  const [failed, setFailed] = useState({});
  const [again, setAgain] = useState(0);
  const [, redraw] = useState(null);
  const module = here.get(load);
  useEffect(() => {
    // Compare with the view that was drawn. The module may have been loaded since, by
    // prefetching or by another component; then loading it returns at once and only this
    // component is redrawn.
    if (module || !load) return undefined;
    let wanted = true;
    load().then((got) => {
      here.set(load, got);
      if (wanted) redraw(got);
    }, (error) => wanted && setFailed({ load, error }));
    return () => { wanted = false; };
  }, [load, again]);
  return { module, error: !module && failed.load === load ? failed.error : undefined, retry: () => setAgain(again + 1) };
}

// After the first view is drawn the others are prefetched: they open at once, also while the
// server is unreachable.
effect(() => {
  if (!store.ready.value) return;
  setTimeout(async () => {
    for (const load of [search, ...Object.values(views).filter((v) => !v.traffic || traffic.value).map((v) => v.load)]) await load().then((module) => here.set(load, module), () => {});
  }, 3000);
});

let visited = null; // the path that was shown last

function View({ name }) {
  const [error, forget] = useErrorBoundary((err) => console.error(err));
  const { path } = route.value;
  const { module, error: lost, retry } = useModule(name === 'overview' ? overview : views[name].load);
  const at = path.join('/');
  useEffect(() => { if (error) forget(); }, [at]);
  // Move the focus to the heading of a new page, also for screen readers.
  useEffect(() => {
    if (module && visited !== null && visited !== at) {
      document.querySelector('main h1')?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    if (module) visited = at;
  }, [at, module]);
  if (error) return html`<${Failed} page error=${{ status: -1, message: String(error), title: t('This page ran into an error'), code: 'view' }} onRetry=${forget} />`;
  // The server was updated and no longer has the files of this version of the page.
  if (lost && !connected.value) return html`<${Failed} page error=${{ status: 0, code: 'unreachable' }} onRetry=${retry} />`;
  if (lost) return html`<${Blank} page icon="warn" title=${t('The server has been updated')} text=${t('This page belongs to an earlier version of the server. Reload it to continue.')}><button type="button" class="btn primary" onClick=${() => location.reload()}>${t('Reload')}</button><//>`;
  if (!module) return html`<${Loading} />`;
  return html`<${module.default} path=${path} />`;
}

const outdated = computed(() => stale.value || routesAreStale(present.value));

export function App() {
  if (signedOut.value || route.value.query.signin) return html`<${Lazy} load=${login} /><${Said} />`;
  const { path } = route.value;
  const name = viewOf(path);
  const known = name === 'overview' || views[name];
  return html`<div class="shell"><a class="skip" href="#main" onClick=${skip}>${t('Skip to content')}</a><${Bar} /><${Nav} now=${path[0] ?? 'overview'} />
    <main id="main" tabindex="-1" class=${name === 'overview' ? 'over' : views[name]?.fill ? 'fill' : ''} data-stale=${outdated.value || undefined}>
      <${Old} />${known ? html`<${View} key=${name} name=${name} />`
        : html`<${Blank} page icon="search" title=${t('There is no such page')} text=${t('The address may be incomplete.')}><a class="btn" href=${href([])}>${t('Overview')}</a><//>`}
    </main><${Said} /><${Title} name=${name} /></div>`;
}

const login = () => import('../views/login.js');

/** Draws the default export of a module once it is there, or that it cannot be had. */
export function Lazy({ load, ...props }) {
  const { module, error, retry } = useModule(load);
  if (error) return html`<${Failed} error=${{ status: 0, code: 'unreachable' }} onRetry=${retry} />`;
  return module ? html`<${module.default} ...${props} />` : null;
}

// The fragment is the route of the view, so the skip link moves the focus with a script.
function skip(e) {
  e.preventDefault();
  document.getElementById('main').focus();
}

function Bar() {
  const [menu, setMenu] = useState(false);
  useEffect(() => {
    document.querySelector('.nav')?.classList.toggle('open', menu);
  }, [menu]);
  useEffect(() => setMenu(false), [route.value]);
  const nameServers = present.value?.nameServers;
  return html`<header class="bar">
    <button type="button" class="btn quiet icon menu" aria-expanded=${menu} aria-controls="nav" aria-label=${t('Menu')} onClick=${() => setMenu(!menu)}><${Icon} name="menu" /></button>
    <a class="brand" href=${href([])} aria-label=${'Fingerpost ' + location.host}><${Logo} /><span class="cut"><b>Fingerpost</b> <small class="cut">${location.host}</small></span></a>
    <${SearchBox} /><${Pill} />
    ${nameServers ? html`<${NameServers} servers=${nameServers} />`
      : html`<span class="rev small faint mono nowrap" title=${t('Revision shown')}>${store.revisionText.value}</span>`}
    <${Pause} /><${Language} /><${Theme} /><${Account} /></header>`;
}

// A placeholder for the search box that accepts text at once. The search module is loaded on
// first use and replaces it, but not while an input method is composing.
function SearchBox() {
  const [awake, setAwake] = useState(false);
  const [composing, setComposing] = useState(false);
  const [typed, setTyped] = useState('');
  const { module } = useModule(awake ? search : null);
  const label = traffic.value ? t('Search topics, groups, brokers') : t('Search topics, brokers, clusters');
  if (module && !composing) return html`<${module.default} label=${label} typed=${typed} focused=${document.activeElement?.id === 'search'} />`;
  return html`<div class="search" role="search"><${Icon} name="search" size="16" />
    <input class="in" type="search" id="search" autocomplete="off" spellcheck=${false} placeholder=${label} aria-label=${label} value=${typed} onFocus=${() => setAwake(true)}
      onInput=${(e) => setTyped(e.target.value)} onCompositionStart=${() => setComposing(true)} onCompositionEnd=${() => setComposing(false)} /><kbd aria-hidden="true">/</kbd></div>`;
}
const search = () => import('./search.js');

/** Whether what is shown is what is. */
function Pill() {
  const status = feed.status.value;
  const paused = store.paused.value;
  const word = feed.lastWord.value;
  if (paused) return html`<span class="pill idle"><${Icon} name="pause" size="14" />${t('Paused since {time}', { time: time(paused.since) })}${paused.count > 0 && ' · ' + t(['{n} change waits', '{n} changes wait'], { n: paused.count })}</span>`;
  // The first answer came over REST; the feed follows in a moment.
  const live = status === 'live' || (status === 'connecting' && present.value && !failure.value);
  const warning = live && sourceWarning(present.value);
  if (warning) return html`<span class=${'pill ' + warning.level}><${Icon} name="late" size="14" />${warning.label}</span>`;
  if (live) return html`<span class="pill ok" title=${t('Changes are shown as they happen')}><${Icon} name="live" size="14" />${t('Live')}</span>`;
  if (!store.ready.value) return html`<span class="pill idle"><${Icon} name="late" size="14" />${t('Connecting')}</span>`;
  if (!stale.value) return html`<span class="pill idle"><${Icon} name="late" size="14" />${t('Reconnecting')}</span>`;
  return html`<span class="pill bad"><${Icon} name="expired" size="14" />${t('Stale since {time}', { time: time(word) })}</span>`;
}

/** Above old data: how old it is, and the way to try at once; above an old page likewise. */
function Old() {
  const assets = feed.hello.value?.assets;
  if (assets && !import.meta.url.includes(assets)) {
    return html`<div class="banner"><${Icon} name="info" /><span>${t('This page belongs to an earlier version of the server. Reload it to continue.')}</span><button type="button" class="btn tiny" onClick=${() => location.reload()}>${t('Reload')}</button></div>`;
  }
  if (!stale.value) return null;
  tick.value;
  return html`<div class="banner bad"><${Icon} name="warn" /><span>${t('No word from the server since {time}, {age} ago. What you see is how things stood then.', { time: time(feed.lastWord.value), age: duration(Date.now() - feed.lastWord.value) })}</span>
    <button type="button" class="btn tiny" onClick=${() => feed.retry()}>${t('Try now')}</button></div>`;
}

export function togglePause() {
  const on = store.paused.peek() === null;
  holdClock(on);
  if (on) store.pause(serverNow());
  else store.resume();
}

function Pause() {
  const on = store.paused.value !== null;
  const label = on ? t('Resume') : t('Pause live changes');
  return html`<button type="button" class="btn quiet icon" id="pause" aria-pressed=${on} aria-label=${label} title=${label + ' (p)'} onClick=${togglePause}><${Icon} name=${on ? 'play' : 'pause'} /></button>`;
}

export function nextLanguage() {
  const all = Object.keys(languages);
  const lang = all[(all.indexOf(language.peek()) + 1) % all.length];
  storeLanguage(lang);
  setLanguage(lang);
  setQuery({ lang });
}

function Language() {
  const other = language.value === 'en' ? 'zh-CN' : 'en';
  return html`<button type="button" class="btn quiet" id="language" lang=${other} aria-label=${languages[other]} title=${languages[other] + ' (l)'} onClick=${nextLanguage}><${Icon} name="globe" /><span>${languages[other]}</span></button>`;
}

const nextTheme = { system: 'light', light: 'dark', dark: 'system' };
export const turnTheme = () => setTheme(nextTheme[theme.peek()]);

function Theme() {
  const label = { light: t('Theme: light'), dark: t('Theme: dark'), system: t('Theme: as the system') }[theme.value];
  return html`<button type="button" class="btn quiet icon" id="theme" aria-label=${label} title=${label + ' (t)'} onClick=${turnTheme}><${Icon} name=${{ light: 'sun', dark: 'moon', system: 'system' }[theme.value]} /></button>`;
}

function Account() {
  const [open, setOpen] = useState(false);
  const who = me.value;
  const role = feed.hello.value?.role ?? who?.role;
  const whose = who ? t('Account: {name}, {role}', { name: who.principal, role: word(role) }) : t('Account');
  const enter = who?.method === 'anonymous' && role !== 'admin' && t('Sign in');
  const label = enter ? enter + ' – ' + whose : whose;
  return html`<button type="button" class=${enter ? 'btn quiet' : 'btn quiet icon'} id="account" aria-haspopup=${enter ? undefined : 'dialog'} aria-label=${label} title=${label} onClick=${() => (enter ? signedOut.value = true : setOpen(true))}><${Icon} name=${role === 'admin' ? 'user' : 'lock'} />${enter && html`<span>${enter}</span>`}</button>
    ${open && html`<${Lazy} load=${account} onClose=${() => setOpen(false)} />`}`;
}
const account = () => import('./account.js');

function Nav({ now }) {
  const [help, setHelp] = useState(false);
  useEffect(() => {
    const show = () => setHelp(true);
    addEventListener('fingerpost:help', show);
    return () => removeEventListener('fingerpost:help', show);
  }, []);
  const sets = present.value?.clusters.flatMap((c) => c.sets) ?? [];
  const counts = { topics: present.value?.reach.topics, brokers: sets.flatMap((s) => s.members).length };
  const broken = sets.some((s) => s.state === 'no-master' || s.state === 'gone');
  const online = sets.flatMap((s) => s.members).filter((m) => m.state !== 'gone').length;
  return html`<nav class="nav" id="nav" aria-label=${t('Pages')}><ul>${places.value.map((p) => html`<li key=${p.id}>
      <a href=${href(p.id === 'overview' ? [] : [p.id])} aria-current=${p.id === now ? 'page' : undefined}><${Icon} name=${p.id} />${t(p.text)}
      ${counts[p.id] > 0 && (broken && p.id === 'brokers' ? html`<span class="count bad"><${Icon} name="warn" size="12" />${number(online)}/${number(counts.brokers)}</span>` : html`<span class="count">${number(counts[p.id])}</span>`)}</a></li>`)}</ul>
    <div class="foot"><button type="button" onClick=${() => setHelp(true)}><${Icon} name="help" />${t('Help')}</button></div></nav>
    ${help && html`<${Lazy} load=${helpDialog} onClose=${() => setHelp(false)} />`}`;
}
const helpDialog = () => import('./help.js');

/** What is said aloud: at most one message in five seconds, the latest wins. */
function Said() {
  const [text, setText] = useState('');
  const [shown, setShown] = useState(null);
  const last = useRef(0);
  const said = notice.value;
  useEffect(() => {
    if (!said) return undefined;
    if (!said.aloud) setShown(said);
    const wait = Math.max(0, last.current + 5000 - Date.now());
    const speak = setTimeout(() => {
      last.current = Date.now();
      setText(said.text);
    }, wait);
    return () => clearTimeout(speak);
  }, [said]);
  // Messages for screen readers only neither replace the visible message nor extend its time.
  useEffect(() => {
    if (!shown) return undefined;
    const hide = setTimeout(() => setShown(null), 4000);
    return () => clearTimeout(hide);
  }, [shown]);
  return html`<div class="sr" role="status" aria-live="polite">${text}</div>${shown && html`<div class="toast" aria-hidden="true">${shown.text}</div>`}`;
}

// The window title has the name of the page and the number of incidents. Screen readers hear the
// answer of the overview when its meaning changes, not with each number.
function Title({ name }) {
  const { path } = route.value;
  const place = t(pages.find((p) => p.id === (path[0] ?? 'overview'))?.text ?? 'There is no such page');
  const now = present.value;
  const bad = now?.incidents.filter((x) => x.level === 'bad').length;
  const before = useRef(null);
  useEffect(() => {
    document.title = (bad ? `(${bad}) ` : '') + (path[1] !== undefined ? path[1] + ' · ' : '') + place + ' · Fingerpost';
  }, [place, name, path[1], bad]);
  useEffect(() => {
    if (before.current !== null && now) say(textOf(now.answer), true);
    before.current = now?.answer.template ?? null;
  }, [now?.answer.template]);
  return null;
}
