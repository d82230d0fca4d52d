// The card on a broker's page: what its master says about disk, traffic and slaves.
import { html } from '../vendor/preact.js';
import { gap, t } from '../lib/i18n.js';
import { serverNow } from '../lib/clock.js';
import { about, percent, rate } from '../lib/format.js';
import { isCurrent, isOutdated, lacksStatistics, localTime } from '../lib/figures.js';
import { Icon, When } from './atoms.js';
import { BrokerIssues, useFigures } from './figures.js';
import { Refusals } from './refusals.js';
import { Got } from './states.js';
import { replication, StoreProblems, writeLatency } from './writes.js';

const states = {
  waiting: ['info', () => t('Querying the broker.')],
  busy: ['warn', () => t('The broker is slow or busy and is polled less often.')],
  statistics: ['warn', () => t('Its statistics cannot be read, so its disks are not being watched.')],
  denied: ['warn', () => t('The broker requires a valid access key.')],
  unreachable: ['warn', () => t('The broker is not reachable from here. Clients may still reach it.')],
};

const Line = ({ level, children }) => html`<p class=${'problem ' + level}><${Icon} name=${level === 'info' ? 'info' : 'warn'} /><span>${children}</span></p>`;

const disk = ({ diskUsed, diskFree }) => diskUsed !== undefined && percent(diskUsed) + (diskFree ? ' · ' + t('{size} free', { size: diskFree }) : '');

/** @param {{readAt: string}} slave */
const asOf = (slave) => (isOutdated(slave) ? ` · ${t('as of {time}', { time: localTime(slave.readAt) })}` : '');

export default function Health({ broker }) {
  const got = useFigures('traffic/brokers');
  return html`<${Got} from=${got} lines=${2}>${(r) => {
    const b = r.items.find((x) => x.brokerName === broker);
    if (!b) return null;
    const fact = (label, value) => value && html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
    const state = !b.issue && states[b.state === 'busy' && lacksStatistics(b) ? 'statistics' : b.state];
    const current = isCurrent(b);
    return html`<section class="stack tight" aria-label=${t('Disk and traffic')}>
      <${Refusals} brokers=${[b]} />
      <${StoreProblems} master=${b} />
      ${b.issue && html`<${BrokerIssues} issues=${[b.issue]} />`}
      ${!current && b.readAt && html`<${Line} level="warn">${t('Disk usage and TPS of the master were last read at {time}.', { time: localTime(b.readAt) })}<//>`}
      ${state && html`<${Line} level=${state[0]}>${state[1]()}${b.error && html`${gap()}<span class="mono small">${b.error}</span>`}<//>`}
      ${b.slaves.map((s) => html`<${Slave} key=${s.brokerAddr} s=${s} />`)}
      ${[b, ...b.slaves].some((member) => member.readAt) && html`<dl class="facts card body">${fact(t('Disk used'), disk(b))}${fact(t('Version'), b.version)}
        ${fact(t('Store writes/s'), current ? rate(b.inPerSecond) : '–')}${fact(t('Consume TPS'), current ? rate(b.outPerSecond) : '–')}
        ${fact(t('Write latency'), writeLatency(b))}
        ${fact(t('Wait in the send queue'), current && b.sendWaitMillis > 0 && t('{n} ms', { n: b.sendWaitMillis }))}
        ${fact(t('Oldest message'), b.oldestMessageAt && t('{time} old', { time: about(serverNow() - Date.parse(b.oldestMessageAt)) }))}
        ${fact(t('Started'), b.startedAt && html`<${When} at=${b.startedAt} />`)}
        ${b.slaves.map((s) => fact(t('Slave {id}: replication', { id: s.brokerId }), replication(b, s)))}
        ${b.slaves.map((s) => [fact(t('Slave {id}: disk used', { id: s.brokerId }), disk(s) && disk(s) + asOf(s)), fact(t('Slave {id}: version', { id: s.brokerId }), s.version)])}</dl>`}</section>`;
  }}<//>`;
}

function Slave({ s }) {
  const id = s.brokerId;
  if (s.error) return html`<${Line} level="warn">${t('Slave {id} cannot be read.', { id })}${gap()}<span class="mono small">${s.error}</span><//>`;
  return s.noPositions && html`<${Line} level="warn">${t('Slave {id} has no consumer offsets. After a failover to it, consumers would restart from the earliest or latest offset. This is a bug in RocketMQ 5.5.0 slaves.', { id })}<//>`;
}
