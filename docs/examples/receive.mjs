// Prints the messages of the topic QuickStartTopic, as a consumer of the group quick-start-group.
import { setTimeout as sleep } from 'node:timers/promises';
import { SimpleConsumer } from 'rocketmq-client-nodejs';

const endpoints = process.env.ROCKETMQ_PROXY ?? '127.0.0.1:8081';

const consumer = new SimpleConsumer({
  endpoints,
  namespace: '',
  consumerGroup: 'quick-start-group',
  subscriptions: new Map([['QuickStartTopic', '*']]),
  requestTimeout: 10_000,
  awaitDuration: 5_000,
});
await consumer.startup();
for (;;) {
  try {
    for (const message of await consumer.receive(16, 30_000)) {
      console.log('received', message.messageId, message.body.toString());
      await consumer.ack(message);
    }
  } catch (error) {
    console.error(`retrying after: ${error}`);
    await sleep(1000);
  }
}
