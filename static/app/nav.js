// The navigation: a link to each page, with counts of topics and brokers, and the help.

import { number, t } from '../lib/i18n.js';
import { places } from '../lib/live.js';
import { present } from '../lib/overview.js';
import { href } from '../lib/router.js';
import { Icon } from '../ui/atoms.js';
import { Lazy } from '../ui/lazy.js';
import { html, useEffect, useState } from '../vendor/preact.js';

const loadHelp = () => import('../ui/help.js');

/** @param {{n?: number}} props */
function Count({ n = 0 }) {
  return n > 0 && html`<span class="count">${number(n)}</span>`;
}

function BrokerCount() {
  const sets = present.value?.clusters.flatMap((cluster) => cluster.sets) ?? [];
  const members = sets.flatMap((set) => set.members);
  const online = members.filter((member) => member.state !== 'gone' && member.state !== 'suspended');
  // Like a card, the count shows the harm, so that one expired service does not keep every page red.
  const level = ['bad', 'warn'].find((worst) => sets.some((set) => set.level === worst)) ?? 'ok';
  if (members.length === 0) return null;
  if (level === 'ok') {
    const title = t('Masters and slaves are counted separately');
    const inSets = t(['{all} in {n} set', '{all} in {n} sets'], { all: members.length, n: sets.length });
    const text = members.length > sets.length ? inSets : number(members.length);
    return html`<span class="count nowrap" title=${title}>${text}</span>`;
  }
  const title = t('{n} of {all} brokers online.', { n: online.length, all: members.length });
  return html`<span class=${`count ${level}`} title=${title}>
    <${Icon} name="warn" size="12" />${number(online.length)}/${number(members.length)}
  </span>`;
}

/** @param {{current: string}} props the ID of the open page */
export function Nav({ current }) {
  const [helpOpen, setHelpOpen] = useState(false);
  const openHelp = () => setHelpOpen(true);
  useEffect(() => {
    addEventListener('fingerpost:help', openHelp);
    return () => removeEventListener('fingerpost:help', openHelp);
  }, []);
  const links = places.value.map(
    ({ id, text }) => html`<li key=${id}>
      <a href=${href(id === 'overview' ? [] : [id])} aria-current=${id === current ? 'page' : undefined}>
        <${Icon} name=${id} />${t(text)}
        ${id === 'topics' && html`<${Count} n=${present.value?.reach.topics} />`}
        ${id === 'brokers' && html`<${BrokerCount} />`}
      </a>
    </li>`,
  );
  return html`<nav class="nav" id="nav" aria-label=${t('Pages')}>
      <ul>${links}</ul>
      <div class="foot"><button type="button" onClick=${openHelp}><${Icon} name="help" />${t('Help')}</button></div>
    </nav>
    ${helpOpen && html`<${Lazy} load=${loadHelp} onClose=${() => setHelpOpen(false)} />`}`;
}
