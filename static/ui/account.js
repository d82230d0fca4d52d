// The signed-in user, with links to sign in and out.
import { html } from '../vendor/preact.js';
import { t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { me, send, signedOut } from '../lib/api.js';
import { feed, ownsTopics, readOnly, say } from '../lib/live.js';
import { Dialog } from './dialog.js';
import { Icon, When } from './atoms.js';

export default function Account({ onClose }) {
  const who = me.value ?? {};
  const role = feed.hello.value?.role ?? who.role ?? 'none';
  const may = {
    none: t('You have to sign in to view anything.'),
    viewer: t('You have read-only access.'),
    registrar: t('You can see everything and register brokers over REST.'),
    console: ownsTopics.value ? t('You can view everything, and create, change and delete topics.') : t('You have read-only access.'),
    admin: t('You can view and change everything. Each change is logged with your name.'),
  }[readOnly.value && role !== 'none' ? 'console' : role];
  const leave = async () => {
    try {
      await send('DELETE', 'session');
    } catch (err) {
      say(err.message);
      return;
    }
    feed.stop();
    location.reload();
  };
  const enter = () => {
    onClose();
    signedOut.value = true;
  };
  return html`<${Dialog} title=${t('Account')} onClose=${onClose}>
    <dl class="kv2"><dt>${t('Name')}</dt><dd>${who.principal ?? '–'}</dd><dt>${t('Role')}</dt><dd>${word(role)}</dd>
      <dt>${t('Signed in with')}</dt><dd>${who.method ? word(who.method) : '–'}</dd>
      ${who.sessionEndsAt && html`<dt>${t('Session expires')}</dt><dd><${When} at=${who.sessionEndsAt} /></dd>`}</dl>
    <p class="muted">${may}</p>
    ${who.method === 'anonymous' && role === 'admin' && html`<p class="problem warn"><${Icon} name="warn" /><span>${t('Anyone who can reach this address can change everything.')}</span></p>`}
    <div class="actions"><button type="button" class="btn" autofocus onClick=${onClose}>${t('Close')}</button>
      ${who.method === 'session' ? html`<button type="button" class="btn primary" onClick=${leave}>${t('Sign out')}</button>`
        : html`<button type="button" class="btn primary" onClick=${enter}>${t('Sign in…')}</button>`}</div><//>`;
}
