// Flink copies the values of `sales` to `copy`. The job fails once, at the value "poison", and resumes from its checkpoint:
// FlinkCopy SERVER
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

public class FlinkCopy implements MapFunction<String, String>, CheckpointListener {
  // The whole job runs in this process, so this field survives its restart.
  static volatile boolean hasFailed;

  @Override
  public String map(String value) {
    if (!value.equals("poison") || hasFailed) return value;
    hasFailed = true;
    System.out.println("failed");
    throw new IllegalStateException("the planned failure");
  }

  @Override
  public void notifyCheckpointComplete(long id) {
    System.out.println("checkpoint " + id);
  }

  public static void main(String[] args) throws Exception {
    var settings = Configuration.fromMap(Map.of(
        "execution.checkpointing.interval", "500 ms",
        "restart-strategy.type", "fixed-delay",
        "restart-strategy.fixed-delay.attempts", "1",
        "rest.bind-port", "0"));
    for (var name : "rest.address rest.bind-address jobmanager.bind-host taskmanager.host taskmanager.bind-host".split(" "))
      settings.setString(name, "127.0.0.1");
    var source = KafkaSource.<String>builder()
        .setBootstrapServers(args[0])
        .setTopics("sales")
        .setGroupId("flink")
        .setStartingOffsets(OffsetsInitializer.earliest())
        .setValueOnlyDeserializer(new SimpleStringSchema())
        .build();
    var records = KafkaRecordSerializationSchema.builder()
        .setTopic("copy")
        .setValueSerializationSchema(new SimpleStringSchema())
        .build();
    var sink = KafkaSink.<String>builder()
        .setBootstrapServers(args[0])
        .setRecordSerializer(records)
        .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
        .build();
    var flink = StreamExecutionEnvironment.createLocalEnvironment(1, settings);
    flink.fromSource(source, WatermarkStrategy.noWatermarks(), "sales").map(new FlinkCopy()).sinkTo(sink);
    flink.execute();
  }
}
