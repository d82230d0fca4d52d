// The signpost of a topic: left of the post what producers get from each broker, right what
// consumers get. A board that points is a way that is open.
import { html } from '../vendor/preact.js';
import { gap, number, rich, t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { short } from '../lib/format.js';
import { serverNow } from '../lib/clock.js';
import { parseOrder } from '../lib/order.js';
import { lastWriteLoss, orderOf, working } from '../lib/signpost.js';
import { isAdmin } from '../lib/live.js';
import { present } from '../lib/overview.js';
import { Go, Icon, Name } from './atoms.js';
import { trouble } from './map.js';
import { textOf } from './sentence.js';
import { failureAmong } from './sources.js';

const widths = [3, 6, 12, 63]; // the most queues of each thickness but the last
const thickness = (queues) => 'q' + (widths.filter((n) => queues > n).length + 1);

/** Why a board does not point. */
function reason({ why, since }) {
  switch (why) {
    case 'stopped': case 'suspended': case 'no-master': case 'gone': return trouble({ state: why, since });
    case 'read-only': return t('read-only on the broker');
    case 'write-only': return t('write-only on the broker');
    case 'not-ordered': return t('not in the order configuration');
  }
  return t('no queues');
}

/** Who answers, or who did. */
function Where({ side, arm, kept, dense, allow }) {
  const { state, why, member, by } = arm;
  if (why === 'stopped') return html`${by && t('by {actor}', { actor: by })}${allow && html` <button type="button" onClick=${allow}>${t('allow again…')}</button>`}`;
  if (!member) return null;
  if (why === 'suspended') return kept ? t('kept in the route') : member.brokerAddr;
  if (state === 'off') return side === 'r' ? member.reason && textOf(member.reason) : dense ? member.brokerAddr : t('was {addr}', { addr: member.brokerAddr });
  const role = member.brokerId === 0 ? '' : word(member.role);
  return html`${role ? t('{addr} ({role})', { addr: member.brokerAddr, role }) : member.brokerAddr}${member.state === 'late' && ' · ' + word('late')}`;
}

function Arm({ side, row, dense, allow }) {
  const arm = row[side];
  const n = row.brokers.length;
  const queues = arm.queues * n;
  return html`<td role="cell" class=${`arm ${side} ${arm.state} ${thickness(queues)}`}><div>${arm.state === 'off' && html`<i class="piece" aria-hidden="true" /><i class="bit" aria-hidden="true" />`}
    <p>${arm.state === 'open' ? html`<span>${rich(['{b} queue', '{b} queues'], { n: queues, b: html`<b>${number(queues)}</b>` })}</span>` : html`<${Icon} name=${arm.state === 'off' ? 'expired' : 'lock'} size="14" /><b>${reason(arm)}</b>`}</p>
    <p class="addr">${n === 1 ? html`<${Where} side=${side} arm=${arm} kept=${side === 'r' && row.brokers[0].inRoute} dense=${dense} allow=${allow && (() => allow(row.brokers[0].brokerName))} />` : arm.state === 'open' && t('{n} on each', { n: arm.queues })}</p></div></td>`;
}

/** How much works for one side, in words. */
function Sum({ rows, side, chosen }) {
  const { queues, brokers } = working(rows, side);
  if (queues === 0) return side === 'w' ? t('no writable queue') : t('no readable queue');
  if (chosen > queues) return t('{n} of {all} queues available', { n: queues, all: chosen });
  return t('{queues} on {brokers}', { queues: t(['{n} queue', '{n} queues'], { n: queues }), brokers: t(['{n} broker set', '{n} broker sets'], { n: brokers }) });
}

const chosenBy = (order) => order?.reduce((n, x) => n + x.queues, 0) ?? 0;

/** @param {{of: object, rows: object[], allow?: (broker: string) => void}} p `of` is the explanation of the route, `allow` allows writes again */
export function Signpost({ of, rows, allow }) {
  const dense = rows.length > 8;
  const letters = Math.max(0, ...rows.map((row) => row.brokers[0].brokerName.length));
  return html`<table class=${dense ? 'post dense' : 'post'} style=${{ '--letters': String(letters) }} role="table"><thead role="rowgroup"><tr role="row">
      <th scope="col" role="columnheader" class="w"><span>${t('Producers')}</span> <strong><${Sum} rows=${rows} side="w" chosen=${chosenBy(orderOf(of))} /></strong></th><th scope="col" role="columnheader" class="mid"><span class="sr">${t('Broker')}</span></th>
      <th scope="col" role="columnheader" class="r"><span>${t('Consumers')}</span> <strong><${Sum} rows=${rows} side="r" /></strong></th></tr></thead>
    <tbody role="rowgroup">${rows.map((row) => {
      const { brokerName, clusterName } = row.brokers[0];
      const clusters = new Set(row.brokers.map((b) => b.clusterName)).size;
      const cluster = clusters > 1 ? t('{n} clusters', { n: clusters }) : html`<${Name} of=${clusterName} />`;
      const many = row.brokers.length > 1;
      return html`<tr role="row" key=${brokerName}><${Arm} side="w" row=${row} dense=${dense} allow=${allow} />
        <th scope="row" role="rowheader"><span class="plate">${many ? html`<b>${t('{n} broker sets', { n: row.brokers.length })}</b>` : html`<${Go} to=${['brokers', brokerName]}><${Name} of=${brokerName} /><//>`}${!dense && html` <small>${cluster}</small>`}</span></th>
        <${Arm} side="r" row=${row} dense=${dense} /></tr>`;
    })}</tbody></table>
    ${rows.filter((row) => row.brokers.length > 1).map((row) => html`<details class="alike" key=${row.brokers[0].brokerName} open><summary>${t('{n} identical broker sets', { n: row.brokers.length })}${row.w.state !== 'open' && ' · ' + reason(row.w)}</summary>
      <ul>${row.brokers.map((b) => html`<li key=${b.brokerName}><${Go} to=${['brokers', b.brokerName]}><${Name} of=${b.brokerName} /><//></li>`)}</ul></details>`)}`;
}

/**
 * Says why an order configuration gives producers no queue, whatever the brokers have. It is empty for other values.
 * @param {string} value
 */
function defectOf(value) {
  const order = parseOrder(value);
  if (!order) return t('The value does not have the form broker:queues;broker:queues. Edit it as text.');
  return chosenBy(order) === 0 ? t('The value lists no queues.') : '';
}

/** The foot of the post: the order configuration, and whether its brokers can do what it says. */
export function Order({ of }) {
  const { set, carried, value } = of.orderConf;
  const edit = set ? html`<${Go} to=${['kv', 'ORDER_TOPIC_CONFIG', of.topic]}>${t('Edit')}<//>` : isAdmin.value && html`<${Go} to=${['kv', 'ORDER_TOPIC_CONFIG']} query=${{ add: 'key', name: of.topic }}>${t('Add')}<//>`;
  const found = (name) => of.brokers.find((b) => b.brokerName === name)?.writableQueues ?? 0;
  const wrong = orderOf(of)?.find((x) => found(x.broker) < x.queues);
  const defect = value && defectOf(value);
  const isBad = wrong || (carried && defect);
  const icon = isBad ? 'warn' : set && !defect && 'check';
  const broker = wrong && html`<b><${Name} of=${wrong.broker} /></b>`;
  const says = () => {
    if (!set) return t('No order configuration');
    if (!carried) return t('Clients do not get the order configuration, because orderMessageEnable is off.');
    if (!wrong) return html`${t('Order configuration')} <span class="mono">${value.length > 80 ? value.slice(0, 80) + '…' : value}</span>${defect && html`<br />${defect}`}`;
    if (found(wrong.broker) === 0) return rich('The order configuration lists {broker}, so producers still select it.', { broker });
    return rich('The order configuration lists {n} queues on {broker}; writable: {n2}.', { broker, n: wrong.queues, n2: found(wrong.broker) });
  };
  return html`<div class=${isBad ? 'foot bad' : 'foot'}>${icon && html`<${Icon} name=${icon} size="14" />`}<span>${says()}</span>${edit}</div>`;
}

/** Whether clients can use the topic, in a sentence or two. */
export function Verdict({ of, rows }) {
  const [level, what, note] = verdict(of, rows);
  return html`<p class=${'says ' + level}><${Icon} name=${{ bad: 'warn', warn: 'warn', ok: 'check' }[level] ?? 'lock'} /><span><b>${what}</b>${note && gap() + note}</span></p>`;
}

/** What consumers still get from a topic whose writes fail. @param {any[]} rows @returns {string} */
function noteOnReading(rows) {
  if (working(rows, 'r').queues === 0) return t('Consumers cannot read it.');
  const brokers = rows.filter(({ r }) => r.state === 'open').flatMap((row) => row.brokers);
  const needsSlave = brokers.some(({ members }) => members.every((m) => m.role === 'slave'));
  if (needsSlave) return t('Without a master, consumers may stall too. Only some of them can read from a slave. On RocketMQ 5, the slave also needs slaveReadEnable=true.');
  return t('It still has readable queues.');
}

function verdict(of, rows) {
  const write = working(rows, 'w').queues;
  const read = working(rows, 'r').queues;
  const chosen = chosenBy(orderOf(of));
  const shut = rows.filter(({ w }) => w.state !== 'open' && w.why !== 'not-ordered');
  const last = lastWriteLoss(of);
  const since = last && short(Date.parse(last), serverNow());
  const note = noteOnReading(rows);
  if (write === 0 && shut.length > 0 && shut.every(({ w }) => w.why === 'read-only')) return ['', t('Its brokers made it read-only.'), note];
  if (write === 0) return ['bad', since ? t('Not writable since {since}.', { since }) : t('Not writable.'), note];
  if (chosen > write) return ['bad', since ? t('Writes to {n} of {all} queues have failed since {since}.', { n: chosen - write, all: chosen, since }) : t('Writes to {n} of {all} queues fail.', { n: chosen - write, all: chosen }), note];
  const joined = of.brokers.filter((b) => b.writableQueues > 0).flatMap((b) => b.notes).find((x) => x.code === 'topic-in-other-cluster');
  if (joined) return ['warn', t('Some writes may fail.'), joined.detail];
  if (read === 0) return [rows.every(({ r }) => r.why === 'write-only') ? '' : 'bad', t('It has a writable master, but no readable queue.')];
  const unread = of.brokers.flatMap((b) => b.notes).find((x) => x.code === 'unreadable-queues');
  if (unread) return ['warn', t('Some queues are not readable.'), unread.detail];
  const failure = failureAmong(present.value, of.brokers.filter((b) => b.writableQueues > 0).map((b) => b.brokerName));
  if (failure) return ['warn', t('Some writes may fail.'), textOf(failure.what)];
  const n = shut.reduce((sum, row) => sum + row.brokers.length, 0);
  if (n > 0) return ['warn', t('It has a writable master and readable queues.'), t(['{n} of {all} broker sets is not writable.', '{n} of {all} broker sets are not writable.'], { n, all: of.brokers.length })];
  return ['ok', t('It has a writable master and readable queues.'), of.brokers.length === 1 && t('The topic is on a single broker set.')];
}
