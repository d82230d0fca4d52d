// Signing in with a link, a token, or a name and a password. Password managers recognise the
// fields.
import { html, useEffect, useState } from '../vendor/preact.js';
import { gap, language, languages, t } from '../lib/i18n.js';
import { me, send, signedOut, whoami } from '../lib/api.js';
import { feed, say } from '../lib/live.js';
import { route, setQuery } from '../lib/router.js';
import { nextLanguage } from '../ui/keys.js';
import { Code, Logo } from '../ui/atoms.js';

/** Leaves the sign-in page, or throws if the request after a sign-in has no session. */
async function confirmSession() {
  const lost = new Error(t('The session was not kept. The browser must accept cookies, and a load balancer needs sticky sessions.'));
  const { body } = await send('GET', 'whoami').catch((error) => {
    throw error.status === 401 ? lost : error;
  });
  me.value = body;
  if (body.method === 'anonymous') throw lost;
  signedOut.value = false;
}

export default function Login() {
  const [way, setWay] = useState('token');
  const [error, setError] = useState(null);
  const [busy, setBusy] = useState(false);
  const who = me.value;
  // Users who may already read can go back.
  const optional = who !== null && who.role !== 'none';
  const enter = async (body, wrong) => {
    setBusy(true);
    setError(null);
    try {
      await send('POST', 'session', { body });
      await confirmSession();
      feed.stop();
      feed.start();
    } catch (err) {
      const text = err.status === 401 ? wrong : err.message;
      const keepsSession = 'link' in body && (await whoami()) === 'yes' && me.value.method !== 'anonymous';
      signedOut.value = !keepsSession;
      if (keepsSession) say(text + gap() + t('You are still signed in as {name}.', { name: me.value.principal }));
      else setError({ text, link: 'link' in body });
    }
    setBusy(false);
  };
  // A link works once, so it does not stay in the address.
  const link = route.value.query.signin;
  useEffect(() => {
    if (link) enter({ link }, t('This link has been used, is older than 5 minutes, or is for another server behind a load balancer.')).then(() => setQuery({ signin: '' }));
  }, [link]);
  const submit = (e) => {
    e.preventDefault();
    const form = new FormData(e.target);
    enter(way === 'token' ? { token: form.get('token').trim() } : { name: form.get('name'), password: form.get('password') }, t('Wrong token or password.'));
  };
  const tab = (id, text) => html`<button type="button" class="chip" aria-pressed=${way === id} onClick=${() => { setWay(id); setError(null); }}>${text}</button>`;
  const wrong = error && !error.link ? { 'aria-invalid': 'true', 'aria-describedby': 'wrong' } : {};
  return html`<main class="login" id="main" tabindex="-1"><form class="card" onSubmit=${submit}>
    <div class="row"><${Logo} size="32" /><h1 class="grow">${t('Sign in')}</h1><button type="button" class="btn quiet" onClick=${nextLanguage}>${languages[language.value === 'en' ? 'zh-CN' : 'en']}</button></div>
    <p class="muted">${optional && who.method === 'anonymous' ? t('Anonymous access is read-only. Sign in to make changes.') : t('Sign in to view or change this name server.')}</p>
    <section><h2>${t('With a link')}</h2><p class="small">${t('Run this where Fingerpost runs, and open the link that it prints:')}</p><${Code} text=${who?.linkCommand ?? 'fingerpost ui'} label=${t('Command')} /><p class="small muted">${t('The link is single-use and expires in 5 minutes.')}</p></section>
    <section><div class="chips" role="group" aria-label=${t('Sign-in method')}>${tab('token', t('With a token'))}${tab('password', t('With a password'))}</div>
    ${way === 'token' ? html`<input hidden name="username" autocomplete="username" value="token" /><label class="field"><span class="sr">${t('Token')}</span><input class="in mono" name="token" type="password" placeholder=${t('Token')} required autocomplete="current-password" ...${wrong} /></label>
        <p class="small muted">${who?.tokenFile ? html`${t('The token is in this file:')}${gap()}<code>${who.tokenFile}</code>` : t('The server wrote a token to a file on its first start. The path is in its log.')}</p>`
      : html`<label class="field"><span>${t('User name')}</span><input class="in" name="name" required autofocus autocomplete="username" ...${wrong} /></label>
        <label class="field"><span>${t('Password')}</span><input class="in" name="password" type="password" required autocomplete="current-password" ...${wrong} /></label>`}</section>
    ${error && html`<p class="field" id="wrong" role="alert"><span class="err">${error.text}</span></p>`}
    <button class="btn primary" disabled=${busy}>${t('Sign in')}</button>
    ${optional && html`<button type="button" class="btn quiet" onClick=${() => { signedOut.value = false; }}>${t('Continue without signing in')}</button>`}
  </form></main>`;
}
