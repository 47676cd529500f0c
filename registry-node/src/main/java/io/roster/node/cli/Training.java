package io.roster.node.cli;

import com.google.common.collect.ObjectArrays;
import com.google.common.reflect.ClassPath;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.node.internal.Databases;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The run from which the launchers record an AOT cache: nodes join and leave among registrations
 * and calls, and two voters serve leases and HTTP. They use free ports on loopback and random
 * secrets, so they meet no other program.
 */
final class Training {

  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final int MINUTES_MAX = 8;
  private static final int IDS = 24;
  private static final Pattern UNUSED =
      Pattern.compile(
          "io.roster.(sql|node.fleet|core.signal|proto.signals|proto.identity).*"
              + "|org.postgresql.(core|core.v3|hostchooser|jdbc|util)"
              + "|com.zaxxer.hikari.pool");

  private static final Pattern LEASE = Pattern.compile("\"lease\":\"([^\"]+)\"");
  private static final List<String> HTTP_REQUESTS =
      List.of(
          "GET /v1/names/http",
          "GET /v1/names/http?consistent=true",
          "GET /v1/names?prefix=h",
          "PUT /v1/locks/lock",
          "PUT /v1/lease",
          "DELETE /v1/names/http",
          "DELETE /v1/lease");

  private static final WorkerType<Notes, Message, String> PLAIN =
      WorkerType.perId("plain", Notebook.class, _ -> new Notebook());
  private static final WorkerType<Notes, Message, String> ONCE =
      WorkerType.perId("once", Notebook.class, _ -> new Notebook())
          .withExactlyOnce()
          .withIdleTimeout(Duration.ofMillis(300));

  private static final RosterModule MODULE =
      context -> context.message("note", Message.class).worker(PLAIN).worker(ONCE);

  record Notes(long count, List<String> last, Map<String, Integer> lengths) {}

  sealed interface Message {}

  record Note(String text, ReplyTo<Notes> reply) implements Message {}

  static final class Notebook implements Worker<Notes, Message> {
    @Override
    public Notes initialState() {
      return new Notes(0, List.of(), Map.of());
    }

    @Override
    public Next<Notes> handle(Message message, Notes notes) {
      return switch (message) {
        case Note(var text, var reply) -> {
          reply.reply(notes);
          yield Next.proceed(
              new Notes(notes.count + 1, List.of(text), Map.of(text, text.length())));
        }
      };
    }
  }

  private final Path folder;
  private final Path config;
  private final String clientSecret = UUID.randomUUID().toString();

  private Training(Path folder) throws IOException {
    this.folder = folder;
    config =
        Files.writeString(
            folder.resolve("node.conf"),
            "roster.cluster { secret = \"%s\", client-secret = \"%s\" }"
                .formatted(UUID.randomUUID(), clientSecret));
  }

  /**
   * The first argument is a folder that only this user can read. The second is {@code all}, or
   * {@code voters} for a run without Hazelcast and workers.
   */
  public static void main(String[] args) {
    runAndExit(
        () -> {
          var training = new Training(Path.of(args[0]));
          if (args[1].equals("voters")) {
            training.runVoters();
          } else {
            training.runAll();
          }
        });
  }

  interface Run {
    void run() throws Exception;
  }

  static void runAndExit(Run training) {
    Main.configureLogging();
    CompletableFuture.delayedExecutor(MINUTES_MAX, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(RosterCommand.FAILED));
    try {
      training.run();
    } catch (Exception e) {
      LoggerFactory.getLogger(Training.class).error("the training has failed", e);
      Runtime.getRuntime().halt(RosterCommand.FAILED);
    }
    System.exit(RosterCommand.OK);
  }

  private void runVoters() throws Exception {
    vote();
    runNodeCommand("--quorum=e", "--data-dir=" + folder.resolve("e"));
  }

  private void runAll() throws Exception {
    joinAndLeave(options("a"), options("b"));
    if (ServiceLoader.load(Databases.Provider.class).findFirst().isPresent()) {
      String store = "jdbc:sqlite:" + folder.resolve("store.db");
      joinAndLeave(options("c").withStore(store), options("d").withStore(store));
    }
    vote();
    loadUnusedClasses();
    runNodeCommand();
  }

  /**
   * The training has neither PostgreSQL nor failures, but a node should not load their code late.
   */
  private static void loadUnusedClasses() throws IOException {
    for (var type : ClassPath.from(Training.class.getClassLoader()).getAllClasses()) {
      if (UNUSED.matcher(type.getPackageName()).matches()) {
        var _ = type.load();
      }
    }
  }

  private NodeOptions options(String name) {
    return OptionsReader.layered(config, Map.of("ROSTER_NAME", name), Map.of())
        .node()
        .port(0)
        .withStore(StoreUrl.MEMORY)
        .withDataDirectory(folder.resolve(name))
        .withClientOwns("client/");
  }

  private void joinAndLeave(NodeOptions one, NodeOptions other) throws Exception {
    try (var first = start(one)) {
      use(first);
      try (var second = start(joining(other, first))) {
        use(second);
        var leave = CompletableFuture.runAsync(first::close);
        while (!leave.isDone()) {
          call(second);
        }
      }
    }
  }

