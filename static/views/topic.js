// One topic, with tabs for its route, the route that one client gets, its history, and its JSON.

import { deleteTopic } from '../lib/actions.js';
import { addressable, path as apiPath } from '../lib/api.js';
import { curl } from '../lib/commands.js';
import { visible } from '../lib/format.js';
import { t } from '../lib/i18n.js';
import { isAdmin, ownsTopics, store } from '../lib/live.js';
import { flagsOf } from '../lib/model.js';
import { present } from '../lib/overview.js';
import { href, route } from '../lib/router.js';
import { word } from '../lib/words.js';
import { Badge, Code, Copy, Head, Icon, Tabs } from '../ui/atoms.js';
import { Events } from '../ui/events.js';
import { Lazy } from '../ui/lazy.js';
import { Got, Loading, useGet } from '../ui/states.js';
import { html, useState } from '../vendor/preact.js';
import { ClientTab } from './topic/client.js';
import { ConfirmAction } from './topic/confirm.js';
import { MissingTopic } from './topic/missing.js';
import { RouteTab } from './topic/route.js';

/** @typedef {import('../lib/model.js').Topic} Topic */
/** @typedef {import('./topic/confirm.js').Action} Action */

const loadForm = () => import('../ui/topicform.js');

/** @param {{path: string[]}} props */
export default function TopicPage({ path: [, name] }) {
  store.topicsMoved.value; // subscribes to changes of topics
  const topic = store.topics.get(name);
  const [action, setAction] = useState(/** @type {Action|null} */ (null));
  const [formMethod, setFormMethod] = useState('');
  const hasPath = addressable(name);
  const isMissing = !topic && store.ready.value;
  const lastEvent = useGet(isMissing ? `events?${new URLSearchParams({ topic: name, limit: '1' })}` : null);
  const explained = useGet(hasPath ? apiPath('topics', name, 'route', 'explain') : null, [topic, present.value]);
  if (!store.ready.value) return html`<${Loading} />`;

  // The keys keep the dialogs open after the topic is gone.
  const form =
    formMethod &&
    html`<${Lazy} key="change" load=${loadForm} method=${formMethod} topic=${topic}
      onClose=${() => setFormMethod('')} />`;
  const confirmation =
    action && html`<${ConfirmAction} key="confirm" action=${action} onClose=${() => setAction(null)} />`;
  const crumb = html`<a href=${href(['topics'])}>${t('Topics')}</a>`;
  if (!topic && !explained.data?.brokers.length) {
    const body =
      isPending(lastEvent) || (hasPath && isPending(explained))
        ? html`<${Loading} />`
        : html`<${MissingTopic} name=${name} lastEvent=${lastEvent.data?.items[0]} notes=${explained.data?.notes}
            error=${explained.error} />`;
    return html`<${Head} crumb=${crumb} title=${visible(name)} />${body}${form}${confirmation}`;
  }

  const tabs = {
    ...(hasPath && { signpost: t('Route') }),
    ...(topic && { clients: t('Client view') }),
    history: t('History'),
    ...(topic && { raw: 'JSON' }),
  };
  const { query } = route.value;
  const tab = query.tab in tabs ? query.tab : Object.keys(tabs)[0];
  /** @param {import('../lib/types.js').Explanation} explanation */
  const routeTab = (explanation) => html`<${RouteTab} explanation=${explanation} onAction=${setAction} />`;
  return html`<${Head} crumb=${crumb} title=${visible(name)}>
      <${Badges} name=${name} topic=${topic} />
      <${Copy} text=${name} label=${t('Copy the name')} />
      ${tab === 'signpost' && html`<${PictureButton} />`}
      ${topic && hasPath && html`<${EditButtons} name=${name} onForm=${setFormMethod} onAction=${setAction} />`}
    <//>
    <${Tabs} label=${t('Views of this topic')} now=${tab} to=${['topics', name]} tabs=${tabs} />
    ${tab === 'signpost' && html`<${Got} from=${explained}>${routeTab}<//>`}
    ${tab === 'clients' && html`<${ClientTab} topic=${topic} />`}
    ${tab === 'history' && html`<${Events} fixed=${{ topic: name }} />`}
    ${tab === 'raw' && html`<${JsonTab} topic=${topic} />`}
    ${form}
    ${confirmation}`;
}

/** @param {{data: unknown, error: unknown}} request */
const isPending = (request) => !request.data && !request.error;

/** @param {{name: string, topic?: Topic}} props */
function Badges({ name, topic }) {
  // "normal" only says that the name is not a special one, but would be read as the message type.
  const type = store.typeOf(name);
  return html`${type !== 'normal' && html`<${Badge}>${word(type)}<//>`}
    ${topic?.messageType && html`<${Badge}>${topic.messageType}<//>`}
    ${topic && flagsOf(topic).map((flag) => html`<${Badge} key=${flag}>${word(flag)}<//>`)}`;
}

function PictureButton() {
  const copy = async () => {
    const { copyPicture } = await import('../ui/picture.js');
    await copyPicture(/** @type {HTMLElement} */ (document.getElementById('main')), 'topic');
  };
  return html`<button type="button" class="btn" id="picture" onClick=${copy}>
    <${Icon} name="copy" size="14" />${t('Copy as image')}
  </button>`;
}

/**
 * Without access to the brokers, a topic can only be deleted, and only from this server's routes.
 * @param {{name: string, onForm: (method: string) => void, onAction: (action: Action) => void}} props
 */
function EditButtons({ name, onForm, onAction }) {
  const onBrokers = ownsTopics.value;
  if (!onBrokers && !isAdmin.value) return null;
  const change = () => onForm('PUT');
  const remove = () => (onBrokers ? onForm('DELETE') : onAction(deleteTopic(name)));
  return html`
    ${onBrokers && html`<button type="button" class="btn" id="change-topic" onClick=${change}>${t('Change')}…</button>`}
    <button type="button" class="btn danger" id="delete-topic" onClick=${remove}>${t('Delete')}…</button>`;
}

/** @param {{topic: Topic}} props */
function JsonTab({ topic }) {
  const { name } = topic;
  const address = addressable(name) ? apiPath('topics', name) : `routes?${new URLSearchParams({ topic: name })}`;
  const response = useGet(address, [topic]);
  /** @param {unknown} body */
  const show = (body) => html`<${Code} text=${JSON.stringify(body, null, 2)} label="JSON" />`;
  return html`<${Code} text=${curl('GET', address)} label="curl" /><${Got} from=${response}>${show}<//>`;
}
