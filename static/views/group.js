// One consumer group: whether it keeps up, where messages wait, who is connected, and the
// commands for what is not done here.
import { html } from '../vendor/preact.js';
import { gap, number, t } from '../lib/i18n.js';
import { href, route, setQuery } from '../lib/router.js';
import { path as at } from '../lib/api.js';
import { about, visible } from '../lib/format.js';
import { attentionReason, lastDeadLetter, reportedState } from '../lib/attention.js';
import { caveat, isIncomplete, lagText, localTime, rateText, sumText } from '../lib/figures.js';
import { Badge, Copy, Go, Head, Icon, Name } from '../ui/atoms.js';
import { DataTable } from '../ui/table.js';
import { Blank, Got, Loading } from '../ui/states.js';
import { BrokerIssues, useFigures } from '../ui/figures.js';
import { GroupCause } from '../ui/groupcause.js';
import { GroupCommands } from '../ui/groupcommands.js';
import { LagCurve } from '../ui/lagcurve.js';

/** The level of the sentence, the sentence, and what it means. */
function verdict(g) {
  const waits = g.lag > 0 && !isIncomplete(g) && t(['Lag: {n} message.', 'Lag: {n} messages.'], { n: g.lag });
  const oldest = g.delayMillis > 0 && t('The oldest is {time} old.', { time: about(g.delayMillis) });
  const flow = g.outPerSecond !== undefined && t('Produce TPS: {in}. Consume TPS: {out}.', { in: rateText(g.inPerSecond, g), out: rateText(g.outPerSecond, g) });
  const reason = attentionReason(g) && t('{reason}.', { reason: attentionReason(g) });
  const loss = {
    'subscriptions-differ': ['bad', t('The clients have different subscriptions.'), t('Messages are skipped without being consumed. Give all clients the same topics and tags, or use separate groups.')],
    'offset-ahead': ['bad', t('A consumer offset is ahead of the broker offset.'), t('New messages may be skipped. This happens when a topic is recreated or a broker loses messages.')],
    'dead-letters': ['warn', reason, t('Dead letters are not delivered again.'), t('Check the logs of the consumers.'), t('This warning ends ten minutes after the last dead letter.')],
  }[g.attention];
  return loss ?? {
    fine: ['ok', t('The offsets keep up.'), t('Offsets do not show skipped messages. Subscriptions are compared only between Java push or pop consumers that the console can query.')],
    failing: ['bad', t('Consumption is failing.'), reason, t('Check the logs of the consumers.')],
    'falling-behind': ['warn', t('The group is falling behind.'), waits, oldest, flow],
    'catching-up': ['', g.caughtUpInMillis === undefined ? t('The group is catching up.') : t('The group is catching up, with about {time} to go.', { time: about(g.caughtUpInMillis) }), waits, oldest],
    stuck: ['bad', t('Consumption is stuck.'), reason || (g.state === 'stuck' && t('Consumers are online, but their offsets are not advancing.')), waits, oldest],
    offline: [g.attention || g.lag > 0 ? 'bad' : '', t('No consumer is connected.'), waits, oldest],
    broadcasting: ['', t('The group consumes in broadcasting mode.'), t('Each consumer receives every message and stores its offsets locally, so brokers report no lag.')],
    popping: ['', t('The group consumes in pop mode.'), t('The lag counts undelivered messages only. Brokers do not report how many are in flight.')],
    unknown: isIncomplete(g) ? ['warn', t('The state is unknown: data is stale or missing.')] : ['', t('The state is not known yet.'), waits],
  }[reportedState(g)];
}

const icons = { ok: 'check', warn: 'warn', bad: 'warn', '': 'info' };

