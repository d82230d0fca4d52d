// The top bar: search, the state of the feed, and the buttons for pause, language, theme and account.

import { isTemporary, me, signedOut } from '../lib/api.js';
import { serverNow } from '../lib/clock.js';
import { short, time } from '../lib/format.js';
import { language, languages, t } from '../lib/i18n.js';
import { feed, stale, staleSince, store, traffic } from '../lib/live.js';
import { failure, moment, present } from '../lib/overview.js';
import { theme } from '../lib/prefs.js';
import { href, route } from '../lib/router.js';
import { word } from '../lib/words.js';
import { Icon, Logo, withValue } from '../ui/atoms.js';
import { nextLanguage, nextTheme, togglePause } from '../ui/keys.js';
import { Lazy, useModule } from '../ui/lazy.js';
import { NameServers, sourceWarning } from '../ui/sources.js';
import { useGet } from '../ui/states.js';
import { html, useEffect, useState } from '../vendor/preact.js';

const DEFAULT_ENVIRONMENT = 'center';

export const loadSearch = () => import('../ui/search.js');
const loadAccount = () => import('../ui/account.js');

/** @param {{environment?: string}} props */
export function TopBar({ environment }) {
  return html`<header class="bar">
    <${MenuButton} />
    <a class="brand" href=${href([])} aria-label="Fingerpost ${location.host}">
      <${Logo} /><span class="cut"><b>Fingerpost</b> <small class="cut">${location.host}</small></span>
    </a>
    <${SearchBox} />
    <${Environment} name=${environment} />
    <${FeedStatus} />
    <${DataSource} />
    <${PauseButton} />
    <${LanguageButton} />
    <${ThemeButton} />
    <${AccountButton} />
  </header>`;
}

/** The setting productEnvName, unless it is the default. */
export function useEnvironment() {
  const name = useGet(store.ready.value ? 'version' : null, [store.configMoved.value]).data?.environment;
  return name === DEFAULT_ENVIRONMENT ? undefined : name;
}

/** @param {{name?: string}} props */
function Environment({ name }) {
  if (!name) return null;
  return html`<span class="badge info environment" title="productEnvName: ${name}"><bdi class="cut">${name}</bdi></span>`;
}

function MenuButton() {
  const [open, setOpen] = useState(false);
  useEffect(() => {
    document.querySelector('.nav')?.classList.toggle('open', open);
  }, [open]);
  useEffect(() => setOpen(false), [route.value]);
  return html`<button type="button" class="btn quiet icon menu" aria-expanded=${open} aria-controls="nav"
    aria-label=${t('Menu')} onClick=${() => setOpen(!open)}><${Icon} name="menu" /></button>`;
}

// A placeholder that accepts text at once. The search module is loaded on first use and replaces it,
// but not while an input method is composing.
function SearchBox() {
  const [used, setUsed] = useState(false);
  const [composing, setComposing] = useState(false);
  const [typed, setTyped] = useState('');
  const { module } = useModule(used ? loadSearch : null);
  const label = traffic.value ? t('Search topics, groups, brokers') : t('Search topics, brokers, clusters');
  if (module && !composing) {
    const focused = document.activeElement?.id === 'search';
    return html`<${module.default} label=${label} typed=${typed} focused=${focused} />`;
  }
  return html`<div class="search" role="search">
    <${Icon} name="search" size="16" />
    <input class="in" type="search" id="search" autocomplete="off" spellcheck=${false} placeholder=${label}
      aria-label=${label} value=${typed} onFocus=${() => setUsed(true)} onInput=${withValue(setTyped)}
      onCompositionStart=${() => setComposing(true)} onCompositionEnd=${() => setComposing(false)} />
    <kbd aria-hidden="true">/</kbd>
  </div>`;
}

