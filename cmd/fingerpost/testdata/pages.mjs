// The Node.js cases of TestPackagesReadNoMorePagesThanTopics.
import assert from 'node:assert/strict';
import { Nodes } from '../../../api/node/index.js';

const stop = new AbortController();
const { signal } = stop;
const nodes = new Nodes([process.argv[2]]);
assert.deepEqual(await nodes.follow(['x', 'xx', 'xxx'], { signal }).get('xxx'), { queueDatas: [] });
await assert.rejects(nodes.follow(['x', 'xx'], { signal }).get('x'), /more pages than topics/);
stop.abort();
