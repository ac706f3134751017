import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/**
 * A job with checkpoints, on Flink's cluster in one process. Arguments: BOOTSTRAP GROUP TOPIC DIR.
 * At the end of its input it stops with a savepoint, from which the next start goes on.
 * DIR/source-uid replaces the id under which the source keeps its state.
 */
class FlinkJob {
    public static void main(String[] args) throws Exception {
        Path dir = Path.of(args[3]);
        Path lastSavepoint = dir.resolve("last-savepoint");
        var config = Configuration.fromMap(Map.of(
                "parallelism.default", "2",
                "execution.checkpointing.interval", "10 s",
                "execution.checkpointing.dir", dir.resolve("checkpoints").toUri().toString(),
                "io.tmp.dirs", dir.toString(),
                "jobmanager.bind-host", "127.0.0.1",
                "taskmanager.bind-host", "127.0.0.1",
                "rest.bind-address", "127.0.0.1",
                "rest.bind-port", "0"));
        if (Files.exists(lastSavepoint)) {
            config.setString("execution.state-recovery.path", Files.readString(lastSavepoint));
        }
        var source = KafkaSource.<String>builder()
                .setBootstrapServers(args[0])
                .setGroupId(args[1])
                .setTopics(args[2])
                .setProperty("enable.metrics.push", "false")
                .setValueOnlyDeserializer(new JsonText())
                .build();
        Path uidFile = dir.resolve("source-uid");
        String sourceUid = Files.exists(uidFile) ? Files.readString(uidFile) : "source";
        var env = StreamExecutionEnvironment.createLocalEnvironment(config);
        env.fromSource(source, WatermarkStrategy.noWatermarks(), args[2]).uid(sourceUid)
                .rebalance()
                .map(new Store(dir.resolve("broken").toString())).uid("store")
                .sinkTo(new DiscardingSink<>());
        var job = env.executeAsync(args[1]);

        System.in.transferTo(OutputStream.nullOutputStream());
        String savepoints = dir.resolve("savepoints").toUri().toString();
        Files.writeString(lastSavepoint, job.stopWithSavepoint(false, savepoints, SavepointFormatType.CANONICAL).get());
        System.exit(0);
    }

    static class JsonText extends AbstractDeserializationSchema<String> {
        @Override
        public String deserialize(byte[] value) throws IOException {
            if (value[0] != '{') {
                throw new IOException("the record is not JSON");
            }
            return new String(value, StandardCharsets.UTF_8);
        }
    }

    /** An operator whose snapshots block while a file exists. */
    static class Store implements MapFunction<String, String>, CheckpointedFunction {
        private final String broken;

        Store(String broken) {
            this.broken = broken;
        }

        @Override
        public String map(String value) {
            return value;
        }

        @Override
        public void initializeState(FunctionInitializationContext context) {}

        @Override
        public void snapshotState(FunctionSnapshotContext context) throws InterruptedException {
            while (Files.exists(Path.of(broken))) {
                Thread.sleep(1000);
            }
        }
    }
}
