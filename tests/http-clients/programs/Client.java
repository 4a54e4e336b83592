// The scenario of ../scenario.test.ts in Java. java.net.http does not ask for gzip, so nginx sends it plain answers.
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.net.URI;
import java.net.http.*;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CountDownLatch;

public class Client {
  interface Task { void run() throws Exception; }
  interface LineHandler { void handle(String line) throws Exception; }

  static final HttpClient http = HttpClient.newHttpClient();
  static final PrintStream out = new PrintStream(System.out, true, UTF_8);
  static final CountDownLatch stopping = new CountDownLatch(1), drained = new CountDownLatch(1);

  /** The optional header is given as its name and its value. */
  static HttpRequest request(String method, String path, String body, String... header) {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("URL") + path))
        .header("Authorization", "Bearer " + System.getenv("TOKEN"));
    if (header.length > 0) request.headers(header);
    return method.equals("GET") ? request.build() : request.method(method, HttpRequest.BodyPublishers.ofString(body)).build();
  }

  static HttpResponse<String> sendUntilAnswered(HttpRequest request) throws InterruptedException {
    for (; ; Thread.sleep(100)) {
      try {
        var answer = http.send(request, BodyHandlers.ofString());
        if (answer.statusCode() < 500) return answer;
      } catch (IOException error) {
        out.println("failed " + error);
      }
    }
  }

  static void eachLine(String path, LineHandler handler) throws Exception {
    var answer = http.send(request("GET", path, ""), BodyHandlers.ofInputStream());
    try (var lines = new BufferedReader(new InputStreamReader(answer.body(), UTF_8))) {
      if (answer.statusCode() != 200) throw new IOException("GET " + path + ": " + answer.statusCode());
      for (String line; (line = lines.readLine()) != null; ) if (!line.isEmpty()) handler.handle(line);
    }
  }

  static void append() throws Exception {
    for (int n = 0; ; n++, Thread.sleep(50)) {
      for (int order : List.of(n, n / 2)) {
        var body = order + " " + System.getenv("TEXT");
        var answer = sendUntilAnswered(request("POST", "/topics/orders", body, "Idempotency-Key", "order-" + order));
        out.println("appended " + order + " " + answer.statusCode() + " " + answer.body().strip());
      }
    }
  }

  static void export() throws Exception {
    out.println("export-begun");
    eachLine("/topics/archive?live=0", line -> {
      out.println("exported " + line);
      drained.await();
    });
    out.println("export-ended");
    Thread.sleep(Long.MAX_VALUE);
  }

  static void read() throws Exception {
    eachLine("/topics/orders?reader=billing", line -> {
      out.println("read " + line);
      sendUntilAnswered(request("PUT", "/topics/orders/readers/billing", line));
    });
  }

  static void work() throws Exception {
    eachLine("/topics/orders?group=packers", line -> {
      out.println("job " + line);
      if (line.contains("\"text\":\"10 ")) stopping.await();
      var answer = http.send(request("PUT", "/topics/orders/groups/packers", line), BodyHandlers.discarding());
      if (answer.statusCode() != 204) throw new IOException("confirmation: " + answer.statusCode());
    });
  }

  static void repeat(Task task) {
    try {
      for (; ; Thread.sleep(100)) {
        try {
          task.run();
        } catch (IOException error) {
          out.println("failed " + error);
        }
      }
    } catch (Exception error) {
      throw new RuntimeException(error);
    }
  }

  static String getValue() throws Exception {
    var answer = sendUntilAnswered(request("GET", "/tables/accounts/anna", ""));
    var tag = answer.headers().firstValue("ETag").orElseThrow();
    out.println("value " + answer.body().strip());
    out.println("tag " + tag);
    return tag.replaceFirst("^W/", "");
  }

  static void setValue(long number, String... condition) throws Exception {
    var answer = sendUntilAnswered(request("PUT", "/tables/accounts/anna", "{\"id\":" + number + "}", condition));
    out.println("changed " + answer.statusCode());
  }

  public static void main(String[] args) throws Exception {
    for (var task : List.<Task>of(Client::append, Client::export, Client::read, Client::work))
      new Thread(() -> repeat(task)).start();
    setValue((1L << 53) + 1, "If-None-Match", "*");
    var tag = getValue();
    var input = new BufferedReader(new InputStreamReader(System.in));
    input.readLine(); // Wait until the node has received SIGTERM.
    stopping.countDown();
    input.readLine(); // Wait until the node's grace period for open requests is over.
    drained.countDown();
    input.readLine(); // Wait until the node has restarted.
    getValue();
    for (var match : List.of("W/" + tag, tag, tag)) setValue(Long.MAX_VALUE, "If-Match", match);
    getValue();
    input.readLine(); // The other threads go on until the test ends this program.
    System.exit(0);
  }
}
