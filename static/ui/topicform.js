// The dialog that creates, changes or deletes a topic on its brokers. A dry run comes first; then
// each broker and name server has its result, and what failed can be repeated.
import { html, useEffect, useState } from '../vendor/preact.js';
import { comma, gap, rich, t } from '../lib/i18n.js';
import { go } from '../lib/router.js';
import { path as at, send } from '../lib/api.js';
import { curl } from '../lib/commands.js';
import { say, store } from '../lib/live.js';
import { messageTypes } from '../lib/model.js';
import { Dialog, useIsOpen } from './dialog.js';
import { Code, Icon, When } from './atoms.js';
import { Loading, useGet } from './states.js';
import { permText, TopicPlan } from './topicplan.js';

/** What the form begins with. A value in which the brokers differ is empty and stays as it is. */
function settingsOf(topic, clusters) {
  if (!topic) return { writeQueueNums: '8', readQueueNums: '8', perm: '6', messageType: 'NORMAL', clusterNames: clusters[0] ?? '' };
  const common = (field) => (topic.queues.every((q) => q[field] === topic.queues[0][field]) ? String(topic.queues[0][field]) : '');
  return { writeQueueNums: common('writeQueueNums'), readQueueNums: common('readQueueNums'), perm: common('perm') };
}

const numbers = new Set(['writeQueueNums', 'readQueueNums', 'perm']);

// Only what was changed is sent: where writes are stopped, the permission shown here is not the
// broker's own.
const bodyOf = (settings, was) => Object.fromEntries(Object.entries(settings).filter(([k, v]) => v !== '' && v !== was[k]).map(([k, v]) => [k, numbers.has(k) ? Number(v) : k === 'clusterNames' ? [v] : v]));

