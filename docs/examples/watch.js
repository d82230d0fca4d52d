// Receives a name server's changes in a browser, through restarts and proxy errors. See README.md.

const REOPEN_MILLIS = 2000;
const IDLE_MILLIS = 45_000; // the server sends a bookmark every 15 s

/**
 * Calls onItem with each item of the stream: hello, change, bookmark or reset.
 * @param {string} url of /api/v1/watch, with any filters
 * @param {(item: {event: string, revision: string}) => void} onItem
 * @returns {() => void} stops watching
 */
export function watch(url, onItem) {
  const address = new URL(url, location.href);
  /** @type {EventSource} */
  let source;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  /** @param {number} millis */
  function reopenIn(millis) {
    clearTimeout(timer);
    timer = setTimeout(open, millis);
  }

  /** @param {MessageEvent<string>} event */
  function receive(event) {
    address.searchParams.set('since', event.lastEventId); // a new EventSource does not know the last id
    reopenIn(IDLE_MILLIS);
    onItem(JSON.parse(event.data));
  }

  function open() {
    source?.close();
    source = new EventSource(address);
    reopenIn(IDLE_MILLIS);
    // Every event has a name, so onmessage gets none.
    for (const name of ['hello', 'change', 'bookmark', 'reset']) source.addEventListener(name, receive);
    // The browser reconnects by itself, but not after a status other than 200, such as a proxy's 502.
    source.addEventListener('error', () => {
      if (source.readyState === EventSource.CLOSED) reopenIn(REOPEN_MILLIS);
    });
  }

  open();
  return () => {
    clearTimeout(timer);
    source.close();
  };
}
