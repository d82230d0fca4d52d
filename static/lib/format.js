// Formats values. All functions depend only on their arguments and the current language.
import { language, number, t } from './i18n.js';

// Formatters of the current language by their options.
const made = new Map();
function written(options, ms) {
  const lang = language.value;
  let m = made.get(options);
  if (m?.lang !== lang) made.set(options, m = { lang, f: new Intl.DateTimeFormat(lang, options) });
  return m.f.format(ms);
}

const clock = { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' };

/** Time of day, in the reader's zone. */
export const time = (ms) => written(clock, ms);

/** Date and time of day, in the reader's zone. The year comes first, so that people and commands read it in only one way. */
export const dateTime = (ms) => `${new Date(ms).getFullYear()}-${monthDay(ms)} ${time(ms)}`;

const timestamps = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(Z|[+-]\d\d:\d\d)/g;

/**
 * A text of the server, with its RFC 3339 timestamps in the reader's zone.
 * @param {string} text
 */
export const withLocalTimes = (text) => text.replace(timestamps, (timestamp) => dateTime(Date.parse(timestamp)));

/** The same instant in UTC, for comparing with logs of other machines. */
export const utc = (ms) => Number.isFinite(ms) ? new Date(ms).toISOString() : '';

/** Time of day for an instant of today, date and time for an older one. */
export function when(ms, now) {
  return sameDay(ms, now) ? time(ms) : dateTime(ms);
}

const clockShort = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' };
const weekday = { weekday: 'short' };
const sameDay = (a, b) => new Date(a).toDateString() === new Date(b).toDateString();
const two = (n) => String(n).padStart(2, '0');
const monthDay = (ms) => two(new Date(ms).getMonth() + 1) + '-' + two(new Date(ms).getDate());

/** Hours and minutes; for another day with the date, as the server writes it. */
export const short = (ms, now) => (sameDay(ms, now) ? '' : monthDay(ms) + ' ') + written(clockShort, ms);

/** The time of day for today, or else the day. */
export const day = (ms, now) => (sameDay(ms, now) ? written(clockShort, ms) : now - ms < 6 * 86_400_000 ? written(weekday, ms) : monthDay(ms));

/** A length of time in one unit: "88 s", "18 min", "5 h", "6 days". */
export function about(ms) {
  const s = Math.max(0, Math.round(ms / 1000));
  if (s < 120) return t('{n} s', { n: s });
  if (s < 7200) return t('{n} min', { n: Math.round(s / 60) });
  return s < 172_800 ? t('{n} h', { n: Math.round(s / 3600) }) : t('{n} days', { n: Math.round(s / 86_400) });
}

const sizes = [86400, 3600, 60, 1]; // of a day, an hour, a minute and a second

/**
 * A length of time in its two largest units: "1m52s", "3h20m", as in the API's text tables;
 * in Chinese "1 分 52 秒".
 */
export function duration(ms) {
  const s = Math.max(0, Math.round(ms / 1000));
  const chinese = language.value === 'zh-CN';
  const units = chinese ? [' 天', ' 小时', ' 分', ' 秒'] : ['d', 'h', 'm', 's'];
  const i = sizes.findIndex((size) => s >= size);
  if (i < 0 || i === 3) return s + units[3];
  const rest = Math.floor((s % sizes[i]) / sizes[i + 1]);
  return Math.floor(s / sizes[i]) + units[i] + (chinese ? ' ' + rest : String(rest).padStart(2, '0')) + units[i + 1];
}

/** Bytes in the unit that needs fewest digits. */
export function bytes(n) {
  const units = ['B', 'KiB', 'MiB', 'GiB'];
  let i = 0;
  while (n >= 1024 && i < units.length - 1) {
    n /= 1024;
    i++;
  }
  return `${i ? n.toFixed(1) : n} ${units[i]}`;
}

/** Messages per second; a dash while they are unknown. */
export const rate = (n) => (n === undefined ? '–' : number(n < 10 ? Math.round(n * 10) / 10 : Math.round(n)));

/** A part of a whole, from 0 to 1; a dash while it is unknown. */
export const percent = (part) => (part === undefined ? '–' : Math.round(part * 100) + '%');

/** The bits of a permission. */
export const PERM_READ = 4;
export const PERM_WRITE = 2;
const PERM_INHERIT = 1;

/** A permission as RocketMQ's tools write it: "RW-". */
export const permText = (perm) => (perm & PERM_READ ? 'R' : '-') + (perm & PERM_WRITE ? 'W' : '-') + (perm & PERM_INHERIT ? 'X' : '-');

/**
 * A sort key that puts broker-2 before broker-10.
 * @param {string} name
 */
export const naturalKey = (name) => name.replace(/\d+/g, (digits) => digits.padStart(20, '0')) + '\u0000' + name;

/**
 * A copy of a list, sorted by the natural keys of its names.
 * @template T
 * @param {Iterable<T>} items
 * @param {(item: T) => string} [nameOf]
 */
export function sortNaturally(items, nameOf = String) {
  const keyed = [...items].map((item) => ({ item, key: naturalKey(nameOf(item)) }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ item }) => item);
}

/** What most names begin with, up to a separator or a number. They are sorted. */
export function sharedStart(names) {
  const few = names.length >> 2;
  const [first, last] = [names[few], names[names.length - 1 - few]];
  let i = 0;
  while (i < first.length && first[i] === last[i]) i++;
  return names.length < 2 ? '' : /^.*([-_.](?=.)|\D(?=\d))/.exec(first.slice(0, i + 1))?.[0] ?? '';
}

/**
 * Text that a peer sent, safe to look at: control characters and those that turn the
 * direction of the line are made visible, so that a name cannot pretend to be another.
 */
export function visible(text) {
  return String(text).replace(/[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g,
    (c) => '\\u' + c.charCodeAt(0).toString(16).padStart(4, '0'));
}
