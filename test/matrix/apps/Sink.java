import java.io.FileWriter;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.cli.ConnectStandalone;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.storage.StringConverter;

/** One Connect worker with a sink. Arguments and orders: see ../member.go. It is compiled together with Orders.java. */
class Sink {
    public static class Warehouse extends SinkConnector {
        private Map<String, String> settings;

        @Override
        public void start(Map<String, String> settings) {
            this.settings = settings;
        }

        @Override
        public Class<? extends Task> taskClass() {
            return Writer.class;
        }

        @Override
        public List<Map<String, String>> taskConfigs(int tasks) {
            return Collections.nCopies(tasks, settings);
        }

        @Override
        public ConfigDef config() {
            return new ConfigDef();
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public void stop() {}
    }

    public static class Writer extends SinkTask {
        @Override
        public void put(Collection<SinkRecord> records) {
            records.forEach(record -> Orders.handle(record.kafkaPartition(), record.kafkaOffset()));
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public void start(Map<String, String> settings) {}

        @Override
        public void stop() {}
    }

    public static void main(String[] args) throws Exception {
        var connector = new Properties();
        connector.putAll(Orders.start(args));
        connector.put("name", connector.remove("group.id").toString().replaceFirst("^connect-", ""));
        connector.put("connector.class", Warehouse.class.getName());
        connector.put("topics", args[4]);
        connector.put("tasks.max", "2");

        var worker = new Properties();
        worker.put("bootstrap.servers", connector.remove("bootstrap.servers"));
        worker.put("listeners", System.getenv("CONNECT"));
        worker.put("offset.storage.file.filename", args[1] + ".offsets");
        worker.put("key.converter", StringConverter.class.getName());
        worker.put("value.converter", StringConverter.class.getName());
        worker.put("plugin.discovery", "service_load");

        String[] files = {store(worker, args[1] + ".worker"), store(connector, args[1] + ".connector")};
        new Thread(() -> ConnectStandalone.main(files)).start();
        Orders.awaitClose();
        System.exit(0);
    }

    static String store(Properties properties, String path) throws IOException {
        try (var file = new FileWriter(path)) {
            properties.store(file, null);
        }
        return path;
    }
}
