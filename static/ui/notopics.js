// The placeholder for an empty list of topics.

import { t } from '../lib/i18n.js';
import { present } from '../lib/overview.js';
import { html } from '../vendor/preact.js';
import { textOf } from './sentence.js';
import { Blank } from './states.js';

/**
 * Says that there are no topics, unless a console could not read them.
 * @param {{text: string, children?: unknown}} props
 */
export function NoTopicsYet({ text, children }) {
  const unread = present.value?.incidents.find(({ kind }) => kind === 'topics-unread');
  if (!unread) return html`<${Blank} icon="topics" title=${t('No topics yet')} text=${text}>${children}<//>`;
  return html`<${Blank} icon="warn" title=${t('The topics could not be read from the name servers.')}
    text=${textOf(unread.what)} />`;
}