export default function GroupPage({ path }) {
  const name = path[1];
  const got = useFigures(at('groups', name));
  const head = html`<${Head} crumb=${html`<a href=${href(['groups'])}>${t('Consumer groups')}</a>`} title=${visible(name)}><${Copy} text=${name} label=${t('Copy the name')} /><//>`;
  if (!got.data && !got.error) return html`${head}<p class="muted">${t('Querying the brokers. The first query takes a few seconds.')}</p><${Loading} />`;
  if (got.error?.code === 'group-not-found') {
    return html`${head}<div class="card"><${Blank} icon="groups" title=${t('Group not found on any broker')} text=${t('A consumer group appears here once it has consumed its first messages.')}>
      ${got.error.suggestions.length > 0 && html`<p>${t('Did you mean')} ${got.error.suggestions.map((s) => html`<${Go} key=${s} to=${['groups', s]}>${s}<//> `)}</p>`}<//></div>`;
  }
  return html`${head}<${Got} from=${got}>${(g) => {
    const [level, says, ...notes] = verdict(g);
    if (g.state === 'unknown' && reportedState(g) !== g.state) notes.push(t('No reading has shown a recovery yet.'));
    if (g.offsetsResetAt) notes.push(t('Consumer offsets moved back at {time}.', { time: localTime(g.offsetsResetAt) }));
    return html`<p class=${'says ' + level}><${Icon} name=${icons[level]} /><span><b>${says}</b>${notes.filter(Boolean).map((n) => gap() + n)}</span></p>
      <${GroupCause} cause=${g.cause} level=${level} />
      <${BrokerIssues} issues=${g.brokerIssues} />
      ${!g.brokerIssues && caveat(g) && html`<p class="problem info"><${Icon} name="info" /><span>${t('Incomplete data:')}${gap()}${caveat(g)}</span></p>`}
      <${Totals} g=${g} />
      <div class="duo"><div class="stack">${g.state !== 'broadcasting' && html`<${LagCurve} samples=${g.lagHistory} />`}<${Topics} g=${g} /></div>
        <div class="stack"><${Online} consumers=${g.consumers} known=${g.clients !== undefined || !isIncomplete(g)} /><${GroupCommands} group=${g} /></div></div>
      <${Queues} g=${g} />`;
  }}<//>`;
}

function Totals({ g }) {
  const totals = [
    [t('Lag'), lagText(g)],
    [t('Produce TPS'), rateText(g.inPerSecond, g)],
    [t('Consume TPS'), rateText(g.outPerSecond, g)],
    [t('Retries due'), sumText(g.retrying, g), t('Without those that still wait for their delay')],
    [t('DLQ'), sumText(g.deadLetters, g), lastDeadLetter(g)],
  ];
  return html`<dl class="totals card">${totals.map(([label, value, note]) => html`<div key=${label}><dt>${label}</dt><dd>${value}</dd>${note && html`<dd class="note">${note}</dd>`}</div>`)}</dl>`;
}

const stuckBadge = () => html`<${Badge} level="bad" icon="pause">${t('stuck')}<//>`;

const topicName = (x) => html`<${Go} to=${['topics', x.topic]}><${Name} of=${x.topic} /><//>`;
// A group in pop mode has one retry topic for each of its topics.
const retryName = (x) => html`<span class="two">${t('Retries due')}<small><${Name} of=${x.topic} /></small></span>`;

function Topics({ g }) {
  return html`<section class="card scroll" tabindex="0" role="region" aria-label=${t('Topics')}><table class="t"><thead><tr><th scope="col">${t('Topic')}</th><th scope="col" class="num">${t('Lag')}</th><th scope="col" class="num">${t('Delay')}</th><th scope="col" class="num spare">${t('Produce TPS')}</th><th scope="col" class="num spare">${t('Consume TPS')}</th></tr></thead>
    <tbody>${g.topics.map((x) => html`<tr key=${x.topic}><td>${x.type === 'retry' ? retryName(x) : topicName(x)}</td><td class="num">${lagText(g, x.lag)}</td><td class="num">${x.delayMillis > 0 ? about(x.delayMillis) : '–'}</td>
      <td class="num spare">${rateText(x.inPerSecond, g)}</td><td class="num spare">${rateText(x.outPerSecond, g)}</td></tr>`)}</tbody></table></section>`;
}

