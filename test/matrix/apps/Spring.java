import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.boot.autoconfigure.kafka.KafkaProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.util.backoff.FixedBackOff;

/** One listener container. Arguments and orders: see ../member.go. It is compiled together with Orders.java. */
class Spring {
    public static void main(String[] args) throws Exception {
        var config = Orders.start(args);
        bindBootProperties(config);
        Orders.rejectUnknownSettings(config);

        var factory = new DefaultKafkaConsumerFactory<>(config, new StringDeserializer(), new StringDeserializer());
        var properties = new ContainerProperties(args[4]);
        MessageListener<String, String> listener = record -> Orders.handle(record.partition(), record.offset());
        properties.setMessageListener(listener);

        var container = new KafkaMessageListenerContainer<>(factory, properties);
        if (args[0].equals("back-off")) {
            var backOff = new FixedBackOff(Long.parseLong(System.getenv("BACK_OFF_MS")), 3);
            container.setCommonErrorHandler(new DefaultErrorHandler(backOff));
        }

        container.start();
        Orders.awaitClose();
        container.stop();
    }

    /** Lets Spring Boot itself turn its properties into the consumer's settings. */
    static void bindBootProperties(Map<String, Object> config) {
        var strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT);
        var binder = new Binder(new MapConfigurationPropertySource(config));
        var boot = binder.bindOrCreate("spring.kafka", Bindable.of(KafkaProperties.class), strict);

        config.keySet().removeIf(name -> name.startsWith("spring.kafka."));
        config.putAll(boot.getProperties());
        config.putAll(boot.getConsumer().buildProperties(null));
    }
}
