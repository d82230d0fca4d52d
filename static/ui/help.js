// The help dialog: keyboard shortcuts and a glossary.
import { html } from '../vendor/preact.js';
import { t } from '../lib/i18n.js';
import { setShortcuts, shortcuts } from '../lib/prefs.js';
import { places } from '../lib/live.js';
import { duration } from '../lib/format.js';
import { serverNow } from '../lib/clock.js';
import { Dialog } from './dialog.js';
import { useGet } from './states.js';

const keys = [
  { key: '/', text: 'search' }, { key: 'j / k', text: 'next, previous row' }, { key: 'Enter', text: 'open the row' }, { key: 'y', text: 'copy the row’s name' }, { key: 'p', text: 'pause, resume' },
  { key: '← →', text: 'next broker on the map, next change in the last hour' },
  { key: 't', text: 'theme' }, { key: 'l', text: 'language' }, { key: '?', text: 'this help' }, { key: 'Esc', text: 'close' },
];

export default function Help({ onClose }) {
  const terms = [
    [t('Route'), t('The brokers, addresses and queues of a topic. Clients refresh it every 30 s.')],
    [t('Time left'), t('Time until a broker expires without a heartbeat. Unless the broker sets its own timeout, brokerChannelExpiredTime applies: 120 s by default.')],
    [t('Late'), t('No heartbeat for more than half of the timeout.')],
    [t('Writes stopped'), t('The write permission of a broker was revoked on this server (wipeWritePerm), usually before maintenance.')],
    [t('Acting master'), t('A slave that routes list as the master while the master is offline, so that consumption continues.')],
    [t('Revision'), t('The number of changes since this server started. Revisions of two servers cannot be compared.')],
  ];
  return html`<${Dialog} title=${t('Help')} wide onClose=${onClose}>
    <div class="cols"><section class="stack"><h3>${t('Keyboard shortcuts')}</h3>
      <dl class="kv2">${keys.map((k) => html`<dt key=${k.key}><kbd>${k.key}</kbd></dt><dd>${t(k.text)}</dd>`)}
        ${places.value.map((p) => html`<dt key=${p.id}><kbd>g</kbd> <kbd>${p.key}</kbd></dt><dd>${t(p.text)}</dd>`)}</dl>
      <label class="check"><input type="checkbox" checked=${shortcuts.value} onChange=${(e) => setShortcuts(e.target.checked)} /><span>${t('Use single-key shortcuts')}</span></label></section>
    <section class="stack"><h3>${t('Glossary')}</h3>
      <dl class="stack">${terms.map(([term, meaning]) => html`<div key=${term}><dt><b>${term}</b></dt><dd class="muted">${meaning}</dd></div>`)}</dl></section></div>
    <${Server} />
    <div class="actions"><button class="btn" type="button" onClick=${onClose}>${t('Close')}</button></div><//>`;
}

/** Which program answers here, and since when. */
function Server() {
  const v = useGet('version').data;
  return v && html`<dl class="facts" aria-label=${t('This server')}><div><dt>${t('Version')}</dt><dd>${v.name} ${v.version} ${v.commit && v.commit !== 'unknown' && html`<span class="mono faint">${v.commit.slice(0, 8)}</span>`}</dd></div>
    <div><dt>${t('Compatible with')}</dt><dd>Apache RocketMQ ${v.compatibility}</dd></div><div><dt>${t('Uptime')}</dt><dd>${duration(serverNow() - Date.parse(v.startedAt))}</dd></div></dl>`;
}
