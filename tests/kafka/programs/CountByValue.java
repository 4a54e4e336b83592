// Kafka Streams counts the records of `sales` by their value, through a repartition topic and a changelog. The program
// prints each new count, and stops when its input ends: CountByValue SERVER STATE_DIRECTORY
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

public class CountByValue {
  public static void main(String[] args) throws Exception {
    var settings = new Properties();
    settings.put("bootstrap.servers", args[0]);
    settings.put("state.dir", args[1]);
    settings.put("application.id", "counts");
    settings.put("commit.interval.ms", 500);
    // Streams does not leave its group when it stops, so its next start waits for this time.
    settings.put("session.timeout.ms", 6_000);
    settings.put("heartbeat.interval.ms", 1_000);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    var builder = new StreamsBuilder();
    var counts = builder.<String, String>stream("sales").groupBy((key, value) -> value).count();
    counts.toStream().foreach((value, count) -> System.out.println(value + " " + count));
    try (var streams = new KafkaStreams(builder.build(), settings)) {
      streams.setStateListener((state, before) -> {
        if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
      });
      streams.start();
      System.in.readAllBytes();
    }
  }
}
