// Notices outside of the view: banners, toasts, announcements for screen readers, and the window title.

import { proxyAdvice, refusedByProxy } from '../lib/api.js';
import { tick } from '../lib/clock.js';
import { duration, time } from '../lib/format.js';
import { t } from '../lib/i18n.js';
import { feed, notice, places, say, stale, staleSince } from '../lib/live.js';
import { present, read as readOverview } from '../lib/overview.js';
import { pages, route } from '../lib/router.js';
import { Icon } from '../ui/atoms.js';
import { textOf } from '../ui/sentence.js';
import { html, useEffect, useRef, useState } from '../vendor/preact.js';

const ANNOUNCE_INTERVAL_MILLIS = 5000;
const TOAST_MILLIS = 4000;

/** @param {{text: string}} props */
function ReloadBanner({ text }) {
  return html`<div class="banner">
    <${Icon} name="info" />
    <span>${text}</span>
    <button type="button" class="btn tiny" onClick=${() => location.reload()}>${t('Reload')}</button>
  </div>`;
}

function tryNow() {
  feed.retry();
  readOverview();
}

/** Warns that the dashboard's code or its data is out of date. */
export function OutdatedBanner() {
  if (refusedByProxy.value) return html`<${ReloadBanner} text=${proxyAdvice()} />`;
  const assets = feed.hello.value?.assets;
  if (assets && !import.meta.url.includes(assets)) {
    const text = t('This page belongs to an earlier version of the server. Reload it to continue.');
    return html`<${ReloadBanner} text=${text} />`;
  }
  if (!stale.value) return null;
  tick.value; // keeps the age current
  const since = { time: time(staleSince.value), age: duration(Date.now() - staleSince.value) };
  return html`<div class="banner bad">
    <${Icon} name="warn" />
    <span>${t('No data from the server since {time}, {age} ago. Showing the last known state.', since)}</span>
    <button type="button" class="btn tiny" onClick=${tryNow}>${t('Try now')}</button>
  </div>`;
}

/** Shows the latest notice. Screen readers get at most one per interval. */
export function Toast() {
  const [announced, setAnnounced] = useState('');
  const [toast, setToast] = useState(/** @type {{text: string}|null} */ (null));
  const announcedAt = useRef(0);
  const latest = notice.value;
  useEffect(() => {
    if (!latest) return undefined;
    if (!latest.aloud) setToast(latest);
    const wait = Math.max(0, announcedAt.current + ANNOUNCE_INTERVAL_MILLIS - Date.now());
    const timer = setTimeout(() => {
      announcedAt.current = Date.now();
      setAnnounced(latest.text);
    }, wait);
    return () => clearTimeout(timer);
  }, [latest]);
  // Notices that are only for screen readers neither replace the toast nor extend its time.
  useEffect(() => {
    if (!toast) return undefined;
    const timer = setTimeout(() => setToast(null), TOAST_MILLIS);
    return () => clearTimeout(timer);
  }, [toast]);
  return html`<div class="sr" role="status" aria-live="polite">${announced}</div>
    ${toast && html`<div class="toast" aria-hidden="true">${toast.text}</div>`}`;
}

/**
 * Puts the page, the environment and the number of incidents in the window title.
 * @param {{environment?: string}} props
 */
export function WindowTitle({ environment }) {
  const [id = 'overview', item] = route.value.path;
  const page = t([...places.value, ...pages].find((p) => p.id === id)?.text ?? 'Page not found');
  const incidents = present.value?.incidents.filter((x) => x.level === 'bad').length;
  useEffect(() => {
    const title = [environment, item, page, 'Fingerpost'].filter(Boolean).join(' · ');
    document.title = incidents ? `(${incidents}) ${title}` : title;
  }, [environment, page, item, incidents]);
  return null;
}

/** Announces the overview's verdict when its meaning changes, not with each number. */
export function VerdictAnnouncer() {
  const answer = present.value?.answer;
  const hadAnswer = useRef(false);
  useEffect(() => {
    if (hadAnswer.current && answer) say(textOf(answer), true);
    hadAnswer.current = Boolean(answer);
  }, [answer?.template]);
  return null;
}