/** @returns {{level: string, icon: string, label: string, title?: string}} */
function describeFeed() {
  if (moment.value !== null) {
    return { level: 'past', icon: 'clock', label: t('Viewing {time}', { time: short(moment.value, serverNow()) }) };
  }
  const paused = store.paused.value;
  if (paused) {
    const parts = [t('Paused since {time}', { time: time(paused.since) })];
    if (paused.count > 0) parts.push(t(['{n} change pending', '{n} changes pending'], { n: paused.count }));
    return { level: 'idle', icon: 'pause', label: parts.join(' · ') };
  }
  if (stale.value) {
    return { level: 'bad', icon: 'expired', label: t('Stale since {time}', { time: time(staleSince.value) }) };
  }
  const status = feed.status.value;
  // The first data comes over REST; the feed follows in a moment.
  const starting = status === 'connecting' && present.value && !failure.value;
  if ((status === 'live' && !isTemporary(failure.value)) || starting) {
    const warning = sourceWarning(present.value);
    if (warning) return { level: warning.level, icon: 'late', label: warning.label };
    return { level: 'ok', icon: 'live', label: t('Live'), title: t('Changes are shown as they happen') };
  }
  return { level: 'idle', icon: 'late', label: store.ready.value ? t('Reconnecting') : t('Connecting') };
}

function FeedStatus() {
  const { level, icon, label, title } = describeFeed();
  return html`<span class="pill ${level}" title=${title}><${Icon} name=${icon} size="14" />${label}</span>`;
}

function DataSource() {
  const nameServers = present.value?.nameServers;
  if (nameServers) return html`<${NameServers} servers=${nameServers} />`;
  if (traffic.value) return null;
  const revision = store.revisionText.value;
  if (!revision || moment.value !== null) return null;
  return html`<span class="revision small faint nowrap" title=${t('Revision shown')}>
    ${t('Revision')} <span class="rev mono">${revision}</span>
  </span>`;
}

function PauseButton() {
  const paused = store.paused.value !== null;
  const label = paused ? t('Resume') : t('Pause live changes');
  return html`<button type="button" class="btn quiet icon" id="pause" aria-pressed=${paused} aria-label=${label}
    title="${label} (p)" onClick=${togglePause}><${Icon} name=${paused ? 'play' : 'pause'} /></button>`;
}

function LanguageButton() {
  const other = language.value === 'en' ? 'zh-CN' : 'en';
  const label = languages[other];
  return html`<button type="button" class="btn quiet" id="language" lang=${other} aria-label=${label}
    title="${label} (l)" onClick=${nextLanguage}><${Icon} name="globe" /><span>${label}</span></button>`;
}

function ThemeButton() {
  const { label, icon } =
    {
      light: { label: t('Theme: light'), icon: 'sun' },
      dark: { label: t('Theme: dark'), icon: 'moon' },
      system: { label: t('Theme: as the system'), icon: 'system' },
    }[theme.value] ?? {};
  return html`<button type="button" class="btn quiet icon" id="theme" aria-label=${label}
    title="${label} (t)" onClick=${nextTheme}><${Icon} name=${icon} /></button>`;
}

function AccountButton() {
  const [open, setOpen] = useState(false);
  const user = me.value;
  const role = feed.hello.value?.role ?? user?.role;
  const account = user ? t('Account: {name}, {role}', { name: user.principal, role: word(role) }) : t('Account');
  const offerSignIn = user?.method === 'anonymous' && role !== 'admin';
  const label = offerSignIn ? `${t('Sign in')} – ${account}` : account;
  const onClick = () => {
    if (offerSignIn) signedOut.value = true;
    else setOpen(true);
  };
  return html`<button type="button" class=${offerSignIn ? 'btn quiet' : 'btn quiet icon'} id="account"
      aria-haspopup=${offerSignIn ? undefined : 'dialog'} aria-label=${label} title=${label} onClick=${onClick}>
      <${Icon} name=${role === 'admin' ? 'user' : 'lock'} />${offerSignIn && html`<span>${t('Sign in')}</span>`}
    </button>
    ${open && html`<${Lazy} load=${loadAccount} onClose=${() => setOpen(false)} />`}`;
}
