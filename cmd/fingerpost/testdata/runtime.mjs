// The Node.js cases of TestPackagesFitTheirRuntime.
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { createRequire } from 'node:module';
import { FingerpostError, Nodes } from '../../../api/node/index.js';

assert.equal(createRequire(import.meta.url)('../../../api/node').FingerpostError, FingerpostError);

const stop = new AbortController();
const nodes = new Nodes([process.argv[2]]);
for (let i = 0; i < 11; i++) nodes.follow(['Orders'], { signal: stop.signal });
assert.equal(getEventListeners(stop.signal, 'abort').length, 1);
stop.abort();
assert.equal(getEventListeners(stop.signal, 'abort').length, 0);

// With undici 8, requests go through the program's dispatcher, and without HTTP/2.
let dispatched;
Object.defineProperty(process.versions, 'undici', { value: '8.0.0' });
globalThis[Symbol.for('undici.globalDispatcher.2')] = {
  dispatch(options) {
    dispatched = options;
    throw new Error('not sent');
  },
};
await assert.rejects(new Nodes([process.argv[2].replace('http', 'https')]).clusterInfo(), /not sent/);
assert.equal(dispatched.allowH2, false);
