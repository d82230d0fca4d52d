// The first page: which topics lack a writable master or readable queues, since when, why, and what helps.
import { html, useEffect, useState } from '../vendor/preact.js';
import { gap, rich, number, t } from '../lib/i18n.js';
import { signedOut } from '../lib/api.js';
import { short, time } from '../lib/format.js';
import { serverNow } from '../lib/clock.js';
import { advertising, overviewStaleSince, readOnly, role, stale, staleSince, store, traffic } from '../lib/live.js';
import { failure, lookAt, moment, past, present, shown } from '../lib/overview.js';
import { onScreen } from '../lib/paint.js';
import { Affected } from '../ui/affected.js';
import { Icon } from '../ui/atoms.js';
import { BrokerMap } from '../ui/map.js';
import { News, Sentence, textOf } from '../ui/sentence.js';
import { Lazy } from '../ui/lazy.js';
import { isBehind, readsAreUncertain, routesAreUncertain, writesAreUncertain } from '../ui/sources.js';
import { Failed, Loading } from '../ui/states.js';

const firstSteps = () => import('./overview/first.js');
const band = () => import('../ui/band.js');
const throughput = () => import('../ui/throughput.js');
const confirm = () => import('../ui/confirm.js');
const advertiseWarning = () => import('../ui/advertised.js');
const longAnswer = 100; // letters, as with several long names
const most = 6; // incidents that are shown at once

export function Overview() {
  const o = shown.value;
  if (!o) return failure.value ? html`<${Failed} page error=${failure.value} />` : html`<${Loading} lines=${10} />`;
  if (o.clusters.length === 0 && moment.value === null) return html`<${Verdict} o=${o} />${o.incidents.length > 0 && html`<${Incidents} o=${o} />`}${!(readOnly.value || isBehind(o) || routesAreUncertain(o)) && html`<${Lazy} load=${firstSteps} />`}`;
  const sets = o.clusters.reduce((n, c) => n + c.sets.length, 0);
  const hasNoTopicsNow = o.reach.topics === 0 && moment.value === null;
  const map = onScreen.value && sets > 0 && html`<${BrokerMap} overview=${o} present=${o.past ? present.value : null} />`;
  return html`${moment.value !== null && html`<${Past} />`}<${Verdict} o=${o} />
    ${o.incidents.length > 0 && html`<${Incidents} o=${o} />`}
    ${hasNoTopicsNow && html`<${Lazy} load=${firstSteps} hasBrokers />`}
    ${advertising.value && !o.past && html`<${Lazy} load=${advertiseWarning} />`}
    ${traffic.value && !o.past && html`<${Lazy} load=${throughput} />`}
    ${onScreen.value && (sets > 120 ? html`${map}<${News} news=${o.news} />` : html`<div class="duo">${map}<${News} news=${o.news} /></div>`)}
    ${o.oldest && html`<${Lazy} load=${band} />`}`;
}

/** Says that it is not now, and leads back. */
function Past() {
  useEffect(() => {
    const back = (e) => { if (e.key === 'Escape' && !e.defaultPrevented && !e.target.closest?.('dialog, .search')) lookAt(null); };
    addEventListener('keydown', back);
    return () => removeEventListener('keydown', back);
  }, []);
  const { error } = past.value ?? {};
  return html`<div class=${error ? 'banner bad' : 'banner past'}><${Icon} name=${error ? 'warn' : 'clock'} /><span>${error ? error.message
    : rich('Viewing the state at {time} (read-only).', { time: html`<b>${short(moment.value, serverNow())}</b>` })}</span>
    <button type="button" class="btn tiny" id="back" onClick=${() => lookAt(null)}>${t('Back to now')}</button></div>`;
}

function Verdict({ o }) {
  const { topics, writable, readable, readOnly = 0, writeOnly = 0 } = o.reach;
  const [busy, setBusy] = useState(false);
  // A view of the past lacks what brokers reported, and while anything is wrong a tick would mislead.
  const uncertain = routesAreUncertain(o) || (o.past && (traffic.value || o.incidents.length > 0));
  const copy = async () => {
    setBusy(true);
    await import('../ui/picture.js').then((m) => m.copyPicture(document.getElementById('main'), 'overview')).finally(() => setBusy(false));
  };
  // A paused page keeps its verdict while the feed goes on.
  const knownAt = () => Math.min(staleSince.value, store.paused.value?.since ?? Infinity);
  const isOld = stale.value || (Boolean(store.paused.value) && overviewStaleSince.value > 0);
  return html`<div class=${topics ? 'verdict' : 'verdict one'}><div><h1 class=${textOf(o.answer).length > longAnswer ? 'answer long' : 'answer'} tabindex="-1">${isOld && t('At {time}:', { time: time(knownAt()) }) + gap()}<${Sentence} of=${o.answer} /></h1>
      <div class="rest">${o.note.template && html`<p><${Sentence} of=${o.note} links=${{}} /></p>`}
        ${o.incidents.length > 0 && html`<button type="button" class="btn quiet tiny" id="picture" disabled=${busy} onClick=${copy}><${Icon} name="copy" size="14" />${t('Copy as image')}</button>`}</div></div>
    ${topics > 0 && html`<ul class="reach" aria-label=${t('Topic availability')}><${Meter} uncertain=${uncertain || writesAreUncertain(o)} text=${t('With a writable master')} good=${writable} all=${topics - readOnly} /><${Meter} uncertain=${uncertain || readsAreUncertain(o)} text=${t('With readable queues')} good=${readable} all=${topics - writeOnly} /></ul>`}</div>`;
}

