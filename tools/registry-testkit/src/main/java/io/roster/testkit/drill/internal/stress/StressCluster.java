package io.roster.testkit.drill.internal.stress;

import static com.google.common.base.Preconditions.checkArgument;
import static io.roster.testkit.cluster.internal.LocalNodes.READY_TIMEOUT;

import io.roster.core.internal.patience.PatientTests;
import io.roster.net.client.RosterClient;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.internal.LeaseStage;
import io.roster.testkit.drill.internal.LoopbackHosts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Three nodes of 256 MB with a {@link StressModule}, and the ways into them. Failures are {@link
 * IllegalStateException}s. Thread-safe once it has started.
 */
final class StressCluster implements AutoCloseable {
  static final List<Integer> NODES = List.of(1, 2, 3);

  /** For every request whose time is not judged. */
  static final Duration PATIENCE = Duration.ofSeconds(40);

  private static final Poll POLL = Poll.everyMillis(10);

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms256m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:MarkSweepDeadRatio=0", // or a full collection leaves garbage behind
          PatientTests.jvmOption(),
          StressModule.ENABLE);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final LoopbackHosts hosts;
  private final LeaseStage stage;
  private final int voters;
  private final String secret;

  /** Opens both the HTTP and the admin port. */
  private final String token;

  /** Uses a new folder in {@code logs}, so that voters find no earlier data. */
  StressCluster(int voters, Path logs) throws IOException {
    this.voters = voters;
    Path folder = Files.createTempDirectory(Files.createDirectories(logs), "cluster-");
    Path tokens = folder.resolve("http-tokens.jsonl");
    token = HttpTokens.issue(tokens, "drill", List.of(Verb.values()), List.of("*"), List.of("*"));
    Path adminToken = Files.writeString(Files.createTempFile(folder, "admin-token", ""), token);
    hosts = LoopbackHosts.withoutRelay(NODES.size(), folder);
    secret = Files.readString(hosts.clientSecret()).strip();
    stage = new LeaseStage(hosts, voters, node -> flags(node, tokens, adminToken), JVM_OPTIONS);
  }

  static void checkVoters(int voters) {
    checkArgument(
        voters == 0 || voters == 1 || voters == 3, "expected 1 or 3 voters, got: %s", voters);
  }

  private List<String> flags(int node, Path tokens, Path adminToken) {
    return List.of(
        PatientTests.suspicionMultiplier().isPresent() ? "--preset=loopback" : "--preset=lan",
        "--ready-within=" + READY_TIMEOUT.toSeconds(),
        "--http-port=" + httpPort(node),
        "--http-tokens-file=" + tokens,
        "--token-file=" + adminToken);
  }

  /** Each node gets a {@link StressServer} for each prefix, whose name ends with its number. */
  void start(Consumer<String> progress, String... prefixes) throws InterruptedException {
    progress.accept("starting 3 nodes, of which %d vote".formatted(voters));
    stage.start(NODES.size());
    for (int node : NODES) {
      for (String prefix : prefixes) {
        var _ = ask(node, "serve", prefix + node);
      }
    }
  }

  boolean hasDied(int node) {
    try {
      return !stage.node(node).isAlive();
    } catch (IllegalStateException exited) {
      return true;
    }
  }

  void requireAllAlive() {
    NODES.forEach(stage::node);
  }

  /** Has a node perform a command of the module, and returns the result. */
  String ask(int node, String verb, Object... words) throws InterruptedException {
    var jvm = stage.node(node);
    var question = stage.send(jvm, verb, words);
    var _ =
        POLL.until(
            READY_TIMEOUT,
            () -> {
              requireAllAlive();
              return question.answer().isDone();
            });
    var answer = question.await(Duration.ofSeconds(1), jvm.name());
    if (!answer.word(1).equals("ok")) {
      throw new IllegalStateException("%s: %s: %s".formatted(jvm.name(), verb, answer.word(2)));
    }
    return answer.word(2);
  }

  RosterClient connect(int node) {
    var client =
        LeaseStage.client(hosts.gossip(node), secret).module(StressModule::installTypes).open();
    if (!client.awaitConnected(PATIENCE)) {
      client.close();
      throw new IllegalStateException("cannot connect to n" + node);
    }
    return client;
  }

  private int httpPort(int node) {
    return hosts.gossipPort(node) + 400;
  }

  HttpRequest.Builder http(int node, String path) {
    return request(httpPort(node), "/v1/" + path);
  }

  HttpRequest.Builder admin(int node, String path) {
    return request(hosts.gossipPort(node) + 200, path);
  }

  private HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .timeout(PATIENCE)
        .header("Authorization", "Bearer " + token);
  }

  /** Throws unless the status is 200. */
  <T> HttpResponse<T> send(HttpRequest.Builder builder, HttpResponse.BodyHandler<T> body)
      throws InterruptedException {
    var request = builder.build();
    try {
      var response = http.send(request, body);
      if (response.statusCode() != 200) {
        throw new IllegalStateException(
            "%s: status %d: %s".formatted(request, response.statusCode(), response.body()));
      }
      return response;
    } catch (IOException e) {
      throw new IllegalStateException(request + ": " + e, e);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    hosts.close();
  }
}
