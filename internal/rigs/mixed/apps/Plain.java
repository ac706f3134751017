import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Poll loops with auto-commit, on a client that speaks KIP-848. Argument: BOOTSTRAP. Commands: see consumer.go. */
class Plain extends Thread {
    final Map<String, Object> config = new HashMap<>();
    final AtomicLong stallMs = new AtomicLong();
    volatile long workMs;
    volatile boolean closed, commitsSync;
    String topic;

    public static void main(String[] args) throws Exception {
        Map<String, Plain> apps = new HashMap<>();
        var in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; ) {
            String[] words = line.split("[ =]");
            Plain app = apps.computeIfAbsent(words[1], id -> new Plain());
            switch (words[0]) {
                case "start" -> {
                    app.config.putAll(Map.of("bootstrap.servers", args[0], "group.id", words[2]));
                    for (int i = 5; i < words.length; i += 2) {
                        app.config.put(words[i], words[i + 1]);
                    }
                    app.topic = words[3];
                    app.start();
                }
                case "work" -> app.workMs = Long.parseLong(words[2]);
                case "stall" -> app.stallMs.set(Long.parseLong(words[2]));
                case "commit" -> app.commitsSync = true;
                case "close" -> app.closed = true;
                default -> throw new IllegalArgumentException("unknown command: " + line);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    @Override
    public void run() {
        try {
            consume();
            while (commitsSync && !closed) {
                Thread.sleep(5000); // a supervisor's back-off
                consume();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void consume() throws InterruptedException {
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!closed) {
                int records = consumer.poll(Duration.ofSeconds(1)).count();
                Thread.sleep(records * workMs + stallMs.getAndSet(0));
                if (commitsSync && records > 0) {
                    consumer.commitSync();
                }
            }
        } catch (RuntimeException e) {
            System.err.println(config.get("group.id") + " crashed: " + e);
        }
    }
}
