// The band of the last hour or day: when what changed and what was wrong, with a handle to look
// back.
import { html, useMemo, useRef, useState } from '../vendor/preact.js';
import { gap, t } from '../lib/i18n.js';
import { beat, serverNow } from '../lib/clock.js';
import { short } from '../lib/format.js';
import { knownEnd, placeLabels } from '../lib/labels.js';
import { readOnly } from '../lib/live.js';
import { lookAt, moment, shown } from '../lib/overview.js';
import { fitted, minutesOf, roundSteps } from '../lib/timescale.js';
import { Sentence, textOf } from './sentence.js';
import { useRead } from './states.js';

const lanes = { brokers: 34, topics: 52, byHand: 70 }; // where their ticks stand
const pageMillis = 600_000;
const arrows = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 };

/** Percent of the width that a text needs. */
const room = () => (innerWidth < 640 ? 45 : 17);

/** @param {import('../lib/labels.js').Place} place */
const labelStyle = ({ start, end, turned }) => ({ maxWidth: end - start + '%', ...(turned ? { right: 100 - end + '%' } : { left: start + '%' }) });

/**
 * The label of a period that has ended is grey, because it may stand right beside the present.
 * @param {{of: import('../lib/labels.js').Place & {level: string, what: object, isPast: boolean, endedAt?: string}, now: number}} props
 */
function Label({ of: label, now }) {
  const { level, turned, what, isPast, endedAt } = label;
  const classes = ['mark', level, turned && 'turned', isPast && 'ended'].filter(Boolean).join(' ');
  const end = endedAt && html`${gap()}<span>${t('(until {time})', { time: short(Date.parse(endedAt), now) })}</span>`;
  return html`<p class=${classes} style=${labelStyle(label)}><span><${Sentence} of=${what} /></span>${end}</p>`;
}

/** What is drawn of a timeline, in steps from the left. */
function drawingOf(line) {
  const steps = line.brokers.length;
  const from = Date.parse(line.from);
  const at = (time) => Math.min(steps, Math.max(0, (Date.parse(time) - from) / line.stepMillis));
  const troubles = line.trouble
    .map((x) => ({ ...x, x: at(x.from), to: x.to ? at(x.to) : steps, isPast: Boolean(x.to), endedAt: knownEnd(x, line.trouble) }))
    .filter((x) => x.to > 0)
    .sort((a, b) => a.x - b.x);
  // The keys stop at an incident's first whole step or, if it has none, at its first whole second.
  const stepSeconds = line.stepMillis / 1000;
  const firstStop = ({ x, to }) => (Math.ceil(x) < to ? Math.ceil(x) : Math.ceil(x * stepSeconds) / stepSeconds);
  const stops = new Set(troubles.flatMap((x) => [firstStop(x), Math.ceil(x.to)]));
  // Loud is only what kept somebody from writing or reading. It replaces the tick of its step.
  const replaced = new Set();
  const loud = troubles.filter((x) => x.level === 'bad' && x.x > 0).map((x) => {
    const i = Math.min(steps - 1, Math.floor(x.x));
    const lane = Object.keys(lanes).find((name) => line[name][i]) ?? 'brokers';
    replaced.add(lane + i);
    return `M${x.x} ${lanes[lane]}v-15`;
  }).join('');
  let ticks = '';
  for (const [lane, y] of Object.entries(lanes)) {
    line[lane].forEach((n, i) => {
      if (!n) return;
      stops.add(i + 1);
      if (!replaced.has(lane + i)) ticks += `M${i + 0.5} ${y}v${-Math.min(14, 5 + 2 * Math.log2(n)).toFixed(1)}`;
    });
  }
  const top = Math.max(1, ...line.lookups);
  const traffic = line.lookups.map((n, i) => (i < line.kept ? '' : `${i === line.kept ? 'M' : 'L'}${i + 0.5} ${(88 - (14 * n) / top).toFixed(1)}`)).join('');
  const labels = placeLabels(troubles.map((x) => ({ ...x, left: (x.x / steps) * 100, right: (x.to / steps) * 100 })), room());
  return { steps, from, axis: roundSteps(line), marks: troubles.reverse(), labels, ticks, loud, traffic, stops: [...stops].filter((x) => x > line.kept && x <= steps - 1).sort((a, b) => a - b) };
}

