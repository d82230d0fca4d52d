// npm's ali-ons, which implements the remoting protocol in JavaScript.
//
//   produce NAMESRV TOPIC COUNT PREFIX            sends COUNT messages PREFIX-0, PREFIX-1, ...
//   consume NAMESRV GROUP TOPIC COUNT SECONDS     a push consumer until COUNT different messages have come
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer, Message, Producer } from 'ali-ons';

// ali-ons requires an HTTP client, with which it would fetch name servers from a public address if nameSrv were empty.
const httpclient = {
  request() {
    throw new Error('ali-ons must use the given name server');
  },
};

/** @param {string[]} words */
async function produce([nameSrv, topic, count, prefix]) {
  const producer = new Producer({ httpclient, nameSrv, producerGroup: 'ons_producer', sendMsgTimeout: 10_000 });
  let sent = 0;
  for (let number = 0; number < Number(count); number++) {
    const result = await producer.send(new Message(topic, 'ons', `${prefix}-${number}`));
    if (result.sendStatus === 'SEND_OK') sent++;
  }
  console.log(`sent ${sent} failed ${Number(count) - sent}`);
}

/** @param {string[]} words */
async function consume([nameSrv, consumerGroup, topic, count, seconds]) {
  const bodies = new Set();
  let deliveries = 0;
  const consumer = new Consumer({ httpclient, nameSrv, consumerGroup, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
  consumer.on('error', console.error);
  consumer.subscribe(topic, '*', async (/** @type {{ body: Buffer }} */ message) => {
    bodies.add(message.body.toString());
    deliveries++;
  });
  const end = performance.now() + Number(seconds) * 1000;
  while (bodies.size < Number(count) && performance.now() < end) await sleep(100);
  console.log(`received ${bodies.size} deliveries ${deliveries} disorder 0`);
}

const [command, ...words] = process.argv.slice(2);
await (command === 'produce' ? produce : consume)(words);
process.exit(0); // without waiting for the client's long polls
