// The map of all brokers: a tile for each broker set. Tiles are sorted by name and keep their
// place and width until a set comes or goes. Trouble is written out.
import { html, useEffect, useRef } from '../vendor/preact.js';
import { comma, rich, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { href } from '../lib/router.js';
import { sharedStart, short, visible } from '../lib/format.js';
import { serverNow } from '../lib/clock.js';
import { Glyph, Go, Icon, Name } from './atoms.js';
import { Length } from './sentence.js';
import { needsAttention, problemLabel } from './setproblems.js';
import { isBehind } from './sources.js';

const shapes = { late: 'late', stopped: 'shut', suspended: 'late', 'no-master': 'torn', gone: 'torn' };
const fewInTrouble = 6;
const manyInTrouble = 24;
const mostSets = { large: 6, roomy: 24, compact: 120 };
const mostLetters = { compact: 10, dense: 4, wrapped: 24 }; // that fit on the narrowest tile, or on two lines of the widest

/** @typedef {{brokerName: string}[]} Sets */

/** @param {Sets} sets */
const prefixOf = (sets) => sharedStart(sets.map((s) => s.brokerName).sort());

/** @param {Sets} sets @param {string} prefix is left out of the names that have it */
const labelLengths = (sets, prefix) => sets.map(({ brokerName }) => brokerName.length - (brokerName.startsWith(prefix) ? prefix.length : 0));

/** The length that nine labels in ten stay within. Longer labels wrap. @param {Sets} sets @param {string} prefix */
const usualLength = (sets, prefix) => labelLengths(sets, prefix).sort((a, b) => a - b)[Math.floor(sets.length * 0.9)];

/** @param {{sets: Sets}[]} clusters @param {number} count of all sets */
function formOf(clusters, count) {
  if (count <= mostSets.large) return 'large';
  if (count <= mostSets.roomy) return 'roomy';
  if (count <= mostSets.compact) return 'compact';
  const labelsFit = clusters.every(({ sets }) => sets.length <= mostSets.large || usualLength(sets, prefixOf(sets)) <= mostLetters.dense);
  return labelsFit ? 'dense' : 'compact';
}

// The widths by name, in five steps by the number of topics, and who came since they were last
// worked out.
let layout = { names: '', most: 0, steps: new Map(), came: new Set() };

function layOut(sets) {
  const names = sets.map((s) => s.brokerName).join('\n');
  const most = Math.max(1, ...sets.map((s) => s.topics));
  if (names === layout.names && most < layout.most * 2 && most > layout.most / 2) return layout;
  // Among many sets, only those well above the average get a wide tile.
  const average = sets.reduce((n, s) => n + s.topics, 0) / sets.length;
  const widest = sets.length > mostSets.roomy ? Math.max(most, 4 * average) : most;
  const steps = new Map(sets.map((s) => [s.brokerName, Math.max(1, Math.ceil(5 * Math.sqrt(s.topics / widest)))]));
  const came = new Set(layout.names && [...steps.keys()].filter((name) => !layout.steps.has(name)));
  return layout = { names, most, steps, came };
}

// The state describes only the master.
const look = (s) => (s.state === 'well' && needsAttention(s) ? 'unwell' : s.state);

/** @param {{overview: any, present: any}} p `present` is how things are now, if an earlier moment is shown */
export function BrokerMap({ overview, present }) {
  const sets = overview.clusters.flatMap((c) => c.sets);
  const form = formOf(overview.clusters, sets.length);
  const sharedPrefix = form === 'compact' && usualLength(sets, '') > mostLetters.compact ? prefixOf(sets) : '';
  const { steps, came } = layOut(sets);
  const crowded = sets.filter(needsAttention).length > fewInTrouble;
  const states = present && new Map(present.clusters.flatMap((c) => c.sets.map((s) => [s.brokerName, look(s)])));
  return html`<section class=${'card map ' + form + (crowded ? ' crowded' : '') + (present ? ' past' : '')} aria-labelledby="map"><header><h2 id="map">${t('All brokers')}</h2>
      <p class="legend"><span><${Glyph} role="master" />${word('master')}</span><span><${Glyph} role="slave" />${word('slave')}</span></p></header>
    <div class="fields">${overview.clusters.map((c) => html`<${Cluster} key=${c.clusterName} cluster=${c} counted=${!isBehind(overview)} form=${form} sharedPrefix=${sharedPrefix} steps=${steps} came=${came} states=${states} />`)}</div></section>`;
}

// On a phone with many sets only trouble is.
const drawn = (a) => a.offsetParent !== null;

function Cluster({ cluster, counted, form, sharedPrefix, steps, came, states }) {
  const wall = useRef(null);
  // One tab stop for all tiles; the arrows move it. Looking for it before the paint would lay out the page twice.
  useEffect(() => {
    if (!wall.current.querySelector('a[tabindex="0"]')) [...wall.current.querySelectorAll('.set a')].find(drawn)?.setAttribute('tabindex', '0');
  });
  const { sets } = cluster;
  const needsOwnPrefix = form === 'dense' || (form === 'compact' && usualLength(sets, sharedPrefix) > mostLetters.wrapped);
  const prefix = needsOwnPrefix ? prefixOf(sets) : sharedPrefix;
  const start = sets.some((s) => s.brokerName.startsWith(prefix)) ? prefix : '';
  const setCount = t(['{n} broker set', '{n} broker sets'], { n: sets.length });
  const wrong = sets.filter(needsAttention).length;
  return html`<section><h3><${Go} to=${['brokers']} query=${{ cluster: cluster.clusterName }}><${Name} of=${cluster.clusterName} /><//>
      <small>${counted ? t('{sets}, {topics}', { sets: setCount, topics: t(['{n} topic', '{n} topics'], { n: cluster.reach.topics }) }) : setCount}${start && ` · ${visible(start)}…`}</small></h3>
    <ul class=${wrong > manyInTrouble ? 'wall worst' : 'wall'} style=${{ '--letters': String(usualLength(sets, start)) }} ref=${wall} onKeyDown=${move}>${sets.map((s) => {
      const now = states && (states.get(s.brokerName) ?? 'gone');
      return html`<${Tile} key=${s.brokerName} set=${s} step=${steps.get(s.brokerName)} form=${form} cut=${s.brokerName.startsWith(start) ? start.length : 0} now=${now === look(s) ? null : now} came=${!states && came.has(s.brokerName)} />`;
    })}
      ${(form === 'compact' || form === 'dense') && wrong < sets.length && html`<li class="calm"><${Go} to=${['brokers']} query=${{ cluster: cluster.clusterName }}><${Icon} name="check" size="14" />${t('{n} healthy', { n: sets.length - wrong })}<//></li>`}</ul></section>`;
}

/** What is wrong with a set, and since when. */
export function trouble({ state, since, problems = [] }) {
  const at = since ? { since: short(Date.parse(since), serverNow()) } : null;
  switch (state) {
    case 'late': return t('no heartbeat');
    case 'stopped': return at ? t('writes stopped {since}', at) : t('writes stopped');
    case 'suspended': return at ? t('suspended since {since}', at) : t('suspended');
    case 'no-master': return at ? t('no master since {since}', at) : t('no master');
    case 'gone': return at ? t('offline since {since}', at) : t('offline');
  }
  return problems.map(problemLabel).join(comma());
}

/** How a set is now, if it was in another state at the moment that is shown. */
function difference(state) {
  switch (state) {
    case 'well': return t('now healthy');
    case 'unwell': return t('now needs attention');
    case 'late': return t('now late');
    case 'stopped': return t('now write-disabled');
    case 'suspended': return t('now suspended');
    case 'no-master': return t('now without master');
  }
  return state && t('now offline');
}

// It is drawn again only if one of its properties is another one: see keep in lib/overview.js.
function Tile({ set, step, form, cut, now, came }) {
  const large = form === 'large';
  const { brokerName, state, members } = set;
  const shape = shapes[state] ?? (needsAttention(set) ? 'late' : '');
  const why = trouble(set);
  const lost = shape === 'torn' && members.find((m) => m.state === 'gone' && m.role === 'master');
  const ends = members.find((m) => m.expiresAt)?.expiresAt;
  const differs = difference(now);
  const skipped = form === 'dense' && (shape || differs) ? 0 : cut;
  // Text that only screen readers need stands between what everybody sees.
  return html`<li class=${`set s${step} ${shape} level-${set.level}${differs ? ' differs' : ''}${came ? ' came' : ''}`}><a href=${href(['brokers', brokerName])} title=${skipped ? visible(brokerName) : undefined} tabindex="-1">
    ${shape === 'torn' && html`<span class="piece" /><span class="bit" />`}<b><bdi>${skipped > 0 && html`<span class="unsaid">${visible(brokerName.slice(0, skipped))}</span>`}${visible(brokerName.slice(skipped))}</bdi></b>
    ${!large && html` <span class="ms">${members.map((m) => html`<${Glyph} key=${m.brokerId} ...${m} />`)}</span>`} <span class="n" aria-hidden="true">${t(['{n} topic', '{n} topics'], { n: set.topics })}</span>
    ${(why || differs) && html` <span class="why">${state === 'stopped' && html`<${Icon} name="lock" size="12" />`}<span class="cut">${state === 'late' && ends ? rich('expiring {left}', { left: html`<${Length} kind="left" at=${ends} />` }) : why}
      ${why && differs && ' · '}${differs && html`<span class="now">${differs}</span>`}</span></span>`}
    ${large ? html` <span class="at">${members.map((m) => html`<span key=${m.brokerId}><${Glyph} ...${m} /><span class="mono cut">${m.brokerAddr}</span></span>`)}</span>`
      : lost && !differs && html` <span class="addr mono">${t('was {addr}', { addr: lost.brokerAddr })}</span>`}
    <span class="sr"> ${t(['{n} topic', '{n} topics'], { n: set.topics })}</span></a></li>`;
}

function move(e) {
  const all = [...e.currentTarget.querySelectorAll('.set a')].filter(drawn);
  const at = all.indexOf(document.activeElement);
  const next = { ArrowRight: () => all[at + 1], ArrowLeft: () => all[at - 1], Home: () => all[0], End: () => all.at(-1), ArrowDown: () => beside(all, at, 1), ArrowUp: () => beside(all, at, -1) }[e.key];
  if (at < 0 || !next || e.ctrlKey || e.metaKey || e.altKey) return;
  e.preventDefault();
  const to = next();
  if (!to) return;
  all[at].setAttribute('tabindex', '-1');
  to.setAttribute('tabindex', '0');
  to.focus();
}

/** The nearest tile in the next row, or in the one before. */
function beside(all, at, way) {
  const from = all[at].getBoundingClientRect();
  const far = (a) => {
    const box = a.getBoundingClientRect();
    const rows = (box.top - from.top) * way;
    return rows < 5 ? Infinity : rows * 1000 + Math.abs(box.left + box.width / 2 - from.left - from.width / 2);
  };
  const distances = all.map(far);
  const least = Math.min(...distances);
  return least < Infinity ? all[distances.indexOf(least)] : undefined;
}
