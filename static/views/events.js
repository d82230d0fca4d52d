// What happened: every change set that is still kept, and each new one as it comes.
import { html, useEffect, useRef } from '../vendor/preact.js';
import { t } from '../lib/i18n.js';
import { word } from '../lib/words.js';
import { route, setQuery } from '../lib/router.js';
import { store } from '../lib/live.js';
import { present } from '../lib/overview.js';
import { MissedHeartbeats } from '../ui/sentence.js';
import { Head } from '../ui/atoms.js';
import { Loading } from '../ui/states.js';
import { Filter, Select } from '../ui/filters.js';
import { Events, kinds } from '../ui/events.js';

export default function EventsPage() {
  const { kind = '', topic = '', broker = '', actor = '', face = '' } = route.value.query;
  const timer = useRef(null);
  const typed = useRef({}); // of all fields: who goes on to the next one is not waited for
  useEffect(() => () => clearTimeout(timer.current), []);
  if (!store.ready.value) return html`<${Loading} />`;
  // Names are asked of the server when the typing rests; a request per letter would be rude.
  const later = (patch) => {
    clearTimeout(timer.current);
    Object.assign(typed.current, patch);
    timer.current = setTimeout(() => {
      setQuery(typed.current);
      typed.current = {};
    }, 300);
  };
  const filtered = Boolean(kind || topic || broker || actor || face);
  return html`<${Head} title=${t('Events')} text=${t('All changes, with the actor and the values before and after.')} />
    <div class="tools narrow"><${Select} name="kind" value=${kind} label=${t('Kind')} options=${kinds} text=${word} />
      <${Select} name="face" value=${face} label=${t('Source')} options=${['remoting', 'rest', 'dashboard', 'server']} text=${word} />
      <${Filter} value=${topic} label=${t('Topic')} onInput=${(v) => later({ topic: v })} /><${Filter} value=${broker} label=${t('Broker')} onInput=${(v) => later({ broker: v })} />
      <${Filter} value=${actor} label=${t('Actor')} onInput=${(v) => later({ actor: v })} /></div>
    ${!filtered && html`<${MissedHeartbeats} news=${present.value?.news} />`}
    <${Events} want=${{ kind, topic, broker, actor, face }} />`;
}
