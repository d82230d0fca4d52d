// The Node.js cases of TestPackagesExplainMistakes.
import { rejects, throws } from 'node:assert/strict';
import { Nodes } from '../../../api/node/index.js';

const url = process.argv[2];
const nodes = new Nodes([url]);

for (const separator of ',; ') {
  throws(() => new Nodes([`${url}/ns1${separator}${url}/ns2`]), /several URLs/);
}
/** @type {any[]} */
const wrongTokens = [Buffer.from('secret'), async () => 'secret'];
for (const token of wrongTokens) {
  await rejects(new Nodes([url], { token }).clusterInfo(), { message: /not (Buffer|Promise)$/, temporary: false });
}
/** @type {any[]} */
const wrongOptions = ['secret', console.log];
for (const options of wrongOptions) {
  throws(() => new Nodes([url], options), /must be an object/);
  throws(() => nodes.follow(['Orders'], options), /must be an object/);
  await rejects(nodes.keepAlive('bridge', { clusterName: 'Demo', brokerAddr: '' }, options), /must be an object/);
}
await rejects(nodes.clusterInfo(), /401.*check the token/);
