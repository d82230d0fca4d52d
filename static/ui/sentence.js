// Writes the server's sentences: names become links, and times are the reader's.
import { html } from '../vendor/preact.js';
import { number, rich, t } from '../lib/i18n.js';
import { about, day, short, utc, visible } from '../lib/format.js';
import { serverNow } from '../lib/clock.js';
import { shownAt } from '../lib/overview.js';
import { Go, Icon, Name } from './atoms.js';

const places = { group: (x) => [['groups', x]], broker: (x) => [['brokers', x]], topic: (x) => [['topics', x]], cluster: (x) => [['brokers'], { cluster: x }], peer: (x) => [['peers', x]] };
const longName = 20;
const nouns = { topics: ['{n} topic', '{n} topics'], brokers: ['{n} broker set', '{n} broker sets'],
  groups: ['{n} group', '{n} groups'], messages: ['{n} message', '{n} messages'], problems: ['{n} problem', '{n} problems'] };
const lengths = {
  ago: (at, now) => t('{time} ago', { time: about(now - at) }),
  for: (at, now) => about(now - at),
  left: (at, now) => (at - now < 1000 ? t('now') : t('in {time}', { time: about(at - now) })),
};

/** A length of time from or to a moment, counted each second. */
export function Length({ kind, at }) {
  return lengths[kind](Date.parse(at), shownAt());
}

// What a value is says its name, to which a digit may be added.
const kindOf = (name) => name.replace(/\d+$/, '');

function listed({ names, more = 0 }, draw) {
  const [first, second] = names.map(draw);
  if (second === undefined) return first;
  return rich(more > 0 ? '{first}, {second} and {more} more' : '{first} and {second}', { first, second, more });
}

function text(name, v) {
  const kind = kindOf(name);
  if (v?.names) return [listed(v, String)].flat().join('');
  if (nouns[kind] && typeof v === 'number') return t(nouns[kind], { n: v });
  if (kind === 'since' || kind === 'at') return short(Date.parse(v), serverNow());
  if (lengths[kind]) return lengths[kind](Date.parse(v), shownAt());
  return typeof v === 'number' ? number(v) : visible(v);
}

function drawn(name, v, links) {
  const kind = kindOf(name);
  if (v?.names) return listed(v, (x) => drawn(name, x, links));
  if (places[kind]) {
    const [to, query] = places[kind](v);
    const b = html`<b class=${v.length > longName ? 'long' : undefined}><${Name} of=${v} /></b>`;
    return links ? html`<${Go} to=${to} query=${query}>${b}<//>` : b;
  }
  if (kind === 'topics' && links?.topics) return html`<${Go} ...${links.topics}>${text(name, v)}<//>`;
  if (kind === 'addr' || kind === 'host') return html`<span class="mono">${visible(v)}</span>`;
  if (lengths[kind]) return html`<${Length} kind=${kind} at=${v} />`;
  return text(name, v);
}

const written = (of, write) => rich(of.template, Object.fromEntries(Object.entries(of.values ?? {}).map(([name, v]) => [name, write(name, v)])));

/** @param {{of: {template: string, values?: object}, links?: {topics?: object}}} p `links.topics` is where their number leads */
export function Sentence({ of, links }) {
  return written(of, (name, v) => drawn(name, v, links));
}

/** The same as a text, for titles and screen readers. */
export const textOf = (of) => written(of, text).join('');

const icons = { came: 'plus', gone: 'expired', late: 'late', changed: 'pencil', stopped: 'lock', allowed: 'check', refused: 'cross', server: 'play' };

/** What a change set was about, and below it where that was, why, and who did it. */
export function Headline({ of }) {
  const icon = of.what.template === 'The name server is stopping' ? 'stop' : icons[of.kind];
  // Unlike tiles and other events, a change of the write permission counts all topics.
  const countsAll = (d) => d.template === '{topics}' && ['stopped', 'allowed'].includes(of.kind);
  const detail = (d) => (countsAll(d) ? t('{topics}, system topics included', { topics: textOf(d) }) : html`<${Sentence} of=${d} links=${{}} />`);
  return html`<${Icon} name=${icon ?? 'info'} size="16" /><div><p><${Sentence} of=${of.what} links=${{}} /></p>
    ${of.detail?.length > 0 && html`<p class="who">${of.detail.map((d, i) => html`${i > 0 && ' · '}${detail(d)}`)}</p>`}</div>`;
}

/** @typedef {import('../lib/types.js').Headline & {revision: string, time: string}} NewsEntry */

export const MAX_NEWS = 8;

/** @param {{item: NewsEntry}} props */
function NewsItem({ item }) {
  const at = Date.parse(item.time);
  return html`<li class=${item.level}>
    <time datetime=${utc(at)}>${day(at, serverNow())}</time><${Headline} of=${item} />
  </li>`;
}

/**
 * A missed heartbeat changes nothing in the registry, so the change sets lack it and only the overview has it.
 * @param {{news?: NewsEntry[]}} props
 */
export function MissedHeartbeats({ news = [] }) {
  const missed = news.filter((item) => item.kind === 'late');
  return missed.length > 0 && html`<section class="card news" aria-labelledby="missed">
    <header><h2 id="missed">${t('Recently missed heartbeats and probes')}</h2></header>
    <ol>${missed.map((item) => html`<${NewsItem} key=${item.time + item.what.text} item=${item} />`)}</ol>
  </section>`;
}

/** @param {{news: NewsEntry[], to?: string[], query?: Record<string, string>}} props news is sorted newest first */
export function News({ news, to = ['events'], query }) {
  const items = news
    .slice(0, MAX_NEWS)
    .map((item) => html`<${NewsItem} key=${item.revision + item.what.text} item=${item} />`);
  return html`<section class="card news" aria-labelledby="news">
    <header>
      <h2 id="news">${t('Recent events')}</h2>
      <${Go} to=${to} query=${query} class="small">${t('All')}<//>
    </header>
    ${items.length === 0 ? html`<p class="body muted">${t('No changes')}</p>` : html`<ol>${items}</ol>`}
  </section>`;
}