  /** The voters have no workers, because the first to leave takes the quorum with it. */
  private void vote() throws Exception {
    NodeOptions one = options("v").withQuorum("v", "w");
    NodeOptions other = options("w").withQuorum("v", "w");
    Path tokens = folder.resolve("http-tokens.jsonl");
    var verbs = List.of(Verb.FIND, Verb.REGISTER, Verb.LOCK);
    String token = HttpTokens.issue(tokens, "training", verbs, List.of("*"), List.of());
    var withHttp = one.withHttp(InetAddress.getLoopbackAddress(), 0, tokens);
    try (var first = RosterNode.builder(withHttp).start();
        var second = RosterNode.builder(joining(other, first)).start()) {
      for (var voter : List.of(first, second)) {
        awaitReady(voter);
        useNames(voter);
      }
      useHttp(first.httpAddress().orElseThrow(), token);
    }
  }

  private static NodeOptions joining(NodeOptions options, RosterNode seed) {
    return options.withSeeds(List.of(HostPort.of(seed.gossipAddress())));
  }

  private static RosterNode start(NodeOptions options) throws Exception {
    var node = RosterNode.builder(options).module(MODULE).start();
    awaitReady(node);
    return node;
  }

  static void awaitReady(RosterNode node) throws InterruptedException {
    if (!node.awaitReady(WAIT)) {
      throw new IllegalStateException(node.view().readiness().failing());
    }
  }

  private void use(RosterNode node) throws IOException {
    call(node);
    try (var client = connect(node)) {
      for (int i = 0; i < IDS; i++) {
        var worker = client.worker(i % 2 == 0 ? PLAIN : ONCE, "id-" + i);
        var _ = worker.<Notes>call(reply -> new Note("client", reply), WAIT);
      }
    }
    useNames(node);
  }

  private void useNames(RosterNode node) throws IOException {
    var owner = node.system().spawn(self -> self.receive(String.class));
    for (int i = 0; i < IDS; i++) {
      var _ = node.names().register(node.id() + "/" + i, owner);
    }
    var _ = node.names().unregister(node.id() + "/0", owner);
    try (var client = connect(node);
        var lease = client.lease(Duration.ofSeconds(30))) {
      for (int i = 0; i < IDS; i++) {
        var _ = lease.register("client/" + i, Map.of("key", "value"));
      }
      var _ = lease.lock("client/lock", Duration.ZERO);
      var _ = client.names("client/");
    }
    var _ = request(node.adminAddress(), "GET /health/ready", "", "");
  }

  private static void useHttp(InetSocketAddress port, String token) throws IOException {
    String headers = "Authorization: Bearer " + token + "\r\n";
    String reply = request(port, "POST /v1/lease?ttlMs=30000", headers, "");
    Matcher lease = LEASE.matcher(reply);
    if (!lease.find()) {
      throw new IllegalStateException("expected a lease, got: " + reply);
    }
    headers += "Roster-Lease: " + lease.group(1) + "\r\n";
    var _ = request(port, "PUT /v1/names/http", headers, "{\"metadata\":{\"key\":\"value\"}}");
    for (String line : HTTP_REQUESTS) {
      var _ = request(port, line, headers, "");
    }
  }

  /** A socket, because the classes of an HTTP client would only make the cache larger. */
  private static String request(InetSocketAddress port, String line, String headers, String body)
      throws IOException {
    try (var socket = new Socket(port.getAddress(), port.getPort())) {
      String request =
          "%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n%s\r\n%s"
              .formatted(line, body.length(), headers, body);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** In parallel, so that a hand-over has calls to forward. */
  private static void call(RosterNode node) {
    var calls = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < IDS; i++) {
      var worker = node.worker(i % 2 == 0 ? PLAIN : ONCE, "id-" + i);
      calls.add(worker.<Notes>callAsync(reply -> new Note("node", reply), WAIT));
    }
    calls.forEach(CompletableFuture::join);
  }

  private RosterClient connect(RosterNode node) {
    return RosterClient.builder(node.options().cluster(), clientSecret)
        .addresses(HostPort.of(node.linkAddress()).toString())
        .module(MODULE)
        .connect();
  }

  /** Returns when the node has printed that it is ready. It runs until the JVM exits. */
  private void runNodeCommand(String... flags) {
    var exitCode = new CompletableFuture<Integer>();
    var out =
        new PrintWriter(System.out, true, StandardCharsets.UTF_8) {
          @Override
          public void println(String line) {
            exitCode.complete(RosterCommand.OK);
          }
        };
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    String[] common = {"node", "--json", "--name=e", "--port=0", "--config=" + config};
    String[] command = ObjectArrays.concat(common, flags, String.class);
    Thread.ofPlatform().start(() -> exitCode.complete(Main.run(out, err, command)));
    if (exitCode.join() != RosterCommand.OK) {
      throw new IllegalStateException("expected a ready node, got: exit code " + exitCode.join());
    }
  }
}
