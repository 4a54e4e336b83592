import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's producer and consumer for bench/kafka.mjs. The program lives for the whole benchmark and keeps its
 * connections, so that its code is compiled as in a long-running service.
 *
 * Each input line is an order: KIND EVENTS SETTING=VALUE... Each output line is the rate in events a second.
 */
public class Client {
  static final TopicPartition SALES = new TopicPartition("sales", 0);
  static final Map<Map<String, Object>, KafkaProducer<byte[], byte[]>> producers = new HashMap<>();
  static final Map<Map<String, Object>, KafkaConsumer<byte[], byte[]>> consumers = new HashMap<>();

  /** The arguments are the address of the server and the size of an event in bytes. */
  public static void main(String[] args) throws Exception {
    var event = new ProducerRecord<byte[], byte[]>(SALES.topic(), "x".repeat(Integer.parseInt(args[1])).getBytes());
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var words = List.of(line.split(" "));
      int events = Integer.parseInt(words.get(1));
      var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", args[0]));
      for (var pair : words.subList(2, words.size())) settings.put(pair.split("=")[0], pair.split("=")[1]);
      long startNs = System.nanoTime();
      switch (words.get(0)) {
        case "produce" -> produce(producerOf(settings), event, events);
        case "produce-each" -> produceEach(producerOf(settings), event, events);
        case "consume" -> events = consume(consumerOf(settings), events);
        default -> throw new IllegalArgumentException(line);
      }
      System.out.println(events * 1e9 / (System.nanoTime() - startNs));
    }
  }

  static KafkaProducer<byte[], byte[]> producerOf(Map<String, Object> settings) {
    return producers.computeIfAbsent(
        settings, each -> new KafkaProducer<>(each, new ByteArraySerializer(), new ByteArraySerializer()));
  }

  static KafkaConsumer<byte[], byte[]> consumerOf(Map<String, Object> settings) {
    return consumers.computeIfAbsent(
        settings, each -> new KafkaConsumer<>(each, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
  }

  static void produce(KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> event, int events)
      throws Exception {
    var failure = new AtomicReference<Exception>();
    for (int sent = 0; sent < events; sent++) {
      producer.send(event, (stored, error) -> {
        if (error != null) failure.set(error);
      });
    }
    producer.flush();
    if (failure.get() != null) throw failure.get();
  }

  static void produceEach(KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> event, int events)
      throws Exception {
    for (int sent = 0; sent < events; sent++) producer.send(event).get();
  }

  /** Reads from the start of the topic. Returns the number of events, because the last batch may bring more. */
  static int consume(KafkaConsumer<byte[], byte[]> consumer, int events) {
    consumer.assign(List.of(SALES));
    consumer.seek(SALES, 0);
    int read = 0;
    while (read < events) {
      int count = consumer.poll(Duration.ofMinutes(1)).count();
      if (count == 0) throw new IllegalStateException("the topic ends after " + read + " events");
      read += count;
    }
    return read;
  }
}
