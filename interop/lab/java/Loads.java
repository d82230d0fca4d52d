import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Producers and consumers that count their own messages, for the scenarios drill and groups. Argument: NAMESRV. Reads
 * one command a line, with tabs between the words. Commands run side by side, and each ends with "done LABEL RESULT".
 *
 *   LABEL send       TOPIC COUNT                  bodies count up from 0 in each topic; tags are A and B in turn
 *   LABEL flow       TOPIC RATE [KIND]            sends RATE such messages a second
 *   LABEL halt       TOPIC                        ends the flow
 *   LABEL pull       GROUP TOPIC TAGS BEHAVIOUR [NAMESRV [INSTANCE]]   starts one more push consumer of the group
 *   LABEL pop        GROUP TOPIC TAGS BEHAVIOUR   the same, with queues assigned by the broker; needs 5.x
 *   LABEL checkpoint GROUP TOPIC                  starts a pull consumer that commits only once, like a stream job
 *   LABEL poll       GROUP TOPIC [LIMIT]          starts a pull consumer, which stops polling after LIMIT messages
 *   LABEL stop       GROUP
 *   LABEL accepted   GROUP                        returns the bodies that the group has accepted
 *   LABEL properties GROUP                        returns the names of the properties of those messages
 *   LABEL counts     GROUP TOPIC                  returns how many messages were sent, failed, wait, and came twice
 */
public class Loads {
    private enum Behaviour {
        ACCEPTS, BROADCASTS, SLOW, HANGS, HANGS_AT_SEVEN, SHARES_ITS_ID, TAKES_HALF_OF_THE_QUEUES,
        RETRIES_ALL, REJECTS_ALL, REJECTS_EVERY_FIFTH, RETRIES_FIRST, RETRIES_FIRST_THEN_HANGS, ORDERLY_REJECTS_SEVEN
    }

    private enum Kind { PLAIN, TRANSACTIONAL, DELAYED, OVERSIZED }

