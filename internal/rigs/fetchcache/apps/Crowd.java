// Many idle consumers in one process: Crowd BOOTSTRAP TOPIC GROUPS MEMBERS MAX_POLL_RECORDS.
// The groups are TOPIC-01 and so on. They close when the standard input ends.
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

class Crowd {
    public static void main(String[] args) throws Exception {
        String bootstrap = args[0];
        String topic = args[1];
        int groups = Integer.parseInt(args[2]);
        int members = Integer.parseInt(args[3]);
        String maxPollRecords = args[4];

        List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();
        for (int number = 1; number <= groups; number++) {
            Properties settings = settings(bootstrap, String.format("%s-%02d", topic, number), maxPollRecords);
            for (int member = 0; member < members; member++) {
                consumers.add(new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
            }
        }

        // They start together, so that no member holds its group's whole topic at first.
        for (KafkaConsumer<byte[], byte[]> consumer : consumers) {
            new Thread(() -> consume(consumer, topic)).start();
        }

        System.in.transferTo(OutputStream.nullOutputStream());
        consumers.forEach(KafkaConsumer::wakeup);
    }

    // The long intervals save CPU.
    static Properties settings(String bootstrap, String group, String maxPollRecords) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", group);
        settings.put("max.poll.records", maxPollRecords);
        settings.put("fetch.max.wait.ms", "8000");
        settings.put("heartbeat.interval.ms", "10000");
        settings.put("auto.commit.interval.ms", "15000");
        settings.put("retry.backoff.ms", "1000");
        settings.put("reconnect.backoff.ms", "1000");
        settings.put("reconnect.backoff.max.ms", "4000");
        settings.put("enable.metrics.push", "false");
        return settings;
    }

    static void consume(KafkaConsumer<byte[], byte[]> consumer, String topic) {
        try (consumer) {
            consumer.subscribe(List.of(topic));
            while (true) {
                consumer.poll(Duration.ofSeconds(30));
            }
        } catch (WakeupException closing) {
            // The standard input has ended.
        }
    }
}
