// Registers a broker on the name servers in the arguments, and prints "routed" when it sees the route.
import { Nodes } from '../../../api/node/index.js';

const topics = { node: { readQueueNums: 1, writeQueueNums: 1 } };
const broker = { clusterName: 'Demo', brokerAddr: '127.0.0.1:20913', topicConfigTable: topics };
const nodes = new Nodes(process.argv.slice(2), { token: process.env.FINGERPOST_TOKEN });
nodes.follow(['node'], { notify: (_topic, route) => route && console.log('routed') });
await nodes.keepAlive('broker-node', broker);
