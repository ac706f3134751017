import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/** Spring Kafka and Streams applications. Arguments: BOOTSTRAP STATE_DIR. Commands: see consumer.go. */
class Apps {
    public static void main(String[] args) throws Exception {
        Map<String, App> apps = new HashMap<>();
        var in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; ) {
            String[] words = line.split("[ =]");
            App app = apps.computeIfAbsent(words[1], id -> new App());
            switch (words[0]) {
                case "start" -> {
                    app.group = words[2];
                    if (words[4].equals("streams")) {
                        app.startStreams(args[0], words[3], args[1] + "/" + words[1]);
                    } else {
                        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", args[0], "group.id", app.group));
                        for (int i = 5; i < words.length; i += 2) {
                            config.put(words[i], words[i + 1]);
                        }
                        app.startSpring(config, words[3]);
                    }
                }
                case "work" -> app.workMs.set(Long.parseLong(words[2]));
                case "stall" -> app.stallMs.set(Long.parseLong(words[2]));
                case "pause" -> app.pause.run();
                case "close" -> new Thread(app.close).start();
                default -> throw new IllegalArgumentException("unknown command: " + line);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    static class App {
        final AtomicLong workMs = new AtomicLong();
        final AtomicLong stallMs = new AtomicLong();
        String group;
        Runnable pause;
        Runnable close;

        void startSpring(Map<String, Object> config, String topic) {
            var factory = new DefaultKafkaConsumerFactory<>(config, new StringDeserializer(), new StringDeserializer());
            var properties = new ContainerProperties(topic);
            properties.setMessageListener((MessageListener<String, String>) record -> handle(record.value()));
            var container = new KafkaMessageListenerContainer<>(factory, properties);
            pause = () -> container.pausePartition(new TopicPartition(topic, 0));
            close = container::stop;
            container.start();
        }

        void startStreams(String bootstrap, String topic, String stateDir) {
            var builder = new StreamsBuilder();
            builder.stream(topic, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> handle(value));
            var properties = new Properties();
            properties.putAll(Map.of("bootstrap.servers", bootstrap, "application.id", group, "state.dir", stateDir));
            var streams = new KafkaStreams(builder.build(), properties);
            close = streams::close;
            streams.start();
        }

        void handle(String value) {
            if (!value.startsWith("{")) {
                throw new IllegalArgumentException(group + " crashed: the record is not JSON");
            }
            try {
                Thread.sleep(workMs.get() + stallMs.getAndSet(0));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
