import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.slf4j.LoggerFactory;

/** One poll loop. Arguments and orders: see ../member.go. It is compiled together with Orders.java. */
class Plain {
    public static class SlowAssignor extends RangeAssignor {
        @Override
        public GroupAssignment assign(Cluster metadata, GroupSubscription subscriptions) {
            Orders.sleep(Orders.take("assign"));
            return super.assign(metadata, subscriptions);
        }
    }

    static class Flusher implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            Orders.sleep(Orders.take("revoke"));
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }

    public static void main(String[] args) throws Exception {
        String style = args[0];
        var config = Orders.start(args);
        Orders.rejectUnknownSettings(config);
        if (style.equals("commit-batch") || style.equals("commit-record")) {
            config.put("enable.auto.commit", "false");
        }
        if (style.equals("own-assignor")) {
            config.put("partition.assignment.strategy", SlowAssignor.class.getName());
        }

        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(args[4]), new Flusher());
            while (!Orders.closing) {
                var records = consumer.poll(Duration.ofSeconds(1));
                try {
                    process(consumer, records, style);
                } catch (KafkaException e) {
                    LoggerFactory.getLogger("com.example.Worker").error("Commit failed", e);
                }
            }
        }
    }

    static void process(KafkaConsumer<String, String> consumer, ConsumerRecords<String, String> records, String style) {
        for (var record : records) {
            Orders.handle(record.partition(), record.offset());
            if (style.equals("commit-record")) {
                var partition = new TopicPartition(record.topic(), record.partition());
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
            }
        }
        if (style.equals("commit-batch") && !records.isEmpty()) {
            consumer.commitSync();
        }
    }
}
