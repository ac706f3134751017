import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.retry.annotation.Backoff;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * A listener with retry topics of 10 s and 4 minutes. Arguments: BOOTSTRAP GROUP TOPIC DIR.
 * It fails every record while DIR/broken exists. DIR/serializer names the producer's value serializer.
 * A record with an attachment needs more than the heap.
 */
@Configuration(proxyBeanMethods = false)
@EnableKafka
class SpringListener {
    private static String bootstrap;
    private static Path dir;

    public static void main(String[] args) {
        bootstrap = args[0];
        System.setProperty("group", args[1]);
        System.setProperty("topic", args[2]);
        dir = Path.of(args[3]);
        new AnnotationConfigApplicationContext(SpringListener.class, Handler.class).registerShutdownHook();
    }

    @Bean
    KafkaAdmin admin() {
        return new KafkaAdmin(Map.of("bootstrap.servers", bootstrap));
    }

    @Bean
    ThreadPoolTaskScheduler scheduler() {
        return new ThreadPoolTaskScheduler();
    }

    @Bean
    KafkaTemplate<String, String> kafkaTemplate() throws Exception {
        Path file = dir.resolve("serializer");
        String serializer = Files.exists(file) ? Files.readString(file) : StringSerializer.class.getName();
        return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(Map.of(
                "bootstrap.servers", bootstrap, "enable.metrics.push", false,
                "key.serializer", StringSerializer.class, "value.serializer", serializer)));
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", false, "auto.offset.reset", "earliest"),
                new StringDeserializer(), new StringDeserializer()));
        return factory;
    }

    static class Handler {
        private byte[] attachment;

        @RetryableTopic(attempts = "3", backoff = @Backoff(delay = 10_000, multiplier = 24, maxDelay = 240_000), numPartitions = "3")
        @KafkaListener(groupId = "${group}", topics = "${topic}")
        public void handle(ConsumerRecord<String, String> record) {
            if (Files.exists(dir.resolve("broken"))) {
                throw new IllegalStateException("the mail server is away");
            }
            if (record.value().contains("attachment")) {
                attachment = new byte[1 << 30];
            }
            if (record.value().contains("flaky") && !record.topic().endsWith("-240000")) {
                throw new IllegalStateException("the mailbox is busy");
            }
        }
    }
}
