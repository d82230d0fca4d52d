// The first steps, shown until a topic exists.

import { me } from '../../lib/api.js';
import { curl, userShell } from '../../lib/commands.js';
import { t } from '../../lib/i18n.js';
import { powerShell } from '../../lib/shell.js';
import { Icon } from '../../ui/atoms.js';
import {
  Command,
  CreateTopic,
  DEMO_TOPIC,
  EXAMPLE_QUEUES,
  FIRST_TOPIC,
  masterForFirstTopic,
  SET_ROCKETMQ_HOME,
} from '../../ui/guide.js';
import { useGet } from '../../ui/states.js';
import { html, useState } from '../../vendor/preact.js';

// Without it, RocketMQ's start script asks for a heap of 8 GB.
const HEAP = 'JAVA_OPT_EXT="-Xms512m -Xmx512m -Xmn256m"';
const DOCKER_COMMAND = `docker run --network host -e ${HEAP} apache/rocketmq:5.5.0 sh mqbroker -n `;

// The batch files ask for only 2 GB.
const WINDOWS_SCRIPTS = {
  mqbroker: `${SET_ROCKETMQ_HOME}bin\\mqbroker.cmd`,
  mqadmin: `${SET_ROCKETMQ_HOME}bin\\mqadmin.cmd`,
};
const POSIX_SCRIPTS = { mqbroker: `${HEAP} sh bin/mqbroker`, mqadmin: 'sh bin/mqadmin' };
const scripts = () => (userShell() === powerShell ? WINDOWS_SCRIPTS : POSIX_SCRIPTS);

const DEMO_MEMBER = 'brokers/demo/members/0';
const DEMO_REGISTRATION = {
  clusterName: 'Demo',
  brokerAddr: '127.0.0.1:20911',
  heartbeatTimeoutMillis: 600_000, // these steps vanish once it has registered, so none can show a heartbeat
  topicConfigTable: { [DEMO_TOPIC]: EXAMPLE_QUEUES },
};

/** @param {{n: unknown, title: string, children?: unknown}} props */
function Step({ n, title, children }) {
  return html`<li><span class="step" aria-hidden="true">${n}</span><div><h2>${title}</h2>${children}</div></li>`;
}

function RestRegistration() {
  // The command for the sign-in link already says where the program and the token are. curlrc takes no server.
  const linkCommand = me.value?.linkCommand ?? 'fingerpost ui';
  const saveToken = linkCommand.replace(/ ui(?: -s \S+)?(?= --token-file |$)/, () => ` curlrc ${userShell().curlrc}`);
  return html`<p>${t('Where Fingerpost runs, save the admin token for curl:')}</p>
    <${Command} before=${saveToken} />
    <p>${t('Then publish an address and a topic. This does not start a broker that stores messages.')}</p>
    <p>${t('After ten minutes without a heartbeat, it is reported as offline. Then you can forget it.')}</p>
    <${Command} before=${curl('PUT', DEMO_MEMBER, DEMO_REGISTRATION)} />`;
}

/** @param {{address?: string}} props */
function TopicStep({ address }) {
  return html`<${Step} n="2" title=${t('Create a topic')}>
    <${Command} before=${`${scripts().mqadmin} updateTopic -n `} address=${address} after=${` -c DefaultCluster -t ${FIRST_TOPIC}`} />
  <//>`;
}

/** @param {{n?: number}} props */
function SignInStep({ n = 3 }) {
  return html`<${Step} n=${n} title=${t('Sign in to make changes')}>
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

/** @param {{hasBrokers?: boolean}} props */
export default function FirstSteps({ hasBrokers }) {
  return hasBrokers ? html`<${RemainingSteps} />` : html`<${AllSteps} />`;
}

/** The steps between the first broker and the first topic. */
function RemainingSteps() {
  const master = masterForFirstTopic();
  if (!master) return null;
  return html`<ol class="steps card">
    <${Step} n=${html`<${Icon} name="check" />`} title=${t('A broker has registered')} />
    <${Step} n="2" title=${t('Create a topic')}><${CreateTopic} master=${master} /><//>
    ${me.value?.role !== 'admin' && html`<${SignInStep} />`}
  </ol>`;
}

/** The steps for a node without brokers. */
function AllSteps() {
  const [chosen, choose] = useState('');
  const { data } = useGet('version');
  if (!data) return null;
  const { local, remote } = data.addresses;
  const hosts = [
    { id: 'here', name: t('On this machine'), address: local },
    { id: 'docker', name: 'Docker', address: local, command: DOCKER_COMMAND },
    { id: 'rest', name: t('Over REST, without Java') },
  ];
  if (remote) hosts.unshift({ id: 'other', name: t('On another machine'), address: remote });
  const host = hosts.find(({ id }) => id === chosen) ?? hosts[0];
  const chips = hosts.map(
    ({ id, name }) => html`<button type="button" key=${id} class="chip" aria-pressed=${id === host.id}
      onClick=${() => choose(id)}>${name}</button>`,
  );
  const chooser = html`<div class="chips" role="group" aria-label=${t('Broker location')}>${chips}</div>`;
  const localOnly = t(
    'Other machines cannot connect: this machine has no network address, or bindAddress is a loopback address.',
  );
  const overRest = host.id === 'rest';
  const rocketMqBroker = html`${!host.command && html`<p>${t('In the RocketMQ directory:')}</p>`}
    <${Command} before=${host.command ?? `${scripts().mqbroker} -n `} address=${host.address} />
    ${!remote && html`<p class="small">${localOnly}</p>`}`;
  return html`<div class="firstgrid">
    <ol class="steps card">
      <${Step} n="1" title=${overRest ? t('Register a broker') : t('Start a broker')}>
        ${chooser}${overRest ? html`<${RestRegistration} />` : rocketMqBroker}
      <//>
      ${!overRest && html`<${TopicStep} address=${host.address} />`}
      ${me.value?.role !== 'admin' && html`<${SignInStep} n=${overRest ? 2 : 3} />`}
    </ol>
    <${EmptySignpost} />
  </div>
  <p class="muted">${t('To see a made-up cluster first, run fingerpost demo.')}</p>`;
}
