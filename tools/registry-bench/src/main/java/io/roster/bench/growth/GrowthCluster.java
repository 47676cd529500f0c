package io.roster.bench.growth;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.bench.growth.GrowthTable.Store;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Three nodes on loopback ports of this JVM, and the ways to reach the first from outside. */
final class GrowthCluster {
  private static final String[] NAMES = {"a", "b", "c"};
  private static final Pattern NEXT_PAGE = Pattern.compile("<(.*)>.*");

  final List<RosterNode> nodes = new ArrayList<>();
  final RosterClient client;
  final Path folder;
  final String storeUrl;

  private final String adminToken = UUID.randomUUID().toString();
  private final String httpToken;
  private final RosterModule module;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .executor(Runnable::run)
          .build();

  GrowthCluster(Path folder, boolean hasVoters, Store store) throws Exception {
    this.folder = folder;
    module = store == Store.NONE ? MessagingRows::install : GrowthWorker::install;
    Files.writeString(folder.resolve("admin-token"), adminToken);
    Path tokens = folder.resolve("http-tokens.jsonl");
    var rights = List.of("--verbs=call,cast,find,watch,register,lock", "--prefix=*", "--message=*");
    httpToken = run(List.of("token", "bench", "--file=" + tokens), rights).strip();
    storeUrl =
        switch (store) {
          case NONE, MEMORY -> "memory";
          case SQLITE -> "jdbc:sqlite:" + folder.resolve("workers.db");
          case POSTGRES -> LocalPostgres.start().url();
        };
    for (String name : NAMES) {
      var options =
          NodeOptions.loopback(name)
              .withClientOwns("*")
              .withAdminToken(adminToken)
              .withHttp(InetAddress.getLoopbackAddress(), 0, tokens)
              .withDataDirectory(folder.resolve(name));
      options = store == Store.NONE ? options : options.withStore(storeUrl);
      if (!nodes.isEmpty()) {
        options = options.seeds(text(nodes.getFirst().gossipAddress()));
      }
      options = hasVoters ? options.withQuorum(NAMES) : options;
      nodes.add(RosterNode.builder(options).module(module).withoutShutdownHook().start());
    }
    for (RosterNode node : nodes) {
      GrowthTrial.expect(true, node.awaitReady(GrowthTrial.PATIENCE));
      GrowthTrial.await(() -> node.nodes().list().size() == NAMES.length - 1);
    }
    client = connect();
  }

  String linkAddress() {
    return text(nodes.getFirst().linkAddress());
  }

  String adminAddress(int node) {
    return text(nodes.get(node).adminAddress());
  }

  private static String text(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  RosterClient connect() {
    return RosterClient.builder("roster")
        .addresses(linkAddress())
        .withoutDiscovery()
        .withoutRebalancing()
        .module(module)
        .connect();
  }

  /** Runs an admin command in this JVM, and returns its output. */
  String command(String... arguments) {
    return run(
        List.of(arguments),
        List.of("--admin=" + adminAddress(0), "--token-file=" + folder.resolve("admin-token")));
  }

  static String run(List<String> command, List<String> flags) {
    var out = new StringWriter();
    var err = new StringWriter();
    String[] arguments = Stream.concat(command.stream(), flags.stream()).toArray(String[]::new);
    int code = Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
    if (code != RosterCommand.OK) {
      throw new IllegalStateException(
          "roster %s exited with %d: %s%.2000s".formatted(command.getFirst(), code, err, out));
    }
    return out.toString();
  }

  HttpResponse<String> admin(String path) throws IOException, InterruptedException {
    return send(request(adminAddress(0) + path, adminToken), BodyHandlers.ofString());
  }

  /**
   * Reads an admin list in pages of 100, and counts the distinct rows that contain {@code text}.
   */
  int adminRows(String path, String text) throws IOException, InterruptedException {
    var rows = new HashSet<String>();
    var next = Optional.of(path + "?limit=100");
    while (next.isPresent()) {
      HttpResponse<String> page = admin(next.orElseThrow());
      JsonParser.parseString(page.body()).getAsJsonArray().forEach(row -> rows.add(row.toString()));
      next =
          page.headers().firstValue("Link").map(link -> NEXT_PAGE.matcher(link).replaceFirst("$1"));
    }
    return (int) rows.stream().filter(row -> row.contains(text)).count();
  }

  /** Sends a request to the HTTP port. {@code headers} are pairs of a name and a value. */
  JsonObject http(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    var request = httpRequest(path).method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return JsonParser.parseString(send(request, BodyHandlers.ofString()).body()).getAsJsonObject();
  }

  Stream<String> httpLines(String path) throws IOException, InterruptedException {
    return send(httpRequest(path), BodyHandlers.ofLines()).body();
  }

  private HttpRequest.Builder httpRequest(String path) {
    return request(text(nodes.getFirst().httpAddress().orElseThrow()) + "/v1/" + path, httpToken);
  }

  private static HttpRequest.Builder request(String url, String token) {
    return HttpRequest.newBuilder(URI.create("http://" + url))
        .header("Authorization", "Bearer " + token);
  }

  private <T> HttpResponse<T> send(HttpRequest.Builder request, BodyHandler<T> reader)
      throws IOException, InterruptedException {
    HttpResponse<T> response = http.send(request.build(), reader);
    if (response.statusCode() / 100 != 2) {
      throw new IOException("expected success, got: " + response + " " + response.body());
    }
    return response;
  }

  static String escape(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8);
  }
}
