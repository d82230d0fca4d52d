// The buttons beside the heading of the topic list: new topic and download.

import { download, table } from '../../lib/export.js';
import { t } from '../../lib/i18n.js';
import { store } from '../../lib/live.js';
import { Icon } from '../../ui/atoms.js';
import { Lazy } from '../../ui/lazy.js';
import { Menu } from '../../ui/menu.js';
import { html, useState } from '../../vendor/preact.js';

/** @typedef {import('./columns.js').Column} Column */

const loadForm = () => import('../../ui/topicform.js');

export function NewTopicButton() {
  const [open, setOpen] = useState(false);
  return html`<button type="button" class="btn primary" id="new-topic" onClick=${() => setOpen(true)}>
      <${Icon} name="plus" size="16" />${t('New topic')}…
    </button>
    ${open && html`<${Lazy} load=${loadForm} onClose=${() => setOpen(false)} />`}`;
}

/** @param {{columns: Column[], rows: import('../../lib/model.js').Topic[]}} props */
export function DownloadMenu({ columns, rows }) {
  const saveCsv = () => download('topics.csv', 'text/csv', table(columns, rows));
  const saveJson = () => {
    const items = rows.map((topic) => ({
      topic: topic.name,
      type: store.typeOf(topic.name),
      clusters: store.clustersOf(topic),
      queueDatas: topic.queues,
    }));
    download('topics.json', 'application/json', JSON.stringify(items, null, 2));
  };
  return html`<${Menu} label=${t('Download')} icon="download">
    <button type="button" class="btn quiet" onClick=${saveCsv}>CSV</button>
    <button type="button" class="btn quiet" onClick=${saveJson}>JSON</button>
  <//>`;
}
