import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Java consumers, a thread each, which a supervisor restarts 8 s after they fail. Commands, one a line:
 *
 *   start ID KEY=VALUE...   Kafka's settings, and the application's (app.*)
 *   stall ID MILLIS         block once between two polls
 *   hang ID MILLIS          block once in the assignor of that consumer's group, whoever leads it
 *   close ID                leave the group
 *   kill ID                 end without LeaveGroup
 *
 * What happens goes to standard error, as "event APP NAME COUNT".
 */
class Consumers extends Thread implements ConsumerRebalanceListener {
    static final long LATE_MS = 5000;
    static final Map<Object, Long> HANGS = new ConcurrentHashMap<>();

    final Map<String, Object> config = new HashMap<>();
    final AtomicLong stallMs = new AtomicLong();
    volatile boolean closed, killed;
    boolean hasJoined;

    public static void main(String[] args) throws Exception {
        org.apache.log4j.Logger.getRootLogger().setLevel(org.apache.log4j.Level.WARN);
        Map<String, Consumers> all = new HashMap<>();
        var in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; ) {
            String[] words = line.split("[ =]");
            Consumers c = all.computeIfAbsent(words[1], id -> new Consumers());
            switch (words[0]) {
                case "start" -> {
                    for (int i = 2; i < words.length; i += 2) {
                        c.config.put(words[i], words[i + 1]);
                    }
                    c.start();
                }
                case "stall" -> c.stallMs.set(Long.parseLong(words[2]));
                case "hang" -> HANGS.put(c.config.get("group.id"), Long.parseLong(words[2]));
                case "close" -> c.closed = true;
                case "kill" -> c.killed = true;
                default -> throw new IllegalArgumentException("unknown command: " + line);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    long option(String name) {
        return Long.parseLong((String) config.getOrDefault("app." + name, "0"));
    }

    boolean ended() {
        return closed || killed;
    }

    void report(String event, long count) {
        if (count > 0) {
            System.err.println("event " + config.get("app.name") + " " + event + " " + count);
        }
    }

    /** Ends early when the process is told to end. */
    void block(long millis) {
        for (long end = System.currentTimeMillis() + millis, left; !ended() && (left = end - System.currentTimeMillis()) > 0; ) {
            LockSupport.parkNanos(Math.min(left, 250) * 1_000_000);
        }
    }

    @Override
    public void run() {
        while (!ended()) {
            var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            try {
                consume(consumer);
            } catch (RuntimeException e) {
                report(e instanceof FencedInstanceIdException ? "fenced" : "crashed", 1);
                System.err.println(config.get("client.id") + " failed: " + e);
            }
            boolean dies = killed || !closed && option("poison") > 0;
            try {
                consumer.close(CloseOptions.groupMembershipOperation(
                    dies ? CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP : CloseOptions.GroupMembershipOperation.DEFAULT));
            } catch (RuntimeException e) {
                System.err.println(config.get("client.id") + " didn't close: " + e);
            }
            closed |= option("unsupervised") > 0;
            block(8000);
        }
    }

    void consume(KafkaConsumer<String, String> consumer) {
        String topic = (String) config.get("app.topic");
        if (option("assign") > 0) {
            consumer.assign(consumer.partitionsFor(topic).stream().map(p -> new TopicPartition(topic, p.partition())).toList());
        } else {
            consumer.subscribe(List.of(topic), this);
        }
        while (!ended()) {
            var records = consumer.poll(Duration.ofSeconds(1));
            inspect(records);
            long work = records.count() * option("work.ms");
            if (option("offload") > 0) {
                pollWhileWorkersRun(consumer, work);
            } else {
                block(work + stallMs.getAndSet(0));
            }
            if (!records.isEmpty() && !ended() && "false".equals(config.get("enable.auto.commit"))) {
                try {
                    consumer.commitSync();
                } catch (CommitFailedException | RebalanceInProgressException e) {
                    report("rejected", 1);
                }
            }
        }
    }

    void inspect(ConsumerRecords<String, String> records) {
        int late = 0;
        for (var r : records) {
            if (option("poison") > 0 && r.value().equals("poison")) {
                throw new IllegalStateException("can't parse the record at offset " + r.offset());
            }
            late += System.currentTimeMillis() - r.timestamp() > LATE_MS ? 1 : 0;
        }
        report("late", late);
    }

    void pollWhileWorkersRun(KafkaConsumer<String, String> consumer, long millis) {
        for (long end = System.currentTimeMillis() + millis; !ended() && System.currentTimeMillis() < end; ) {
            consumer.pause(consumer.assignment());
            consumer.poll(Duration.ofMillis(500));
        }
        consumer.resume(consumer.paused());
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        report("joined", hasJoined ? 0 : 1);
        hasJoined = true;
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        report("revoked", partitions.size());
        block(option("revoke.ms"));
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        report("evicted", ended() ? 0 : 1);
    }

    /** An assignor that calls another system. With app.restart.ms, somebody restarts a leader that has hung for so long. */
    public static class CallingAssignor extends RangeAssignor {
        @Override
        public GroupAssignment assign(Cluster metadata, GroupSubscription subscriptions) {
            Consumers leader = (Consumers) Thread.currentThread();
            long hang = Objects.requireNonNullElse(HANGS.remove(leader.config.get("group.id")), 0L);
            long restart = leader.option("restart.ms");
            leader.block(hang > 0 && restart > 0 ? restart : hang);
            if (hang > 0 && restart > 0) {
                throw new IllegalStateException("restarted");
            }
            return super.assign(metadata, subscriptions);
        }
    }
}
