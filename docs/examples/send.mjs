// Sends one message to the topic QuickStartTopic through a RocketMQ proxy.
import { Producer } from 'rocketmq-client-nodejs';

const endpoints = process.env.ROCKETMQ_PROXY ?? '127.0.0.1:8081';

const producer = new Producer({ endpoints, namespace: '', topics: ['QuickStartTopic'], requestTimeout: 10_000 });
await producer.startup();
try {
  const receipt = await producer.send({ topic: 'QuickStartTopic', body: Buffer.from('hello from Node.js') });
  console.log('sent', receipt.messageId);
} finally {
  await producer.shutdown();
}