export default function Band() {
  const [span, setSpan] = useState(moment.peek() !== null && serverNow() - moment.peek() > 3_600_000 ? '24h' : '1h');
  const got = useRead('timeline?span=' + span, [beat.value]);
  const [isDragging, setDragging] = useState(false);
  const beforePress = useRef(null);
  const press = (e) => {
    beforePress.current = moment.peek();
    setDragging(e.button === 0);
  };
  const release = () => setDragging(false);
  // A finger that goes on to scroll has already moved the handle. A mouse is canceled only if it drags selected text.
  const undoPress = (e) => {
    if (e.pointerType !== 'mouse') lookAt(beforePress.current);
  };
  const last = useRef(null); // shown until the other span is here, and until a drag ends
  if (got.data && !isDragging) last.current = got.data;
  const line = useMemo(() => last.current && fitted(last.current), [last.current]);
  const drawing = useMemo(() => line && drawingOf(line), [line]);
  if (!line) return null;
  const { steps, from, axis, stops } = drawing;
  const at = moment.value;
  const inHistory = (step) => Math.min(steps - 1, Math.max(line.kept, step)); // the last step has only begun
  const timeOf = (step) => from + Math.round((step * line.stepMillis) / 1000) * 1000;
  const value = at === null ? steps : inHistory((at - from) / line.stepMillis);
  const go = (v) => lookAt(Math.round(v) >= steps ? null : timeOf(inHistory(v)));
  const page = pageMillis / line.stepMillis;
  const back = () => stops.findLast((x) => x < value) ?? line.kept;
  const on = () => stops.find((x) => x > value) ?? steps;
  const keys = { ArrowLeft: back, ArrowDown: back, ArrowRight: on, ArrowUp: on, PageDown: () => value - page, PageUp: () => value + page, Home: () => line.kept, End: () => steps };
  const key = (e) => {
    const direction = e.ctrlKey && arrows[e.key]; // the browser would move by less than a step, which go can undo
    if (!keys[e.key] || (e.ctrlKey && !direction) || e.metaKey || e.altKey) return;
    e.preventDefault();
    go(direction ? Math.round(value) + direction : keys[e.key]());
  };
  const now = serverNow();
  const said = at === null ? t('Now {time}', { time: short(now, now) }) : short(at, now);
  const kept = (line.kept / steps) * 100;
  const noDataFits = kept > room() && drawing.labels.every((x) => x.start >= room() / 2);
  const hourTitle = minutesOf(line) < 60 ? t('Last {n} min', { n: minutesOf(line) }) : t('The last hour');
  return html`<section class="card band" aria-labelledby="band"><header><h2 id="band">${span === '1h' ? hourTitle : t('The last day')}</h2>
      <span class="chips" role="group" aria-labelledby="band">${[['1h', t('Hour')], ['24h', t('Day')]].map(([id, text]) => html`<button type="button" key=${id} class="chip" aria-pressed=${id === span} onClick=${() => setSpan(id)}>${text}</button>`)}</span>
      <p class="tip">${t('Drag to view an earlier state')} <kbd>←</kbd> <kbd>→</kbd></p><b class="moment">${said}</b></header>
    <div class="film"><ul class="lanes" aria-hidden="true"><li>${t('Incidents')}</li><li>${t('Brokers')}</li><li>${t('Topics')}</li><li>${t('Manual changes')}</li>
      ${!readOnly.value && html`<li>${t('{n} lookups/s', { n: Math.round(line.lookups.at(-1) ?? 0) })}</li>`}</ul>
      <div class="strip"><svg viewBox=${`0 0 ${steps} 90`} preserveAspectRatio="none" aria-hidden="true">
          ${line.kept > 0 && html`<rect class="span none" x="0" y="0" width=${line.kept} height="90" />`}
          ${drawing.marks.map((x) => html`<rect class=${'span soft ' + x.level} x=${x.x} y="18" width=${x.to - x.x} height="72" /><rect class=${'span ' + x.level} x=${x.x} y="1" width=${x.to - x.x} height="16" />
            <rect class=${'span rule ' + x.level} x=${x.x} y="16" width=${x.to - x.x} height="2" />`)}
          <path class="grid" d=${axis.map((i) => `M${i} 18V94`).join('') + [18, 36, 54, 72, 90].map((y) => `M0 ${y}H${steps}`).join('')} />
          ${!readOnly.value && html`<path class="traffic" d=${drawing.traffic} />`}
          <path class="ticks" d=${drawing.ticks} /><path class="ticks loud" d=${drawing.loud} /></svg>
        ${noDataFits && html`<p class="mark none" style=${{ left: '0%' }}>${t('no data')}</p>`}
        ${drawing.marks.length === 0 && 100 - kept > room() && html`<p class="mark none" style=${{ left: kept + '%' }}>${t('no routing incidents')}</p>`}
        ${drawing.labels.map((x) => html`<${Label} of=${x} now=${now} />`)}
        <input type="range" min="0" max=${steps} step="any" value=${value} aria-label=${t('Selected time')} aria-valuetext=${said + ', ' + (shown.value ? textOf(shown.value.answer) : '')} onInput=${(e) => go(Number(e.target.value))} onKeyDown=${key}
          onPointerDown=${press} onPointerCancel=${undoPress} onPointerUp=${release} onPointerLeave=${release} /></div>
      <ul class="axis" aria-hidden="true">${axis.map((i) => html`<li key=${i} style=${{ left: (i / steps) * 100 + '%' }}>${short(from + i * line.stepMillis, now).slice(-5)}</li>`)}</ul></div></section>`;
}