function Queues({ g }) {
  const { sort = '-lag' } = route.value.query;
  const rows = g.topics.flatMap((x) => x.queues.map((q) => ({ ...q, topic: x.topic, type: x.type })));
  const lag = (q) => lagText({ ...q, state: g.state });
  const isAhead = (q) => g.attention === 'offset-ahead' && q.position > q.end;
  const hasLongName = (q) => Math.max(q.topic.length, q.brokerName.length) > 36; // takes two lines
  const status = (q) => (isAhead(q) ? html`<${Badge} level="bad">${t('offset ahead')}<//>` : q.stale ? html`<${Badge} level="warn">${t('stale')}<//>` : q.stuck && html`${stuckBadge()} <${Name} of=${q.clientId ?? ''} />`);
  const columns = [
    { id: 'topic', label: t('Topic'), value: (q) => q.topic, cell: (q) => html`<span class="two"><span class="lines" title=${q.topic}><${Name} of=${q.topic} /></span><small>${status(q)}</small></span>` },
    { id: 'broker', label: t('Broker'), value: (q) => q.brokerName, cell: (q) => html`<${Go} class="lines" title=${q.brokerName} to=${['brokers', q.brokerName]}><${Name} of=${q.brokerName} /><//>` },
    { id: 'queue', label: t('Queue'), width: '4.5rem', num: true, value: (q) => q.queueId, cell: (q) => q.queueId },
    { id: 'lag', label: t('Lag'), width: '6.5rem', num: true, value: (q) => q.lag, cell: lag },
    { id: 'position', label: t('Consumer offset'), width: '8.5rem', room: 2, num: true, value: (q) => q.position ?? -1, cell: (q) => (q.position === undefined ? t('no offset') : number(q.position)) },
    { id: 'end', label: t('Broker offset'), width: '7.5rem', room: 2, num: true, value: (q) => q.end, cell: (q) => number(q.end) },
  ];
  const card = (q) => html`<div class="membercard"><span class="cut">${columns[0].cell(q)}</span><span>${t('Lag')} ${lag(q)}</span><span class="small">${columns[1].cell(q)}</span><span class="small faint">${t('Queue')} ${q.queueId}</span></div>`;
  return html`<section class="stack tight"><h2>${t('Queues')}</h2><div class="tallbox short"><${DataTable} label=${t('Queues')} columns=${columns} card=${card} tall=${rows.some((q) => q.stale || q.stuck || isAhead(q) || hasLongName(q))} rows=${rows} rowKey=${(q) => [q.topic, q.brokerName, q.queueId].join('\n')}
    sort=${sort} onSort=${(s) => setQuery({ sort: s === '-lag' ? '' : s })} /></div></section>`;
}

function Online({ consumers, known }) {
  const empty = known ? t('No consumer is connected to the brokers. Those that use gRPC connect to a proxy and are not listed.') : t('Unknown while brokers cannot be read.');
  return html`<section class="card"><header><h2>${t('Clients')}</h2><span class="faint small">${known ? number(consumers.length) : '–'}</span></header>
    ${consumers.length === 0 ? html`<p class="body muted">${empty}</p>`
      : html`<ul class="body stack tight">${consumers.map((c) => html`<li key=${c.clientId + c.address}><span class="mono"><${Name} of=${c.clientId} /></span> ${c.stuck && stuckBadge()}<br /><span class="small faint">${[c.address, c.language, c.version].filter(Boolean).join(' · ')}</span>
        ${c.subscription && html`<p class="small">${t('Subscription:')}${gap()}<span class="mono"><${Name} of=${c.subscription} /></span></p>`}</li>`)}</ul>`}</section>`;
}
