package io.roster.junit.stored;

import static io.roster.junit.stored.Recording.DEADLINE;
import static io.roster.junit.stored.Recording.await;

import com.google.gson.JsonParser;
import io.roster.core.identity.ProcessName;
import io.roster.junit.stored.Samples.Put;
import io.roster.junit.stored.Samples.Title;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Records the data directories of two nodes with the memory store. Node b lacks the types with ids,
 * and never votes. It runs once for each release, on that release's jars: see {@code .ci/record}.
 */
public final class DirectoryRecorder {

  /** The only gossip key after the rotation. */
  public static final String KEY = "a2V5IG9mIHRoZSBjb21wYXRpYmlsaXR5IHRlc3RzISE=";

  private DirectoryRecorder() {}

  /** Arguments: the folder for the fixtures, and an empty folder. */
  public static void main(String[] args) throws Exception {
    Path fixtures = Path.of(args[0]);
    record(Path.of(args[1], "without"), fixtures.resolve("directories.zip"), false);
    record(Path.of(args[1], "with"), fixtures.resolve("directories-with-voters.zip"), true);
  }

  private static void record(Path folder, Path zip, boolean hasVoters) throws Exception {
    try (var a = RosterNode.start(options(folder, "a", hasVoters), new Samples());
        var b =
            RosterNode.start(
                options(folder, "b", hasVoters).seeds("127.0.0.1:" + a.gossipAddress().getPort()),
                Samples.onlyDeclared())) {
      await("both nodes", () -> b.membership().members().size() == 2);
      rotateKey(a);
      for (String name : List.of("head", "closed")) {
        var _ = a.fleet().start(name, Samples.DECLARED, new Title("title of " + name));
        await(name, () -> a.names().whereis(new ProcessName(name)).isPresent());
        a.names()
            .<Samples.Message>ref(name)
            .<Boolean>call(it -> new Put(1, it), DEADLINE)
            .orElseThrow();
      }
      a.worker(Samples.RECORDS, "x").<Boolean>call(it -> new Put(2, it), DEADLINE).orElseThrow();
      var _ = a.fleet().stop("closed");
      await("the stop", () -> b.fleet().isDesired("head") && !b.fleet().isDesired("closed"));
      for (String node : List.of("a", "b")) {
        Path counts = folder.resolve(node, "states-" + node + ".txt");
        await(
            "2 states in " + counts,
            () -> Files.exists(counts) && Files.readString(counts).matches("(\\d+ ){3}2 \\d+\n"));
      }
    }
    try (var archive = FileSystems.newFileSystem(zip, Map.of("create", "true"));
        var files = Files.walk(folder)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, archive.getPath(folder.relativize(file).toString()));
      }
    }
  }

  private static NodeOptions options(Path folder, String name, boolean hasVoters) {
    var options = Recording.options(name).withDataDirectory(folder.resolve(name));
    if (hasVoters) {
      return options.withQuorum("a");
    }
    return options;
  }

  private static void rotateKey(RosterNode node) throws Exception {
    var keys = JsonParser.parseString(send(node, "GET", "/keys", "")).getAsJsonObject();
    var own = keys.getAsJsonArray("nodes").get(0).getAsJsonObject().getAsJsonArray("keys");
    String next = change(node, "/keys", KEY);
    change(node, "/keys/" + next + "/use", "");
    change(node, "/keys/" + own.get(0).getAsString() + "/remove", "");
  }

  /** Returns the id of the key. */
  private static String change(RosterNode node, String path, String body) throws Exception {
    var result = JsonParser.parseString(send(node, "POST", path, body)).getAsJsonObject();
    if (!result.get("agreed").getAsBoolean()) {
      throw new IllegalStateException("expected all nodes to agree, got: " + result);
    }
    return result.get("key").getAsString();
  }

  private static String send(RosterNode node, String method, String path, String body)
      throws Exception {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + node.adminAddress().getPort() + path))
            .header(
                "Authorization",
                "Bearer " + AdminClient.local(HostPort.of(node.adminAddress())).token())
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
