package io.roster.testkit.compatibility.program;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The admin port of a node. A request is a method and a path: {@code GET /names}.
 *
 * @param home where the node keeps its generated token
 */
public record AdminPort(String address, Path home) {

  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public AdminPort(String address) {
    this(address, Path.of(System.getProperty("user.home")));
  }

  /** The value of the header. A node of release 7 on its defaults has no token, and ignores it. */
  public String authorization() {
    try {
      Path file = home.resolve(".roster/admin-" + address.replace(':', '-'));
      return "Bearer " + Files.readString(file).strip();
    } catch (IOException _) {
      return "Bearer none";
    }
  }

  public HttpResponse<String> send(String request, String body)
      throws IOException, InterruptedException {
    var words = request.split(" ", 2);
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + address + words[1]))
            .header("Authorization", authorization())
            .method(words[0], HttpRequest.BodyPublishers.ofString(body))
            .timeout(DEADLINE)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Repeats the request until it succeeds. */
  public JsonElement json(String request, String body) {
    return awaitJson(request, body, _ -> true);
  }

  /** Repeats the request until it succeeds with a response that meets the condition. */
  public JsonElement awaitJson(String request, String body, Predicate<JsonElement> condition) {
    record Response(int status, String body) {}
    var response =
        await(request)
            .pollDelay(Duration.ZERO)
            .atMost(DEADLINE)
            .until(
                () -> {
                  var it = send(request, body);
                  return new Response(it.statusCode(), it.body());
                },
                it -> it.status() == 200 && condition.test(JsonParser.parseString(it.body())));
    return JsonParser.parseString(response.body());
  }

  /** Repeats {@code GET path} until its rows meet the condition. */
  public JsonElement awaitRows(String path, Predicate<List<JsonObject>> condition) {
    return awaitJson("GET " + path, "", json -> condition.test(rows(json)));
  }

  public static List<JsonObject> rows(JsonElement array) {
    return array.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject).toList();
  }

  /** Repeats the call to a worker of {@link Ledgers} until it is acknowledged. */
  public void add(String worker, long number) {
    json(call(worker, "Add"), "{\"number\":" + number + "}");
  }

  /** The request that calls a worker of {@link Ledgers} with a message of this type. */
  public static String call(String worker, String type) {
    return "POST /names/%s/call?type=ledger.%s&timeout=60000".formatted(escaped(worker), type);
  }

  public static String escaped(String worker) {
    return worker.replace("/", "%2F");
  }

  /** Declares a worker of {@link Ledgers} that owns its book, and waits until it runs. */
  public void declare(String worker) throws IOException, InterruptedException {
    // The response may only say that the worker is not running yet.
    var _ = send("POST /workers/" + worker + "?type=declared", "{\"name\":\"" + worker + "\"}");
    json("GET /names/" + worker, "");
  }
}
