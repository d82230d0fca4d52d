import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Scanner;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The Java client of scenarios/scripted.py, which describes its input and output. Arguments: NAMESRV NAME. */
public class Scripted {
    private static final String EVENTS = "Events";
    private static final String ORDERS = "Orders";
    private static String namesrv;

    public static void main(String[] args) throws Exception {
        namesrv = args[0];
        String name = args[1];

        DefaultMQPushConsumer events = consumer(name, EVENTS);
        events.registerMessageListener((MessageListenerConcurrently) (messages, context) -> consume(messages.get(0)));
        events.start();
        DefaultMQPushConsumer orders = consumer(name, ORDERS);
        orders.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            consume(messages.get(0));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        orders.start();
        TransactionMQProducer producer = new TransactionMQProducer(name);
        configure(producer);
        producer.setTransactionListener(new Transactions());
        producer.start();

        Scanner input = new Scanner(System.in, UTF_8);
        while (input.hasNextLine()) {
            String line = input.nextLine();
            if (line.equals("suspend")) {
                events.suspend();
                System.out.println("suspended");
            } else if (line.equals("resume")) {
                events.resume();
            } else {
                sendUntilStored(producer, line.split(" "));
            }
        }
        System.exit(0);
    }

    private static void configure(ClientConfig client) {
        client.setNamesrvAddr(namesrv);
        client.setMqClientApiTimeout(30_000); // a cold JVM on a busy machine can miss the default of 3 s
        client.setPollNameServerInterval(3000);
        client.setHeartbeatBrokerInterval(3000);
    }

    private static DefaultMQPushConsumer consumer(String name, String topic) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(name + "-" + topic);
        configure(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private static ConsumeConcurrentlyStatus consume(MessageExt message) {
        boolean redelivered = message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC) != null;
        if (message.getTags().equals("retried") && !redelivered) {
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        System.out.println("received " + new String(message.getBody(), UTF_8));
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private static void sendUntilStored(TransactionMQProducer producer, String[] words) throws InterruptedException {
        String kind = words[0];
        String broker = words[1];
        String body = words[2];
        while (true) {
            try {
                SendResult result = send(producer, kind, broker, body.getBytes(UTF_8));
                System.out.println("sent " + body + " " + result.getOffsetMsgId());
                return;
            } catch (Exception e) {
                System.out.println("error " + e + ", caused by " + e.getCause());
                Thread.sleep(500);
            }
        }
    }

    private static SendResult send(TransactionMQProducer producer, String kind, String broker, byte[] body)
            throws Exception {
        Message message = new Message(kind.equals("ordered") ? ORDERS : EVENTS, kind, body);
        switch (kind) {
            case "committed":
            case "rolled-back":
            case "checked":
                return producer.sendMessageInTransaction(message, null);
            default:
                return producer.send(message, new MessageQueue(message.getTopic(), broker, 0));
        }
    }

    private static class Transactions implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            switch (message.getTags()) {
                case "committed":
                    return LocalTransactionState.COMMIT_MESSAGE;
                case "rolled-back":
                    return LocalTransactionState.ROLLBACK_MESSAGE;
                default:
                    return LocalTransactionState.UNKNOW;
            }
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            boolean checked = message.getTags().equals("checked");
            return checked ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.UNKNOW;
        }
    }
}
