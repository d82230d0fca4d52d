// The entry point: loads the language, the signed-in user and the feed, then draws the shell.
import { effect, html, render } from './vendor/preact.js';
import { pick, setLanguage } from './lib/i18n.js';
import { storedLanguage } from './lib/prefs.js';
import { route, startRouter } from './lib/router.js';
import { startScrollMemory } from './lib/scroll.js';
import { startClock } from './lib/clock.js';
import { firstDrawn } from './lib/paint.js';
import { feed, store } from './lib/live.js';
import { present } from './lib/overview.js';
import { signedOut, whoami } from './lib/api.js';
import { App } from './app/shell.js';
import { startKeys } from './ui/keys.js';

startScrollMemory();
startRouter();
const texts = setLanguage(pick([route.value.query.lang, storedLanguage(), ...navigator.languages]));
startClock();
whoami().then((may) => { if (may !== 'no') feed.start(); });
// Wait a moment for the first data, so that the page is not drawn empty first.
let waits = true;
const draw = async () => {
  if (!waits) return;
  waits = false;
  await texts;
  render(html`<${App} />`, document.getElementById('app'));
  firstDrawn();
};
effect(() => { if (present.value && (route.value.path.length === 0 || store.ready.value) || signedOut.value) queueMicrotask(draw); });
setTimeout(draw, 80);
startKeys();
