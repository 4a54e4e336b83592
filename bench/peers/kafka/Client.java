import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's producers and consumers for bench/kafka.mjs. The program lives for the whole benchmark and keeps its
 * connections, so that its code is compiled as in a long-running service.
 *
 * Each input line is: ORDER TOPIC KIND COUNT SETTING=VALUE... Each answer is: done EVENTS MILLISECONDS.
 */
public class Client {
  public record Item(String sku, int count) {}

  public record Sale(String till, int receipt, int cents, String paid, List<Item> items, String token) {}

  static final ObjectReader JSON_READER = new ObjectMapper().readerFor(Sale.class);
  static final ObjectWriter JSON_WRITER = new ObjectMapper().writerFor(Sale.class);
  static final Callback NOTE_FAILURE = (stored, error) -> {
    if (error != null) Client.failure = error;
  };
  static final Map<Map<String, Object>, KafkaProducer<String, byte[]>> producers = new HashMap<>();
  static final Map<Map<String, Object>, KafkaConsumer<String, byte[]>> consumers = new HashMap<>();
  static byte[][] bodies;
  static Sale[] sales;
  static volatile Exception failure;

  /** The argument is a file with one sale in each line. */
  public static void main(String[] args) {
    try {
      bodies = Files.readAllLines(Path.of(args[0])).stream().map(String::getBytes).toArray(byte[][]::new);
      sales = new Sale[bodies.length];
      for (int at = 0; at < bodies.length; at++) sales[at] = JSON_READER.readValue(bodies[at]);
      var input = new BufferedReader(new InputStreamReader(System.in));
      for (String line; (line = input.readLine()) != null; ) obey(List.of(line.split(" ")));
    } catch (Exception error) {
      error.printStackTrace();
    }
    System.exit(1);
  }

  static void obey(List<String> words) throws Exception {
    String topic = words.get(1);
    boolean isJson = words.get(2).contains("json"), hasKeys = words.get(2).contains("keys");
    int count = Integer.parseInt(words.get(3));
    var settings = new HashMap<String, Object>();
    for (var pair : words.subList(4, words.size())) settings.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
    long startNs = System.nanoTime();
    switch (words.get(0)) {
      case "create" -> create(settings, topic, count);
      case "delete" -> delete(settings, topic);
      case "produce", "produce-small" -> produce(producerOf(settings), topic, isJson, hasKeys, count);
      case "produce-each" -> produceEach(producerOf(settings), topic, count);
      case "post-each" -> postEach(settings, topic, count);
      case "consume" -> count = consume(consumerOf(settings), topic, isJson, hasKeys, count);
      default -> throw new IllegalArgumentException(words.get(0));
    }
    System.out.println("done " + count + " " + (System.nanoTime() - startNs) / 1e6);
  }

  /** Creates a topic with one partition, whose writes are confirmed only when all its replicas have them. */
  static void create(Map<String, Object> settings, String name, int replicas) throws Exception {
    var topic = new NewTopic(name, Map.of(0, List.of(1, 2).subList(0, replicas)));
    topic.configs(Map.of("min.insync.replicas", String.valueOf(replicas)));
    try (var admin = Admin.create(settings)) {
      // The second broker may still be starting.
      for (int attempt = 1; ; attempt++) {
        try {
          admin.createTopics(List.of(topic)).all().get();
          return;
        } catch (ExecutionException error) {
          if (attempt == 300 || error.getCause() instanceof TimeoutException) throw error;
          Thread.sleep(200);
        }
      }
    }
  }

  static void delete(Map<String, Object> settings, String topic) throws Exception {
    // A client that stayed open would ask for the deleted topic again and again.
    producers.values().forEach(KafkaProducer::close);
    producers.clear();
    consumers.values().forEach(KafkaConsumer::close);
    consumers.clear();
    try (var admin = Admin.create(settings)) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  static KafkaProducer<String, byte[]> producerOf(Map<String, Object> settings) {
    settings.put("acks", "all");
    return producers.computeIfAbsent(
        settings, each -> new KafkaProducer<>(each, new StringSerializer(), new ByteArraySerializer()));
  }

  static KafkaConsumer<String, byte[]> consumerOf(Map<String, Object> settings) {
    return consumers.computeIfAbsent(
        settings, each -> new KafkaConsumer<>(each, new StringDeserializer(), new ByteArrayDeserializer()));
  }

  static void produce(KafkaProducer<String, byte[]> producer, String topic, boolean isJson, boolean hasKeys, int count)
      throws Exception {
    for (int sent = 0; sent < count; sent++) {
      int at = sent % sales.length;
      var body = isJson ? JSON_WRITER.writeValueAsBytes(sales[at]) : bodies[at];
      producer.send(new ProducerRecord<>(topic, hasKeys ? sales[at].till() : null, body), NOTE_FAILURE);
    }
    producer.flush();
    if (failure != null) throw failure;
  }

  static void produceEach(KafkaProducer<String, byte[]> producer, String topic, int count) throws Exception {
    for (int sent = 0; sent < count; sent++) {
      producer.send(new ProducerRecord<>(topic, bodies[sent % bodies.length])).get();
    }
  }

  /** Does the same as `produceEach` over HTTP. Java keeps the connection open between the requests. */
  static void postEach(Map<String, Object> settings, String topic, int count) throws Exception {
    var url = URI.create(settings.get("url") + "/topics/" + topic).toURL();
    for (int sent = 0; sent < count; sent++) {
      var request = (HttpURLConnection) url.openConnection();
      request.setDoOutput(true);
      request.setRequestProperty("Content-Type", "application/json");
      request.setRequestProperty("Authorization", "Bearer " + settings.get("token"));
      request.getOutputStream().write(bodies[sent % bodies.length]);
      try (var answer = request.getInputStream()) {
        answer.readAllBytes();
      }
    }
  }

  /** Reads from the start of the topic. Returns the number of events, because the last batch may bring more. */
  static int consume(KafkaConsumer<String, byte[]> consumer, String topic, boolean isJson, boolean hasKeys, int count)
      throws Exception {
    var partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    int read = 0;
    long sum = 0;
    while (read < count) {
      var records = consumer.poll(Duration.ofMinutes(1));
      if (records.isEmpty()) throw new IllegalStateException("the topic ends after " + read + " events");
      sum += sumOf(records, isJson, hasKeys);
      read += records.count();
    }
    if (sum <= 0) throw new IllegalStateException("the events are not the sales that were written");
    return read;
  }

  /** Uses the body and the key of each event, as meshwork's reader does. */
  static long sumOf(ConsumerRecords<String, byte[]> records, boolean isJson, boolean hasKeys) throws Exception {
    long sum = 0;
    for (var each : records) {
      sum += isJson ? JSON_READER.<Sale>readValue(each.value()).cents() : each.value()[0];
      // At Kafka, the topic also has the few records of `produceEach`, which have no key.
      if (hasKeys && each.key() != null) sum += each.key().length();
    }
    return sum;
  }
}
