// The route that a client with a given zone gets, and why.

import { addressable, path as apiPath } from '../../lib/api.js';
import { curl } from '../../lib/commands.js';
import { permText, withLocalTimes } from '../../lib/format.js';
import { t } from '../../lib/i18n.js';
import { advertising, store } from '../../lib/live.js';
import { route, setQuery } from '../../lib/router.js';
import { Code, Name, Perm, withValue } from '../../ui/atoms.js';
import { Got, useGet } from '../../ui/states.js';
import { html, useMemo } from '../../vendor/preact.js';

/** @typedef {import('../../lib/model.js').Queue} Queue */
/** @typedef {{brokerName: string, zoneName?: string, brokerAddrs: Record<string, string>}} BrokerData */
/** @typedef {{brokerDatas: BrokerData[], queueDatas: Queue[]}} RouteData */

/** @type {RouteData} */
const EMPTY_ROUTE = { brokerDatas: [], queueDatas: [] };

/** @param {{topic: import('../../lib/model.js').Topic}} props */
export function ClientTab({ topic }) {
  const { zone = '', acting = 'auto', advertised = '' } = route.value.query;
  // A name that cannot be a path segment is looked up in the list of routes, which has no explanation.
  const hasPath = addressable(topic.name);
  const params = new URLSearchParams({
    ...(!hasPath && { topic: topic.name }),
    ...(zone && { zone }),
    ...(acting !== 'auto' && { actingMaster: acting }),
    ...(advertised && { advertised }),
  }).toString();
  const query = params && `?${params}`;
  const resource = hasPath ? apiPath('topics', topic.name, 'route') : 'routes';
  const deps = [topic, store.membersMoved.value];
  const response = useGet(resource + query, deps);
  const zoneQuery = zone && `?${new URLSearchParams({ zone })}`;
  const explanation = useGet(hasPath ? `${resource}/explain${zoneQuery}` : null, deps).data;
  const data = hasPath ? response.data : response.data && (response.data.items[0]?.route ?? EMPTY_ROUTE);
  /** @param {RouteData} routeData */
  const show = (routeData) => html`<${RouteTable} ...${routeData} />
    ${explanation && html`<${Notes} explanation=${explanation} />`}
    <${Code} text=${curl('GET', resource + query)} label="curl" />
    <${Code} text=${JSON.stringify(routeData, null, 2)} label="TopicRouteData" />`;
  return html`<${ClientSettings} zone=${zone} acting=${acting} /><${Got} from=${{ ...response, data }}>${show}<//>`;
}

/** @param {{zone: string, acting: string}} props */
function ClientSettings({ zone, acting }) {
  const zones = useMemo(
    () => [...new Set([...store.members.values()].map((m) => m.zoneName).filter(Boolean))].sort(),
    [store.membersMoved.value],
  );
  const onZone = withValue((value) => setQuery({ zone: value }));
  const onActing = withValue((value) => setQuery({ acting: value === 'auto' ? '' : value }));
  return html`<div class="tools">
    <label class="row">
      <span class="small muted">${t('Zone')}</span>
      <select class="in" value=${zone} onChange=${onZone}>
        <option value="">${t('not set')}</option>
        ${zones.map((name) => html`<option key=${name} value=${name} selected=${name === zone}>${name}</option>`)}
      </select>
    </label>
    <label class="row">
      <span class="small muted">${t('Acting master')}</span>
      <select class="in" value=${acting} onChange=${onActing}>
        <option value="auto">${t('as sent to clients')}</option>
        <option value="off" selected=${acting === 'off'}>${t('actual IDs')}</option>
      </select>
    </label>
    ${advertising.value && html`<${AddressChoice} />`}
  </div>`;
}

function AddressChoice() {
  const { advertised = '' } = route.value.query;
  return html`<label class="row">
    <span class="small muted">${t('Address')}</span>
    <select class="in" value=${advertised} onChange=${withValue((value) => setQuery({ advertised: value }))}>
      <option value="">${t('Registered address')}</option>
      <option value="true" selected=${advertised === 'true'}>${t('Advertised address')}</option>
    </select>
  </label>`;
}

/** @param {RouteData} props */
function RouteTable({ brokerDatas, queueDatas }) {
  const rows = brokerDatas.map((broker) => {
    const queues = queueDatas.find((q) => q.brokerName === broker.brokerName);
    return html`<${BrokerRow} key=${broker.brokerName} broker=${broker} queues=${queues} />`;
  });
  return html`<div class="card scroll" tabindex="0" role="region" aria-label=${t('Client view')}>
    <table class="t">
      <thead><tr>
        <th scope="col">${t('Broker')}</th>
        <th scope="col" class="spare">${t('Zone')}</th>
        <th scope="col" class="spare">${t('Permission')}</th>
        <th scope="col" class="num">${t('Write queues')}</th>
        <th scope="col" class="num">${t('Read queues')}</th>
        <th scope="col">${t('Addresses by ID')}</th>
      </tr></thead>
      <tbody>${rows}</tbody>
    </table>
    ${rows.length === 0 && html`<p class="body muted">${t('Clients in this zone get no broker.')}</p>`}
  </div>`;
}

/** @param {{broker: BrokerData, queues?: Queue}} props */
function BrokerRow({ broker, queues }) {
  const addresses = Object.entries(broker.brokerAddrs).map(
    ([id, address]) => html`<span key=${id} class="row"><span class="faint">${id}</span> ${address}</span>`,
  );
  return html`<tr>
    <td><${Name} of=${broker.brokerName} /></td>
    <td class="spare">${broker.zoneName || '–'}</td>
    <td class="spare"><${Perm} text=${permText(queues?.perm ?? 0)} /></td>
    <td class="num">${queues?.writeQueueNums}</td>
    <td class="num">${queues?.readQueueNums}</td>
    <td class="mono">${addresses}</td>
  </tr>`;
}

/** @param {{explanation: import('../../lib/types.js').Explanation}} props */
function Notes({ explanation }) {
  const ofTopic = explanation.notes.map((note) => html`<li key=${note.code}>${withLocalTimes(note.detail)}</li>`);
  const ofBrokers = explanation.brokers.flatMap(({ brokerName, notes }) =>
    notes.map(
      (note) =>
        html`<li key=${brokerName + note.detail}><b><${Name} of=${brokerName} /></b> ${withLocalTimes(note.detail)}</li>`,
    ),
  );
  if (ofTopic.length === 0 && ofBrokers.length === 0) return null;
  return html`<section class="card">
    <header><h2>${t('Explanation')}</h2></header>
    <ul class="body stack tight">${ofTopic}${ofBrokers}</ul>
  </section>`;
}
