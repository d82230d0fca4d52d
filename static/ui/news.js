// A card with the latest headlines and a link to all events.

import { serverNow } from '../lib/clock.js';
import { day, utc } from '../lib/format.js';
import { t } from '../lib/i18n.js';
import { html } from '../vendor/preact.js';
import { Go } from './atoms.js';
import { Headline } from './sentence.js';

/** @typedef {import('../lib/types.js').Headline & {revision: string, time: string}} Item */

export const MAX_NEWS = 8;

/** @param {{item: Item}} props */
function NewsItem({ item }) {
  const at = Date.parse(item.time);
  return html`<li class=${item.level}>
    <time datetime=${utc(at)}>${day(at, serverNow())}</time><${Headline} of=${item} />
  </li>`;
}

/** @param {{news: Item[], to?: string[], query?: Record<string, string>}} props news is sorted newest first */
export function News({ news, to = ['events'], query }) {
  const items = news
    .slice(0, MAX_NEWS)
    .map((item) => html`<${NewsItem} key=${item.revision + item.what.text} item=${item} />`);
  return html`<section class="card news" aria-labelledby="news">
    <header>
      <h2 id="news">${t('What happened')}</h2>
      <${Go} to=${to} query=${query} class="small">${t('All')}<//>
    </header>
    ${items.length === 0 ? html`<p class="body muted">${t('No changes')}</p>` : html`<ol>${items}</ol>`}
  </section>`;
}
