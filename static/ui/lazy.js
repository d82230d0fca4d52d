// Loads components on first use.

import { html, useEffect, useState } from '../vendor/preact.js';
import { Failed } from './states.js';

/** @typedef {{default: (props: never) => unknown}} Module */
/** @typedef {() => Promise<Module>} Loader */

/**
 * Modules that are already loaded render without waiting a frame.
 * @type {Map<Loader, Module>}
 */
const loaded = new Map();

/**
 * Returns a loader for a statically imported component.
 * @param {Module['default']} component
 * @returns {Loader}
 */
export function preloaded(component) {
  const module = { default: component };
  const load = async () => module;
  loaded.set(load, module);
  return load;
}

/** @param {Loader} load */
export async function loadModule(load) {
  const module = await load();
  loaded.set(load, module);
  return module;
}

/** @param {Loader|null} load null loads nothing */
export function useModule(load) {
  const [failed, setFailed] = useState(/** @type {{load?: Loader, error?: Error}} */ ({}));
  const [attempt, setAttempt] = useState(0);
  const [, redraw] = useState(/** @type {Module|null} */ (null));
  const module = load ? loaded.get(load) : undefined;
  useEffect(() => {
    // Check what was rendered, not the cache: a module that was loaded since then still needs a redraw.
    if (module || !load) return undefined;
    let wanted = true;
    loadModule(load).then(
      (result) => wanted && redraw(result),
      (error) => wanted && setFailed({ load, error }),
    );
    return () => {
      wanted = false;
    };
  }, [load, attempt]);
  const error = !module && failed.load === load ? failed.error : undefined;
  return { module, error, retry: () => setAttempt(attempt + 1) };
}

/**
 * Renders the default export of a module with the remaining props, or an error if it cannot be loaded.
 * @param {{load: Loader} & Record<string, unknown>} props
 */
export function Lazy({ load, ...props }) {
  const { module, error, retry } = useModule(load);
  if (error) return html`<${Failed} error=${{ status: 0, code: 'unreachable' }} onRetry=${retry} />`;
  return module ? html`<${module.default} ...${props} />` : null;
}
