import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;

/** One Streams instance. Arguments and orders: see ../member.go. It is compiled together with Orders.java. */
class Streams {
    static class Handler extends ContextualProcessor<String, String, Void, Void> {
        @Override
        public void process(Record<String, String> record) {
            var source = context().recordMetadata().orElseThrow();
            Orders.handle(source.partition(), source.offset());
        }
    }

    public static void main(String[] args) throws Exception {
        var properties = new Properties();
        properties.putAll(Orders.start(args));
        properties.put("application.id", properties.remove("group.id"));
        properties.put("state.dir", args[1] + ".state");

        var builder = new StreamsBuilder();
        builder.stream(args[4], Consumed.with(Serdes.String(), Serdes.String())).process(Handler::new);

        try (var streams = new KafkaStreams(builder.build(), properties)) {
            streams.start();
            Orders.awaitClose();
        }
    }
}
