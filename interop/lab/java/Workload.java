import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/** Sends about 20 messages a second to a healthy group and three in trouble. Arguments: NAMESRV TOPIC. */
public class Workload {
    /** A cold JVM on a busy machine can miss the default of 3 s. */
    private static final int API_TIMEOUT_MILLIS = 30_000;
    private static String namesrv;
    private static String topic;

    public static void main(String[] args) throws Exception {
        namesrv = args[0];
        topic = args[1];
        consume("healthy", "healthy", 0, ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consume("failing", "failing", 0, ConsumeConcurrentlyStatus.RECONSUME_LATER);
        consume("slow", "slow", 500, ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consume("half", "hangs", TimeUnit.DAYS.toMillis(1), ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consume("half", "works", 0, ConsumeConcurrentlyStatus.CONSUME_SUCCESS);

        DefaultMQProducer producer = new DefaultMQProducer("workload");
        producer.setNamesrvAddr(namesrv);
        producer.setMqClientApiTimeout(API_TIMEOUT_MILLIS);
        producer.start();
        while (true) {
            try {
                producer.send(new Message(topic, new byte[16]));
            } catch (Exception e) {
                System.out.println("send failed: " + e); // brokers are stopped on purpose
            }
            Thread.sleep(50);
        }
    }

    private static void consume(String group, String instance, long millis, ConsumeConcurrentlyStatus result)
            throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(namesrv);
        consumer.setMqClientApiTimeout(API_TIMEOUT_MILLIS);
        consumer.setInstanceName(instance);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(1);
        consumer.setMaxReconsumeTimes(1);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            try {
                Thread.sleep(millis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return result;
        });
        consumer.start();
    }
}
