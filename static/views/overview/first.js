// The first steps, shown until the first broker has registered.

import { me } from '../../lib/api.js';
import { t } from '../../lib/i18n.js';
import { Copy } from '../../ui/atoms.js';
import { useGet } from '../../ui/states.js';
import { html, useState } from '../../vendor/preact.js';

const DOCKER_COMMAND = 'docker run --network host apache/rocketmq:5.5.0 sh mqbroker -n ';

/**
 * A command in which the address of this server is bold.
 * @param {{before: string, address?: string, after?: string}} props
 */
function Command({ before, address = '', after = '' }) {
  const text = before + address + after;
  return html`<div class="code">
    <pre tabindex="0" role="region" aria-label=${text}>${before}<b>${address}</b>${after}</pre>
    <${Copy} text=${text} label=${t('Copy {text}', { text })} />
  </div>`;
}

/** @param {{n: string, title: string, children: unknown}} props */
function Step({ n, title, children }) {
  return html`<li><span class="step" aria-hidden="true">${n}</span><div><h2>${title}</h2>${children}</div></li>`;
}

function SignInStep() {
  return html`<${Step} n="3" title=${t('Sign in to make changes')}>
    <p>${t('Run this where Fingerpost runs, and open the link that it prints:')}</p>
    <${Command} before=${me.value?.linkCommand ?? 'fingerpost ui'} />
  <//>`;
}

function EmptySignpost() {
  return html`<svg class="bare" viewBox="0 0 300 330" role="img" aria-label=${t('An empty route diagram')}>
    <path class="ground" d="M40 316h220" />
    <path class="pole" d="M143 26l7-12 7 12v290h-14z" />
    <path class="want" d="M157 52h112l16 20-16 20H157z" />
    <path class="want" d="M143 118H31l-16 20 16 20h112z" />
    <path class="want faint" d="M157 184h72l12 15-12 15h-72z" />
    <text x="213" y="77" text-anchor="middle">${t('your first broker')}</text>
    <text x="87" y="143" text-anchor="middle">${t('its topics')}</text>
  </svg>`;
}

export default function FirstSteps() {
  const [chosen, choose] = useState('');
  const { data } = useGet('version');
  if (!data) return null;
  const { local, remote } = data.addresses;
  const hosts = [
    { id: 'here', name: t('On this machine'), address: local },
    { id: 'docker', name: 'Docker', address: local, command: DOCKER_COMMAND },
  ];
  if (remote) hosts.unshift({ id: 'other', name: t('On another machine'), address: remote });
  const host = hosts.find(({ id }) => id === chosen) ?? hosts[0];
  const chips = hosts.map(
    ({ id, name }) => html`<button type="button" key=${id} class="chip" aria-pressed=${id === host.id}
      onClick=${() => choose(id)}>${name}</button>`,
  );
  const localOnly = t('Other machines cannot connect, because the server listens on this one only: see bindAddress.');
  return html`<div class="firstgrid">
    <ol class="steps card">
      <${Step} n="1" title=${t('Start a broker')}>
        <div class="chips" role="group" aria-label=${t('Broker location')}>${chips}</div>
        ${!host.command && html`<p>${t('In the RocketMQ directory:')}</p>`}
        <${Command} before=${host.command ?? 'sh bin/mqbroker -n '} address=${host.address} />
        ${!remote && html`<p class="small">${localOnly}</p>`}
      <//>
      <${Step} n="2" title=${t('Create a topic')}>
        <${Command} before="sh bin/mqadmin updateTopic -n " address=${host.address}
          after=" -c DefaultCluster -t OrderCreated" />
      <//>
      ${me.value?.role !== 'admin' && html`<${SignInStep} />`}
    </ol>
    <${EmptySignpost} />
  </div>`;
}
