import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/**
 * The Java clients of the outage scenarios. Arguments: TOPIC TIMEOUT_MILLIS. It reads one command a line:
 *
 * <pre>
 * batch LABEL NAMESRV COUNT                       a new producer sends COUNT messages and ends
 * steady LABEL NAMESRV POLL_MILLIS DELAY_MILLIS   a producer starts after the delay and sends twice a second
 * stop                                            steady producers send no more
 * consume NAMESRV POLL_MILLIS                     starts the consumer, which prints "received BODY"
 * broadcast NAMESRV POLL_MILLIS                   the same in broadcasting mode, from the newest messages on
 * </pre>
 *
 * Each send prints "sending BODY", and then "send LABEL BODY EPOCH_MILLIS MILLIS_TAKEN ok BROKER" or the same with
 * "failed REASON".
 */
public class Senders {
    private static final long SEND_EVERY_MILLIS = 500;
    private static final long START_MILLIS = 2000;
    private static final AtomicInteger SERIAL = new AtomicInteger();
    /** A send that waits must not delay the next, as in a service that sends for each of its requests. */
    private static final ExecutorService WORKERS = Executors.newCachedThreadPool();
    private static final ScheduledExecutorService CLOCK = Executors.newScheduledThreadPool(2);
    private static final List<Future<?>> STEADY = new ArrayList<>();
    private static String topic;
    private static int timeoutMillis;

    public static void main(String[] args) throws Exception {
        topic = args[0];
        timeoutMillis = Integer.parseInt(args[1]);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            run(line.split(" "));
        }
        System.exit(0);
    }

    private static void run(String[] words) throws MQClientException {
        switch (words[0]) {
            case "batch":
                batch(words[1], words[2], Integer.parseInt(words[3]));
                break;
            case "steady":
                steady(words[1], words[2], Integer.parseInt(words[3]), Long.parseLong(words[4]));
                break;
            case "stop":
                STEADY.forEach(sends -> sends.cancel(false));
                break;
            case "consume":
                consume(words[1], Integer.parseInt(words[2]));
                break;
            case "broadcast":
                broadcast(words[1], Integer.parseInt(words[2]));
                break;
            default:
                throw new IllegalArgumentException("no such command: " + words[0]);
        }
    }

    private static void batch(String label, String namesrv, int count) {
        WORKERS.execute(() -> {
            DefaultMQProducer producer = newProducer(namesrv);
            start(producer);
            for (int i = 0; i < count; i++) {
                send(producer, label);
            }
            producer.shutdown();
        });
    }

    private static void steady(String label, String namesrv, int pollMillis, long delayMillis) {
        DefaultMQProducer producer = newProducer(namesrv);
        producer.setPollNameServerInterval(pollMillis);
        Future<?> starting = CLOCK.schedule(() -> start(producer), delayMillis, TimeUnit.MILLISECONDS);
        Runnable sendOne = () -> {
            if (starting.isDone()) { // on a busy machine, the start takes longer than START_MILLIS
                WORKERS.execute(() -> send(producer, label));
            }
        };
        long firstSend = delayMillis + START_MILLIS;
        STEADY.add(CLOCK.scheduleAtFixedRate(sendOne, firstSend, SEND_EVERY_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static DefaultMQProducer newProducer(String namesrv) {
        DefaultMQProducer producer = new DefaultMQProducer("senders");
        producer.setNamesrvAddr(namesrv);
        producer.setInstanceName("sender" + SERIAL.incrementAndGet());
        producer.setSendMsgTimeout(timeoutMillis);
        producer.setMqClientApiTimeout(timeoutMillis);
        return producer;
    }

    private static void start(DefaultMQProducer producer) {
        try {
            producer.start();
        } catch (MQClientException e) {
            e.printStackTrace(); // and its sends fail
        }
    }

    private static void send(DefaultMQProducer producer, String label) {
        String body = "m" + ProcessHandle.current().pid() + "-" + SERIAL.incrementAndGet();
        System.out.println("sending " + body);
        long began = System.currentTimeMillis();
        String outcome;
        try {
            Message message = new Message(topic, body.getBytes(StandardCharsets.UTF_8));
            outcome = "ok " + producer.send(message).getMessageQueue().getBrokerName();
        } catch (Exception e) {
            outcome = "failed " + e.toString().replace('\n', ' ');
        }
        long took = System.currentTimeMillis() - began;
        System.out.println(String.join(" ", "send", label, body, Long.toString(began), Long.toString(took), outcome));
    }

    private static void consume(String namesrv, int pollMillis) throws MQClientException {
        DefaultMQPushConsumer consumer = newConsumer(namesrv, pollMillis);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
    }

    private static void broadcast(String namesrv, int pollMillis) throws MQClientException {
        DefaultMQPushConsumer consumer = newConsumer(namesrv, pollMillis);
        // The enum is in different packages in versions 4 and 5.
        consumer.setMessageModel(Enum.valueOf(consumer.getMessageModel().getDeclaringClass(), "BROADCASTING"));
        consumer.setPersistConsumerOffsetInterval(pollMillis);
        consumer.start();
    }

    private static DefaultMQPushConsumer newConsumer(String namesrv, int pollMillis) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("readers");
        consumer.setNamesrvAddr(namesrv);
        consumer.setPollNameServerInterval(pollMillis);
        consumer.setMqClientApiTimeout(timeoutMillis);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(m -> System.out.println("received " + new String(m.getBody(), StandardCharsets.UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }
}