    private static class Commits implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }

    private static class Topic {
        final AtomicInteger next = new AtomicInteger();
        final AtomicInteger failed = new AtomicInteger();
        final Set<Integer> sent = ConcurrentHashMap.newKeySet();
        final ScheduledExecutorService flow = Executors.newSingleThreadScheduledExecutor();
    }

    private static class Group {
        final List<Runnable> shutdowns = new CopyOnWriteArrayList<>();
        final Set<Integer> accepted = ConcurrentHashMap.newKeySet();
        final AtomicInteger repeated = new AtomicInteger();
        final Set<String> properties = ConcurrentHashMap.newKeySet();

        void accept(MessageExt message) {
            properties.addAll(message.getProperties().keySet());
            if (!accepted.add(numberOf(message))) {
                repeated.incrementAndGet();
            }
        }
    }

    /** A cold JVM on a busy machine can miss the default of 3 s. */
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int ROUTE_POLL_MILLIS = 10_000;
    /** A starved broker may take a second for each request. */
    private static final int BATCH = 10;
    private static final int POISON = 7;
    private static final int DELAY_LEVEL = 2; // five seconds
    /** Below the producer's limit, so that it takes a broker with a lower maxMessageSize to refuse it. */
    private static final int OVERSIZED_BYTES = 256 * 1024;
    private static final Map<String, Topic> TOPICS = new ConcurrentHashMap<>();
    private static final Map<String, Group> GROUPS = new ConcurrentHashMap<>();
    private static final DefaultMQProducer PRODUCER = new DefaultMQProducer("loads");
    private static final TransactionMQProducer TRANSACTIONS = new TransactionMQProducer("transactions");
    private static String namesrv;

    public static void main(String[] args) throws Exception {
        namesrv = args[0];
        configure(PRODUCER, "producer");
        PRODUCER.start();
        configure(TRANSACTIONS, "producer");
        TRANSACTIONS.setSendMsgTimeout(TIMEOUT_MILLIS);
        TRANSACTIONS.setTransactionListener(new Commits());
        TRANSACTIONS.start();
        Scanner input = new Scanner(System.in, UTF_8);
        while (input.hasNextLine()) {
            String[] words = input.nextLine().split("\t");
            new Thread(() -> {
                try {
                    System.out.println("done " + words[0] + " " + run(words));
                } catch (Exception e) {
                    System.out.println("error " + e);
                }
            }).start();
        }
        System.exit(0);
    }

    private static String run(String[] words) throws Exception {
        switch (words[1]) {
            case "send":
                for (int left = Integer.parseInt(words[3]); left > 0; left -= BATCH) {
                    send(words[2], Kind.PLAIN, Math.min(left, BATCH), true);
                }
                return "";
            case "flow":
                Kind kind = words.length > 4 ? Kind.valueOf(words[4]) : Kind.PLAIN;
                topic(words[2]).flow.scheduleAtFixedRate(() -> send(words[2], kind, 1, false),
                        0, (long) (1000 / Double.parseDouble(words[3])), TimeUnit.MILLISECONDS);
                return "";
            case "halt":
                topic(words[2]).flow.shutdown();
                topic(words[2]).flow.awaitTermination(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                return "";
            case "pull":
            case "pop":
                startPushConsumer(words);
                return "";
            case "checkpoint":
                startStreamJob(words[2], words[3]);
                return "";
            case "poll":
                startPolling(words[2], words[3], words.length > 4 ? Integer.parseInt(words[4]) : Integer.MAX_VALUE);
                return "";
            case "stop":
                group(words[2]).shutdowns.forEach(Runnable::run);
                group(words[2]).shutdowns.clear();
                return "";
            case "accepted":
                return group(words[2]).accepted.stream().map(String::valueOf).collect(Collectors.joining(" "));
            case "properties":
                return String.join(" ", group(words[2]).properties);
            case "counts":
                return counts(group(words[2]), topic(words[3]));
            default:
                throw new IllegalArgumentException("no such command: " + words[1]);
        }
    }

    private static Topic topic(String name) {
        return TOPICS.computeIfAbsent(name, absent -> new Topic());
    }

    private static Group group(String name) {
        return GROUPS.computeIfAbsent(name, absent -> new Group());
    }

    private static String counts(Group group, Topic topic) {
        long waiting = topic.sent.stream().filter(number -> !group.accepted.contains(number)).count();
        return topic.sent.size() + " " + topic.failed + " " + waiting + " " + group.repeated;
    }

    private static void configure(ClientConfig client, String instance) {
        client.setNamesrvAddr(namesrv);
        client.setInstanceName(instance);
        client.setMqClientApiTimeout(TIMEOUT_MILLIS);
        client.setPollNameServerInterval(ROUTE_POLL_MILLIS);
    }

    private static void send(String name, Kind kind, int count, boolean insists) {
        Topic topic = topic(name);
        int first = topic.next.getAndAdd(count);
        List<Message> messages = new ArrayList<>();
        for (int number = first; number < first + count; number++) {
            messages.add(newMessage(name, kind, number));
        }
        // The first sends of a cold JVM may fail, and the poison must arrive.
        boolean mustArrive = insists || kind == Kind.PLAIN && first <= POISON;
        while (!isStored(kind, messages)) {
            topic.failed.addAndGet(count);
            if (!mustArrive) {
                return;
            }
            pause(1000);
        }
        IntStream.range(first, first + count).forEach(topic.sent::add);
    }

    private static Message newMessage(String topic, Kind kind, int number) {
        Message message = new Message(topic, number % 2 == 0 ? "A" : "B", String.valueOf(number).getBytes(UTF_8));
        if (kind == Kind.DELAYED) {
            message.setDelayTimeLevel(DELAY_LEVEL);
        } else if (kind == Kind.OVERSIZED) {
            byte[] incompressible = new byte[OVERSIZED_BYTES];
            new Random(number).nextBytes(incompressible);
            message.setBody(incompressible);
        }
        return message;
    }

    private static boolean isStored(Kind kind, List<Message> messages) {
        try {
            if (kind == Kind.TRANSACTIONAL) {
                return TRANSACTIONS.sendMessageInTransaction(messages.get(0), null).getSendStatus() == SendStatus.SEND_OK;
            }
            SendResult result = messages.size() == 1
                    ? PRODUCER.send(messages.get(0), TIMEOUT_MILLIS)
                    : PRODUCER.send(messages, TIMEOUT_MILLIS);
            return result.getSendStatus() == SendStatus.SEND_OK;
        } catch (Exception e) { // brokers fail on purpose
            return false;
        }
    }

    private static void startPushConsumer(String[] words) throws Exception {
        Group group = group(words[2]);
        Behaviour behaviour = Behaviour.valueOf(words[5]);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(words[2]);
        configure(consumer, words[2] + "-" + (behaviour == Behaviour.SHARES_ITS_ID ? 0 : group.shutdowns.size()));
        if (words.length > 6) {
            consumer.setNamesrvAddr(words[6]);
        }
        if (words.length > 7) {
            consumer.setInstanceName(words[7]);
        }
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(1);
        consumer.subscribe(words[3], words[4]);
        if (words[1].equals("pop")) { // by reflection, because this file is also compiled against 4.x
            DefaultMQPushConsumer.class.getMethod("setClientRebalance", boolean.class).invoke(consumer, false);
        }
        adapt(consumer, behaviour);
        if (behaviour == Behaviour.ORDERLY_REJECTS_SEVEN) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) ->
                    accepts(group, behaviour, messages.get(0))
                            ? ConsumeOrderlyStatus.SUCCESS
                            : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                context.setDelayLevelWhenNextConsume(behaviour == Behaviour.REJECTS_ALL ? 1 : 0);
                return accepts(group, behaviour, messages.get(0))
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        }
        consumer.start();
        group.shutdowns.add(consumer::shutdown);
    }

    private static void adapt(DefaultMQPushConsumer consumer, Behaviour behaviour) {
        switch (behaviour) {
            case BROADCASTS:
                consumer.setMessageModel(broadcasting(consumer.getMessageModel()));
                break;
            case SLOW: // so that most of its backlog stays on the broker
                consumer.setPullThresholdForQueue(20);
                consumer.setPullBatchSize(4);
                break;
            case HANGS_AT_SEVEN: // the other thread carries on
                consumer.setConsumeThreadMin(2);
                break;
            case SHARES_ITS_ID: // it gets its own connections, as in another process
                MQClientManager.getInstance().removeClientFactory(consumer.buildMQClientId());
                break;
            case TAKES_HALF_OF_THE_QUEUES:
                consumer.setAllocateMessageQueueStrategy(new AllocateMessageQueueAveragely() {
                    @Override
                    public List<MessageQueue> allocate(String group, String id, List<MessageQueue> all, List<String> ids) {
                        return all.subList(0, all.size() / 2);
                    }
                });
                break;
            case REJECTS_ALL:
                consumer.setMaxReconsumeTimes(1);
                break;
            case REJECTS_EVERY_FIFTH:
                consumer.setMaxReconsumeTimes(0);
                break;
            default:
        }
    }

    /** The versions have MessageModel in different packages. */
    private static <E extends Enum<E>> E broadcasting(E model) {
        return Enum.valueOf(model.getDeclaringClass(), "BROADCASTING");
    }

    private static boolean accepts(Group group, Behaviour behaviour, MessageExt message) {
        int number = numberOf(message);
        boolean hangs = behaviour == Behaviour.HANGS
                || behaviour == Behaviour.HANGS_AT_SEVEN && number == POISON
                || behaviour == Behaviour.RETRIES_FIRST_THEN_HANGS && number > 0;
        if (hangs) {
            new Semaphore(0).acquireUninterruptibly();
        }
        if (behaviour == Behaviour.SLOW) {
            pause(500);
        }
        boolean rejected = behaviour == Behaviour.RETRIES_ALL
                || behaviour == Behaviour.REJECTS_ALL
                || behaviour == Behaviour.REJECTS_EVERY_FIFTH && number % 5 == 0
                || behaviour == Behaviour.RETRIES_FIRST && number == 0 && message.getReconsumeTimes() == 0
                || behaviour == Behaviour.RETRIES_FIRST_THEN_HANGS
                || behaviour == Behaviour.ORDERLY_REJECTS_SEVEN && number == POISON;
        if (!rejected) {
            group.accept(message);
        }
        return !rejected;
    }

    private static DefaultLitePullConsumer startPullConsumer(String name, String topic, boolean commits) throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(name);
        configure(consumer, name);
        consumer.setAutoCommit(commits);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.start();
        return consumer;
    }

    private static void startPolling(String name, String topic, int limit) throws Exception {
        Group group = group(name);
        DefaultLitePullConsumer consumer = startPullConsumer(name, topic, true);
        group.shutdowns.add(consumer::shutdown);
        new Thread(() -> {
            while (consumer.isRunning() && group.accepted.size() < limit) {
                consumer.poll().forEach(group::accept);
            }
        }).start();
    }

    private static void startStreamJob(String name, String topic) throws Exception {
        Group group = group(name);
        DefaultLitePullConsumer consumer = startPullConsumer(name, topic, false);
        new Thread(() -> {
            boolean hasCommitted = false;
            while (true) {
                consumer.poll().forEach(group::accept);
                if (!hasCommitted && group.accepted.size() >= 20) {
                    consumer.commitSync();
                    hasCommitted = true;
                }
            }
        }).start();
    }

    private static int numberOf(MessageExt message) {
        return Integer.parseInt(new String(message.getBody(), UTF_8));
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
