// The lag of a consumer group over the last hour.
import { serverNow } from '../lib/clock.js';
import { curve, HEIGHT } from '../lib/curve.js';
import { short } from '../lib/format.js';
import { number, t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';

/** @typedef {{at: string, lag?: number}} LagSample */

/** @param {LagSample} sample */
const timeOf = (sample) => short(Date.parse(sample.at), serverNow());

/** @param {{samples: LagSample[], latest: LagSample}} props */
function Plot({ samples, latest }) {
  const { line, gaps, peak } = curve(samples.map(({ lag }) => lag));
  const summary = t('Peak {peak}; {lag} at {time}', { peak, lag: latest.lag, time: timeOf(latest) });
  const ticks = [0, Math.floor(samples.length / 2), samples.length - 1];
  return html`<div class="body plot">
    <div class="scale" aria-hidden="true"><span>${peak > 0 && number(peak)}</span><span>0</span></div>
    <svg viewBox=${`0 0 ${samples.length} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label=${summary}>
      <path class="gaps" d=${gaps} />
      <path class="line" d=${line} />
    </svg>
    <div class="times" aria-hidden="true">${ticks.map((i) => html`<span>${timeOf(samples[i])}</span>`)}</div>
    ${gaps && html`<p>${t('Grey: no data. Brokers were not queried, or did not all respond.')}</p>`}
  </div>`;
}

/** @param {{samples?: LagSample[]}} props */
export function LagCurve({ samples = [] }) {
  const latest = samples.findLast(({ lag }) => lag !== undefined);
  const empty = html`<p class="body muted">${t('No data yet. Lag is recorded while brokers are being queried.')}</p>`;
  return html`<section class="card" aria-labelledby="lag-curve">
    <header><h2 id="lag-curve">${t('Lag in the last hour')}</h2></header>
    ${latest ? html`<${Plot} samples=${samples} latest=${latest} />` : empty}
  </section>`;
}
