// The grid of broker sets: a box for each broker name with a pill for each member. Problems
// are marked by the border and a word.
import { html, useEffect, useRef, useState } from '../vendor/preact.js';
import { comma, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { route, setQuery } from '../lib/router.js';
import { sortNaturally } from '../lib/format.js';
import { readOnly, store } from '../lib/live.js';
import { useSets } from '../lib/sets.js';
import { Badge, Glyph, Go, Head, Name, State } from '../ui/atoms.js';
import { Address, Time, timeLabel } from '../ui/member.js';
import { colourOf, needsAttention, ProblemBadges, worstColour } from '../ui/setproblems.js';
import { Loading, NoBrokers, NoMatch } from '../ui/states.js';

export default function Clusters() {
  const gs = useSets();
  const { by = 'cluster', cluster = '' } = route.value.query;
  if (!store.ready.value) return html`<${Loading} />`;
  if (gs.length === 0) return html`<${Head} title=${t('Clusters')} /><div class="card"><${NoBrokers} /></div>`;
  const wanted = gs.filter((g) => !cluster || g.cluster === cluster);
  const keys = new Map();
  for (const g of wanted) {
    const key = by === 'zone' ? g.zone || '' : g.cluster;
    if (!keys.has(key)) keys.set(key, []);
    keys.get(key).push(g);
  }
  const press = (id, text) => html`<button type="button" class="chip" aria-pressed=${by === id} onClick=${() => setQuery({ by: id === 'cluster' ? '' : id })}>${text}</button>`;
  return html`<${Head} title=${t('Clusters')} text=${t('Each box is a broker set, each pill one of its members.')}><div class="chips" role="group" aria-label=${t('Group by')}>${press('cluster', t('By cluster'))}${press('zone', t('By zone'))}</div><//>
    ${cluster && html`<div class="row"><${Badge} level="info">${cluster}<//><button type="button" class="btn tiny" onClick=${() => setQuery({ cluster: '' })}>${t('Clear filters')}</button></div>`}
    ${wanted.length === 0 ? html`<${NoMatch} total=${gs.length} onClear=${() => setQuery({ cluster: '' })} />`
      : sortNaturally(keys, ([key]) => key).map(([key, list]) => html`<${Section} key=${key} name=${key || t('No zone')} list=${list} by=${by} />`)}`;
}

function Section({ name, list, by }) {
  const members = list.reduce((n, g) => n + g.members.length + g.gone.length, 0);
  const bad = list.filter(needsAttention).length;
  return html`<section class="stack"><div class="row"><h2><${Name} of=${name} /></h2><span class="muted small">${t('broker sets: {sets}, members: {members}', { sets: list.length, members })}</span>
      ${bad > 0 ? html`<${Badge} level=${worstColour(list)} icon="warn">${t(['{n} needs attention', '{n} need attention'], { n: bad })}<//>` : ''}</div>
    <div class="sets">${list.map((g) => html`<${Box} key=${g.name} g=${g} by=${by} />`)}</div></section>`;
}

function Box({ g, by }) {
  return html`<article class=${'setbox' + (colourOf(g) === 'bad' ? ' broken' : '')}><div class="row"><h3><${Go} to=${['brokers', g.name]}><${Name} of=${g.name} /><//></h3>
      ${by === 'cluster' ? g.zone && html`<span class="small faint">${g.zone}</span>` : html`<span class="small faint"><${Name} of=${g.cluster} /></span>`}</div>
    <div class="row">${[...g.members, ...g.gone].sort((a, b) => a.brokerId - b.brokerId).map((m) => html`<${Member} key=${m.brokerId + m.brokerAddr} m=${m} />`)}</div>
    <div class="row small"><${ProblemBadges} set=${g} />${g.acting && html`<${Badge} level="warn">${t('{id} acts as master', { id: g.acting.brokerId })}<//>`}
      <span class="faint">${t(['{n} topic', '{n} topics'], { n: g.topics })}</span></div></article>`;
}

// The card of a pill is a popover next to it, which the browser closes on Escape or on a click
// elsewhere.
function Member({ m }) {
  const [open, setOpen] = useState(false);
  const pop = useRef(null);
  const pill = useRef(null);
  const { state } = m;
  useEffect(() => {
    if (!open) return;
    const at = pill.current.getBoundingClientRect();
    pop.current.style.left = Math.max(8, Math.min(at.left, innerWidth - pop.current.offsetWidth - 8)) + 'px';
    const below = at.bottom + 6;
    pop.current.style.top = (below + pop.current.offsetHeight > innerHeight ? Math.max(8, at.top - pop.current.offsetHeight - 6) : below) + 'px';
  }, [open]);
  const id = `m-${m.brokerName}-${m.brokerId}`;
  return html`<button ref=${pill} type="button" class=${'member ' + state} popovertarget=${id}>
      <${Glyph} role=${m.role} state=${state} /><span>${word(m.role)}${m.brokerId !== 0 && ` #${m.brokerId}`}</span><span class="sr">${comma()}${word(state)}</span></button>
    <div ref=${pop} id=${id} class="pop" popover="auto" onToggle=${(e) => setOpen(e.newState === 'open')}>
      ${open && html`<dl class="kv2"><dt>${t('State')}</dt><dd><${State} member=${m} /></dd><dt>${t('Role')}</dt><dd>${word(m.role)}</dd>
        <dt>${t('Address')}</dt><dd><${Address} member=${m} /></dd>
        <dt>${t('Version')}</dt><dd>${m.version || '–'} ${m.language && html`<span class="faint">${m.language}</span>`}</dd>
        ${!readOnly.value && html`<dt>${timeLabel([m])}</dt><dd><${Time} member=${m} /></dd>`}</dl>`}</div>`;
}