/** A pointed bar with a hollow red end for what is missing, wide enough to be seen. */
function Meter({ text, good, all, uncertain }) {
  const wrong = good < all;
  const [level, icon] = uncertain ? ['', 'help'] : ['ok', 'check'];
  const x = wrong ? Math.min(186, (200 * good) / all).toFixed(1) : 0;
  const pointed = 'H193L200 5 193 10H';
  return html`<li class=${wrong ? 'bad' : level}><span class="k"><${Icon} name=${wrong ? 'warn' : icon} size="14" />${text}</span>
    <svg viewBox="0 0 200 10" preserveAspectRatio="none" aria-hidden="true"><path class="have" d=${wrong ? `M0 0H${x}V10H0Z` : `M0 0${pointed}0Z`} />${wrong && html`<path class="miss" d=${`M${x} 0${pointed}${x}Z`} />`}</svg>
    <span class="v">${rich('{n} of {all}', { n: html`<b>${number(good)}</b>`, all })}</span></li>`;
}

function Incidents({ o }) {
  const [all, setAll] = useState(false);
  const [asked, ask] = useState(null);
  const list = all ? o.incidents : o.incidents.slice(0, most);
  return html`<ul class="incidents">${list.map((x) => html`<${Incident} key=${x.id} x=${x} old=${o.past} ask=${ask} />`)}</ul>
    ${list.length < o.incidents.length && html`<div class="row"><button type="button" class="btn tiny" onClick=${() => setAll(true)}>${t('Show all {n}', { n: o.incidents.length })}</button></div>`}
    ${asked && html`<${Lazy} load=${confirm} ...${asked} onClose=${() => ask(null)} />`}`;
}

/**
 * When an incident began. The console knows only when it first saw one.
 * @param {{x: {kind: string, since: string}}} props
 */
function Since({ x }) {
  const fromConsole = ['group', 'statistics-unread'].includes(x.kind) || x.kind.startsWith('broker-');
  const template = fromConsole ? 'First seen at {since}.' : 'This began at {since}.';
  return html`<${Sentence} of=${{ template, values: { since: x.since } }} />`;
}

/** One cause: what happened and whom it hits, then what helps. */
function Incident({ x, old, ask }) {
  const topics = { to: ['topics'], query: { broker: x.brokerNames.length === 1 ? x.brokerNames[0] : '', writable: x.level === 'bad' ? 'false' : '' } };
  return html`<li class=${'incident ' + x.level}><${Icon} name=${x.level === 'bad' ? 'warn' : 'late'} />
    <div><h2><${Sentence} of=${x.what} links=${{}} /></h2><p>${x.since && html`<${Since} x=${x} />${gap()}`}<${Sentence} of=${x.effect} links=${{ topics }} /></p>
      <${Affected} page="topics" names=${x.topicNames} total=${x.topics} />
      ${!x.what.values?.group && html`<${Affected} page="groups" names=${x.groups} />`}</div>
    <div class="help"><${Sentence} of=${x.help} links=${{}} />${!old && buttons(x, ask).map(([name, text, act]) => html` <button type="button" key=${name} class="btn tiny" onClick=${act}>${text}</button>`)}</div></li>`;
}

/**
 * Whether the offline master of a broker set had registered over REST. The advice is then to forget it.
 * @param {string} broker
 */
function lostRestMaster(broker) {
  const set = shown.value.clusters.flatMap((cluster) => cluster.sets).find(({ brokerName }) => brokerName === broker);
  return Boolean(set?.members.some((m) => m.brokerId === 0 && m.state === 'gone' && m.source === 'rest'));
}

/** @param {{kind: string, brokerNames: string[]}} incident @param {string} broker */
function forgetLabel({ kind, brokerNames }, broker) {
  if (kind === 'gone') return t('Forget {broker}…', { broker });
  if (kind === 'no-master') return t('Forget the master of {broker}…', { broker });
  return brokerNames.length > 1 ? t('Forget the slave of {broker}…', { broker }) : t('Forget the slave…');
}

// What can be done about an incident here. Without the role for it there is a way to sign in.
function buttons(x, ask) {
  const act = (action, broker) => async () => ask((await import('../lib/actions.js'))[action](broker));
  const stopped = readOnly.value ? [] : x.restorable ?? [];
  if (role.value !== 'admin') return stopped.length > 0 ? [['', t('Sign in…'), () => { signedOut.value = true; }]] : [];
  const offersForget = ['gone', 'slave-gone'].includes(x.kind) || (x.kind === 'no-master' && x.brokerNames.every(lostRestMaster));
  const gone = offersForget && x.brokerNames.length <= 2 ? x.brokerNames : [];
  const lacking = x.kind === 'missing-topics' && x.brokerNames.length <= 2 ? x.brokerNames : [];
  return [...stopped.slice(0, 2).map((broker) => [broker, t('Allow writes to {broker}…', { broker }), act('restore', broker)]),
    ...gone.map((broker) => [broker, forgetLabel(x, broker), act('forget', broker)]),
    ...lacking.map((broker) => [broker, t('Forget the topics of {broker}…', { broker }), async () => ask(await forgetTopics(broker))])];
}

/**
 * Forgetting a broker, worded for one that came back without topics.
 * @param {string} broker
 */
async function forgetTopics(broker) {
  const { forget } = await import('../lib/actions.js');
  return {
    ...forget(broker),
    title: t('Forget the missing topics of {broker}?', { broker }),
    text: t('The topics that {broker} came back without no longer count as unavailable. Its offline members are removed from the lists too.', { broker }),
    done: () => t('The missing topics of {broker} are forgotten', { broker }),
  };
}
