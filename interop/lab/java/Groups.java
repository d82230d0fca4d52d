import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * The clients of the scenario groups. Argument: NAMESRV. Reads one command a line, with tabs between the words, and
 * prints "done LABEL" after each. Consumers print "GROUP BODY" for each message that they accept.
 *
 *   LABEL send  TOPIC COUNT                    bodies count up from 0 in each topic; tags are A and B in turn
 *   LABEL flow  TOPIC                          sends ten such messages a second from now on
 *   LABEL pull  GROUP TOPIC TAGS BEHAVIOUR     starts one more client of the group
 *   LABEL pop   GROUP TOPIC TAGS BEHAVIOUR     the same, with queues assigned by the broker; needs 5.x
 *   LABEL stop  GROUP
 */
public class Groups {
    private enum Behaviour { ACCEPTS, REJECTS_EVERY_FIFTH, RETRIES_FIRST, RETRIES_FIRST_THEN_HANGS, ORDERLY_REJECTS_SEVEN }

    /** A cold JVM on a busy machine can miss the default of 3 s. */
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final Map<String, List<DefaultMQPushConsumer>> CONSUMERS = new HashMap<>();
    private static final Map<String, Integer> SENT = new ConcurrentHashMap<>();
    private static final DefaultMQProducer PRODUCER = new DefaultMQProducer("groups");
    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor();
    private static String namesrv;

    public static void main(String[] args) throws Exception {
        namesrv = args[0];
        PRODUCER.setNamesrvAddr(namesrv);
        PRODUCER.setMqClientApiTimeout(TIMEOUT_MILLIS);
        PRODUCER.setSendMsgTimeout(TIMEOUT_MILLIS);
        PRODUCER.start();
        Scanner input = new Scanner(System.in, UTF_8);
        while (input.hasNextLine()) {
            String[] words = input.nextLine().split("\t");
            run(words);
            System.out.println("done " + words[0]);
        }
        System.exit(0);
    }

    private static void run(String[] words) throws Exception {
        switch (words[1]) {
            case "send":
                for (int i = 0; i < Integer.parseInt(words[3]); i++) {
                    send(words[2]);
                }
                break;
            case "flow":
                TIMER.scheduleWithFixedDelay(() -> send(words[2]), 0, 100, TimeUnit.MILLISECONDS);
                break;
            case "pull":
            case "pop":
                start(words[1].equals("pop"), words[2], words[3], words[4], Behaviour.valueOf(words[5]));
                break;
            case "stop":
                CONSUMERS.remove(words[2]).forEach(DefaultMQPushConsumer::shutdown);
                break;
            default:
                throw new IllegalArgumentException("no such command: " + words[1]);
        }
    }

    private static void send(String topic) {
        int number = SENT.merge(topic, 1, Integer::sum) - 1;
        try {
            PRODUCER.send(new Message(topic, number % 2 == 0 ? "A" : "B", String.valueOf(number).getBytes(UTF_8)));
        } catch (Exception e) {
            System.out.println("error " + e);
        }
    }

    private static void start(boolean pop, String group, String topic, String tags, Behaviour behaviour)
            throws Exception {
        List<DefaultMQPushConsumer> clients = CONSUMERS.computeIfAbsent(group, name -> new ArrayList<>());
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(namesrv);
        consumer.setMqClientApiTimeout(TIMEOUT_MILLIS);
        consumer.setInstanceName(group + "-" + clients.size());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(1);
        consumer.subscribe(topic, tags);
        if (pop) { // by reflection, because this file is also compiled against 4.x
            DefaultMQPushConsumer.class.getMethod("setClientRebalance", boolean.class).invoke(consumer, false);
        }
        if (behaviour == Behaviour.ORDERLY_REJECTS_SEVEN) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) ->
                    accepts(group, behaviour, messages.get(0))
                            ? ConsumeOrderlyStatus.SUCCESS
                            : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.setMaxReconsumeTimes(behaviour == Behaviour.REJECTS_EVERY_FIFTH ? 0 : 16);
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) ->
                    accepts(group, behaviour, messages.get(0))
                            ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                            : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        }
        consumer.start();
        clients.add(consumer);
    }

    private static boolean accepts(String group, Behaviour behaviour, MessageExt message) {
        int number = Integer.parseInt(new String(message.getBody(), UTF_8));
        if (behaviour == Behaviour.RETRIES_FIRST_THEN_HANGS && number > 0) {
            new Semaphore(0).acquireUninterruptibly();
        }
        boolean rejected = behaviour == Behaviour.REJECTS_EVERY_FIFTH && number % 5 == 0
                || behaviour == Behaviour.RETRIES_FIRST && number == 0 && message.getReconsumeTimes() == 0
                || behaviour == Behaviour.RETRIES_FIRST_THEN_HANGS
                || behaviour == Behaviour.ORDERLY_REJECTS_SEVEN && number == 7;
        if (!rejected) {
            System.out.println(group + " " + number);
        }
        return !rejected;
    }
}
