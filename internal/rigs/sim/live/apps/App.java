import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One Java consumer, the twin of consumer.py. process.go has its arguments and commands, and report.go what it reports. */
class App implements ConsumerRebalanceListener {
    static final int CRASHED = 3;

    /** The offsets up to which a partition is fetched, in a batch, processed, and committed in a transaction. */
    static class Place {
        long fetched, taken, done, sent;
    }

    record Chunk(int partition, long start, long end) {}

    record Conditions(double workMs, long dependencyBack, int blocked, long blockedAt, int poisoned, long poisonAt, boolean crashLeaves) {}

    final String topic, commits;
    final int batchSize;
    final boolean inTurn, leaves, libraryCommits;
    final KafkaConsumer<byte[], byte[]> consumer;
    final TreeMap<Integer, Place> owned = new TreeMap<>();
    final Map<Integer, Long> unreported = new HashMap<>();
    KafkaProducer<byte[], byte[]> producer;
    volatile Conditions conditions;
    volatile long stallMs;
    volatile boolean closing, stalled;
    boolean busy, uncommitted, crashing;
    long triedAt = now(), reportedAt;
    double workedUntil;
    int turn;
    String member = "";

    App(String[] args) {
        topic = args[0];
        batchSize = Integer.parseInt(args[1]);
        inTurn = args[2].equals("all partitions in turn");
        commits = args[3];
        leaves = args[4].equals("leaves");
        Map<String, Object> config = new HashMap<>();
        Arrays.stream(args).skip(5).map(s -> s.split("=")).forEach(s -> config.put(s[0], s[1]));
        libraryCommits = config.get("enable.auto.commit").equals("true");
        consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        if (commits.equals("in transactions")) {
            var id = topic + "-" + ProcessHandle.current().pid();
            producer = new KafkaProducer<>(Map.of("bootstrap.servers", config.get("bootstrap.servers"), "transactional.id", id), new ByteArraySerializer(), new ByteArraySerializer());
        }
    }

