import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/**
 * Groups of one member with default settings, each with a topic GROUP-in of three partitions and its producer.
 * Arguments: BOOTSTRAP STATE_DIR. Commands on standard input: "classic|share|streams GROUP" starts the
 * member, "hang GROUP" blocks its handler, "stop GROUP" closes it.
 */
class Groups {
    static final Duration POLL = Duration.ofMillis(500);

    public static void main(String[] args) throws Exception {
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", args[0]), new StringSerializer(), new StringSerializer());
        var writer = Executors.newSingleThreadScheduledExecutor();
        Map<String, Member> members = new HashMap<>();
        var in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; ) {
            String command = line.split(" ")[0], group = line.split(" ")[1];
            switch (command) {
                case "hang" -> members.get(group).hangs = true;
                case "stop" -> members.get(group).stopped = true;
                default -> {
                    var member = new Member(args[0], group, args[1]);
                    if (members.put(group, member) == null) {
                        writer.scheduleAtFixedRate(() -> {
                            for (int i = 0; i < 15; i++) {
                                producer.send(new ProducerRecord<>(group + "-in", i % 3, null, "x"));
                            }
                        }, 0, 1, TimeUnit.SECONDS);
                    }
                    new Thread(() -> member.run(command)).start();
                }
            }
        }
        Runtime.getRuntime().halt(0);
    }

    static class Member {
        final Properties config = new Properties();
        final String group, stateDir;
        volatile boolean hangs, stopped;

        Member(String bootstrap, String group, String stateDir) {
            config.put("bootstrap.servers", bootstrap);
            this.group = group;
            this.stateDir = stateDir;
        }

        void run(String protocol) {
            var topics = List.of(group + "-in");
            if (protocol.equals("streams")) {
                config.putAll(Map.of("application.id", group, "group.protocol", "streams", "state.dir", stateDir));
                var builder = new StreamsBuilder();
                builder.stream(topics, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> handle());
                try (var streams = new KafkaStreams(builder.build(), config)) {
                    streams.start();
                    while (!stopped) {
                        LockSupport.parkNanos(POLL.toNanos());
                    }
                }
                return;
            }
            config.put("group.id", group);
            if (protocol.equals("share")) {
                try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(topics);
                    while (!stopped) {
                        consumer.poll(POLL).forEach(record -> handle());
                    }
                }
                return;
            }
            try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(topics);
                while (!stopped) {
                    consumer.poll(POLL).forEach(record -> handle());
                }
            }
        }

        void handle() {
            while (hangs && !stopped) {
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }
}
