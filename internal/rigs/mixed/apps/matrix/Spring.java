import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.util.backoff.FixedBackOff;

/** One listener container. Arguments and orders: see matrix_member.go. It is compiled together with Orders.java. */
class Spring {
    public static void main(String[] args) throws Exception {
        var factory = new DefaultKafkaConsumerFactory<>(Orders.start(args), new StringDeserializer(), new StringDeserializer());
        var properties = new ContainerProperties(args[4]);
        properties.setMessageListener((MessageListener<String, String>) Orders::handle);

        var container = new KafkaMessageListenerContainer<>(factory, properties);
        if (args[0].equals("back-off")) {
            long interval = Long.parseLong(System.getenv("BACK_OFF_MS"));
            container.setCommonErrorHandler(new DefaultErrorHandler(new FixedBackOff(interval, 3)));
        }

        container.start();
        while (!Orders.closing) {
            Thread.sleep(500);
        }
        container.stop();
    }
}