    public static void main(String[] args) throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in));
        var app = new App(args);
        app.obey(in.readLine());
        new Thread(() -> {
            in.lines().forEach(app::obey);
            Runtime.getRuntime().halt(0);
        }).start();
        try {
            app.run();
        } catch (Exception e) {
            exit("failed " + e, 1);
        }
    }

    static long now() {
        return System.currentTimeMillis();
    }

    static void report(String text) {
        System.out.print("@@ " + now() + " " + text + "\n");
    }

    static void exit(String text, int code) {
        report(text);
        Runtime.getRuntime().halt(code);
    }

    void obey(String line) {
        String[] w = line.split(" ");
        switch (w[0]) {
            case "conditions" -> conditions = new Conditions(Long.parseLong(w[1]) / 1e3, Long.parseLong(w[2]),
                Integer.parseInt(w[3]), Long.parseLong(w[4]), Integer.parseInt(w[5]), Long.parseLong(w[6]), w[7].equals("true"));
            case "stall" -> {
                stalled = false;
                stallMs = Long.parseLong(w[1]);
            }
            case "kill-if-stalled" -> {
                if (stalled) {
                    exit("died", 1);
                }
                stallMs = 0;
            }
            case "close" -> closing = true;
            default -> exit("failed on the command " + line, 1);
        }
    }

    void run() throws InterruptedException {
        report("ready");
        if (producer != null) {
            producer.initTransactions();
        }
        consumer.subscribe(List.of(topic), this);
        while (!closing) {
            if (commits.equals("every minute") && now() - triedAt >= 60_000) {
                commit();
            } else if (commits.equals("automatically") && !libraryCommits && now() - triedAt >= 5000) {
                triedAt = now();
                consumer.commitAsync(listDone(), null);
            }
            poll();
            List<Chunk> batch = takeBatch();
            if (!batch.isEmpty() && !busy) {
                busy = true;
                workedUntil = now();
                report("busy " + batch.get(0).partition);
            }
            for (Chunk chunk : batch) {
                process(chunk.partition, chunk.start, chunk.end);
            }
            if (busy && batch.isEmpty()) {
                busy = false;
                reportProgress();
                report("idle");
            }
            boolean afterBatches = commits.equals("after each batch") || producer != null;
            if (afterBatches && uncommitted && (batch.isEmpty() || now() - triedAt >= 900)) {
                commit();
            }
        }
        reportProgress();
        commit();
        if (leaves) {
            consumer.close();
        }
        exit("closed", 0);
    }

    void poll() {
        var records = consumer.poll(Duration.ofSeconds(busy ? 0 : 1));
        var c = conditions;
        consumer.resume(consumer.paused().stream().filter(tp -> tp.partition() != c.blocked).toList());
        for (var tp : records.partitions()) {
            var fetched = records.records(tp);
            var place = owned.get(tp.partition());
            place.fetched = fetched.get(fetched.size() - 1).offset() + 1;
            if (tp.partition() == c.blocked && place.fetched > c.blockedAt) {
                place.fetched = Math.max(place.taken, c.blockedAt);
                consumer.seek(tp, place.fetched);
                consumer.pause(List.of(tp));
            }
        }
        identify();
    }

    void identify() {
        String id = consumer.groupMetadata().memberId();
        if (!id.isEmpty() && !id.equals(member)) {
            member = id;
            report("member " + id);
        }
    }

    List<Chunk> takeBatch() {
        List<Chunk> batch = new ArrayList<>();
        for (long room = batchSize; room > 0; ) {
            var waiting = owned.keySet().stream().filter(p -> owned.get(p).fetched > owned.get(p).taken).toList();
            if (waiting.isEmpty()) {
                break;
            }
            int p = waiting.stream().filter(q -> q >= turn).findFirst().orElse(waiting.get(0));
            var place = owned.get(p);
            long count = Math.min(Math.min(place.fetched - place.taken, room), inTurn ? Math.max(1, batchSize / owned.size()) : room);
            batch.add(new Chunk(p, place.taken, place.taken + count));
            place.taken += count;
            room -= count;
            turn = inTurn ? p + 1 : p;
        }
        return batch;
    }

    void process(int partition, long start, long end) throws InterruptedException {
        while (start < end) {
            workFor(conditions.dependencyBack - now());
            var c = conditions;
            long to = Math.min(end, start + Math.max(1, (long) (500 / c.workMs)));
            if (c.poisoned == partition && start <= c.poisonAt && c.poisonAt < to) {
                to = c.poisonAt;
                if (to == start) {
                    crash();
                }
            }
            double takes = (to - start) * c.workMs;
            if (stallMs > 0) {
                to = start + 1;
                takes = stallMs;
                stallMs = 0;
                stalled = true;
            }
            workFor(takes);
            start = owned.get(partition).done = to;
            unreported.put(partition, to);
            uncommitted = true;
        }
    }

    /** Sleeps for many short records at once, and makes up for a little lateness. */
    void workFor(double ms) throws InterruptedException {
        if (ms <= 0) {
            return;
        }
        long now = now();
        workedUntil = Math.max(workedUntil, now - 250) + ms;
        if (workedUntil - reportedAt >= 500) {
            reportProgress();
        }
        if (workedUntil - now >= 50) {
            Thread.sleep((long) workedUntil - now);
        }
    }

    void reportProgress() {
        unreported.forEach((p, offset) -> report("done " + p + " " + offset));
        unreported.clear();
        reportedAt = now();
    }

    /** Has every partition, as commitSync() without arguments does; for a transaction, only those that it has read. */
    Map<TopicPartition, OffsetAndMetadata> listDone() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        owned.forEach((p, place) -> {
            if (producer == null || place.done > place.sent) {
                offsets.put(new TopicPartition(topic, p), new OffsetAndMetadata(place.done));
            }
        });
        return offsets;
    }

    void commit() {
        triedAt = now();
        uncommitted = false;
        var offsets = listDone();
        try {
            if (producer == null) {
                consumer.commitSync(offsets);
            } else if (!offsets.isEmpty()) {
                commitTransaction(offsets);
            }
        } catch (KafkaException e) {
            System.err.println("commit failed: " + e);
        }
    }

    void commitTransaction(Map<TopicPartition, OffsetAndMetadata> offsets) {
        producer.beginTransaction();
        try {
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            producer.commitTransaction();
            owned.values().forEach(place -> place.sent = place.done);
        } catch (KafkaException e) {
            producer.abortTransaction();
            throw e;
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        var committed = consumer.committed(Set.copyOf(partitions));
        for (var tp : partitions) {
            var place = new Place();
            place.fetched = place.taken = place.done = place.sent = committed.get(tp) == null ? 0 : committed.get(tp).offset();
            owned.put(tp.partition(), place);
        }
        identify();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (!libraryCommits && !crashing) {
            commit();
        }
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        partitions.forEach(tp -> owned.remove(tp.partition()));
    }

    void crash() {
        crashing = true;
        reportProgress();
        if (!conditions.crashLeaves || !leaves) {
            exit("died", CRASHED);
        }
        // Otherwise close() would commit the whole batch, and skip the record.
        consumer.assignment().forEach(tp -> consumer.seek(tp, owned.get(tp.partition()).done));
        consumer.close();
        exit("crashed-and-closed", CRASHED);
    }
}