/** @param {{method?: 'PUT'|'DELETE', topic?: import('../lib/model.js').Topic, onClose: () => void}} props without a topic it makes a new one */
export default function TopicForm({ method = 'PUT', topic, onClose }) {
  const [was] = useState(topic); // it may be gone before the results have been read
  const clusters = [...new Set(store.clusterOf.values())].sort();
  const [name, setName] = useState(was?.name ?? '');
  const [began] = useState(() => settingsOf(was, clusters));
  const [settings, setSettings] = useState(began);
  const [sure, setSure] = useState('');
  const [steps, setSteps] = useState(null);
  const [error, setError] = useState(null);
  const [busy, setBusy] = useState(false);
  const isOpen = useIsOpen();
  const remove = method === 'DELETE';
  // Once a new topic is on some broker, a retry only copies it to the others.
  const [created, setCreated] = useState(false);
  const [force, setForce] = useState(false);
  const [cluster, setCluster] = useState(''); // of a deletion; empty for all
  const [holders] = useState(() => [...new Set((was?.queues ?? []).map((q) => store.clusterOf.get(q.brokerName)))].filter(Boolean).sort());
  const createOnly = !was && !created;
  const address = (dryRun) => {
    const query = new URLSearchParams(Object.entries({ cluster, dryRun, createOnly, force }).filter(([, set]) => set)).toString();
    return at('topics', name, 'brokers') + (query && '?' + query);
  };
  const wanted = created ? { clusterNames: settings.clusterNames } : settings;
  const body = remove ? undefined : bodyOf(wanted, was ? began : {});
  const made = steps && !steps.dryRun && !steps.refused;
  const canForce = steps?.refused && steps.findings.every((f) => f.severity !== 'error');
  const blocked = steps?.refused && !(canForce && force);
  const run = async (dryRun) => {
    const report = (text) => { if (!dryRun && !isOpen()) say(text); };
    setBusy(true);
    setError(null);
    try {
      const result = (await send(method, address(dryRun), { body })).body;
      report(result.done ? t('All steps completed.') : t('The change of {topic} is incomplete. Repeat it to see why.', { topic: name }));
      setSteps(result);
      setForce(false); // a retry can meet other risks
      if (!was && result.steps.some((s) => s.action === 'create' && s.result === 'done')) setCreated(true);
    } catch (err) {
      report(err.message);
      setError(err);
    }
    setBusy(false);
  };
  useEffect(() => { if (remove) run(true); }, [cluster]);
  const close = () => {
    onClose();
    if (remove && made && steps.done && !cluster) go(['topics']);
  };
  const change = (patch) => {
    setSettings({ ...settings, ...patch });
    setSteps(null);
    setForce(false);
    setError(null);
  };
  const queues = (id, label) => html`<label class="field"><span>${label}</span><input class="in" type="number" min="1" max="1024" value=${settings[id]} required=${!was} placeholder=${t('no change')} onInput=${(e) => change({ [id]: e.target.value })} /></label>`;
  const choice = (id, label, options, text = (o) => o) => html`<label class="field"><span>${label}</span><select class="in" value=${settings[id]} onChange=${(e) => change({ [id]: e.target.value })}>
    ${settings[id] === '' && html`<option value="">${t('no change')}</option>`}${options.map((o) => html`<option key=${o} value=${o} selected=${o === settings[id]}>${text(o)}</option>`)}</select></label>`;
  const chooseCluster = (/** @type {string} */ chosen) => {
    change({}); // the plan and the confirmation were for other brokers
    setSure('');
    setCluster(chosen);
  };
  const scope = cluster ? t('The topic is deleted on the brokers of cluster {cluster}, and stays in the others. Its messages there can then no longer be read.', { cluster })
    : t('The topic is deleted on all its brokers and on all name servers. Its messages can then no longer be read.');
  const clusterChoice = holders.length > 1 && html`<label class="field"><span>${t('Cluster')}</span>
    <select class="in" value=${cluster} disabled=${busy} onChange=${(e) => chooseCluster(e.target.value)}>
      <option value="">${t('All clusters')}</option>${holders.map((c) => html`<option key=${c} value=${c}>${c}</option>`)}</select></label>`;
  const title = remove ? t('Delete the topic {topic}?', { topic: name }) : was ? t('Change {key}', { key: name }) : t('New topic');
  const action = made ? (steps.done ? t('Close') : t('Try again')) : remove ? t('Delete') : !steps ? t('Check') : was ? t('Change') : t('Create');
  const next = () => (made && steps.done ? close() : run(!steps));
  return html`<${Dialog} title=${title} wide onClose=${close} onSubmit=${next}>
    ${remove ? html`<div class="stack tight">${!made && clusterChoice}<p>${scope}</p>${!made && html`<${InUse} topic=${name} />`}</div>`
      : !made && html`<fieldset disabled=${busy || created}><div class="facts">
        ${!was && html`<label class="field"><span>${t('Name')}</span><input class="in mono" value=${name} required maxlength="127" autofocus autocomplete="off" spellcheck=${false} onInput=${(e) => { setName(e.target.value); change({}); }} /></label>`}
        ${!was && clusters.length > 1 && choice('clusterNames', t('Cluster'), clusters)}
        ${queues('writeQueueNums', t('Write queues on each broker'))}${queues('readQueueNums', t('Read queues on each broker'))}
        ${choice('perm', t('Permission'), ['6', '4', '2', '0'], (p) => permText(Number(p)))}${!was && choice('messageType', t('Message type'), messageTypes)}</div></fieldset>
        ${was && html`<p class="small muted">${t('To reduce queues, lower the write queues first, then the read queues once the backlog is consumed.')}</p>`}`}
    <div role="status">${steps ? html`<${TopicPlan} plan=${steps} />` : remove && !error && html`<${Loading} lines=${3} />`}</div>
    ${canForce && html`<label class="check"><input type="checkbox" checked=${force} onChange=${(e) => setForce(e.target.checked)} />
      <span>${t('Accept these risks and apply the change')}</span></label>`}
    ${remove && steps?.dryRun && html`<label class="field"><span>${rich('Type {name} to confirm', { name: html`<b class="mono">${name}</b>` })}</span>
      <input class="in mono" value=${sure} onInput=${(e) => setSure(e.target.value)} autocomplete="off" spellcheck=${false} /></label>`}
    ${!made && name && html`<details><summary class="small muted">${t('Equivalent command')}</summary><${Code} text=${curl(method, address(false), body)} label=${t('Equivalent command')} /></details>`}
    ${error && html`<p role="alert" class="problem bad"><${Icon} name="warn" /><span>${error.errors[0]?.detail ?? error.message}</span></p>`}
    <div class="actions">${!(made && steps.done) && html`<button type="button" class="btn" onClick=${close}>${made || busy ? t('Close') : t('Cancel')}</button>`}
      <button class=${'btn primary' + (force || remove && !made ? ' danger' : '')} disabled=${busy || blocked || !made && (remove ? !steps || sure.trim() !== name.trim() : Object.keys(body).length === 0)}>${busy ? t('Working…') : action}</button></div><//>`;
}

/** Who would notice that a topic is gone. */
function InUse({ topic }) {
  const x = useGet('traffic/topics?' + new URLSearchParams({ match: topic })).data?.items.find((i) => i.topic === topic);
  if (!x || x.groups.length === 0 && !x.lastMessageAt) return null;
  return html`<p class="problem warn"><${Icon} name="warn" /><span>${x.groups.length > 0 && t('Consumed by {groups}.', { groups: x.groups.slice(0, 5).join(comma()) + (x.groups.length > 5 ? '…' : '') })}
    ${x.lastMessageAt && html`${gap()}${rich('Last message stored at {time}.', { time: html`<${When} at=${x.lastMessageAt} />` })}`}</span></p>`;
}
