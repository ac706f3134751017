import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A beginner's application: any exception closes its consumer and ends the process.
 *
 * <p>The arguments are KEY=VALUE. Keys that begin with "app." are its own, and the others Kafka's.
 * The line "block" on standard input keeps the consumers from polling until the line "resume".
 * The end of the input closes them.
 */
class App {
  static final Map<String, String> settings = new HashMap<>();
  static volatile boolean blocked;
  static volatile boolean closing;

  public static void main(String[] args) {
    for (String arg : args) {
      String[] pair = arg.split("=", 2);
      settings.put(pair[0], pair[1]);
    }

    for (int i = 0; i < readNumber("app.consumers", 1); i++) {
      new Thread(App::consume).start();
    }

    Scanner commands = new Scanner(System.in);
    while (commands.hasNextLine()) {
      blocked = commands.nextLine().equals("block");
    }
    blocked = false;
    closing = true;
  }

  static int readNumber(String key, int fallback) {
    return settings.containsKey(key) ? Integer.parseInt(settings.get(key)) : fallback;
  }

  static boolean isOn(String key) {
    return Boolean.parseBoolean(settings.get(key));
  }

  static void consume() {
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(new HashMap<String, Object>(settings), bytes, bytes)) {
      consumer.subscribe(List.of(settings.get("app.topic")));
      while (!closing) {
        handleBatch(consumer);
        waitWhileBlocked();
        if (isOn("app.backpressure")) pauseSomePartitions(consumer);
      }
    } catch (Exception e) {
      System.err.println("app dies of " + e);
      System.exit(1);
    }
  }

  static void handleBatch(Consumer<?, ?> consumer) throws InterruptedException {
    int count = consumer.poll(Duration.ofMillis(readNumber("app.poll.ms", 500))).count();
    if (count == 0) Thread.sleep(1); // a poll that doesn't wait would take a whole core from the broker

    for (int i = 0; i < count; i++) {
      Thread.sleep(readNumber("app.work.ms", 0));
      if (isOn("app.commit.each")) consumer.commitSync();
    }
  }

  static void waitWhileBlocked() throws InterruptedException {
    if (blocked) System.err.println("app is blocked");
    while (blocked) Thread.sleep(20);
  }

  /** Makes fetch sessions differ in size. A session can only displace a smaller one. */
  static void pauseSomePartitions(Consumer<?, ?> consumer) {
    var partitions = new ArrayList<>(consumer.assignment());
    consumer.resume(partitions);
    consumer.pause(partitions.subList(0, (int) (Math.random() * partitions.size())));
  }
}
