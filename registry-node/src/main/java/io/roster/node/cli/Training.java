package io.roster.node.cli;

import com.google.common.reflect.ClassPath;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.internal.Databases;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.io.PrintWriter;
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
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The run from which the launchers record an AOT cache: nodes join and leave among registrations
 * and calls. They use free ports on loopback and random secrets, so they meet no other program.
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

  /** The argument is a folder that only this user can read. */
  public static void main(String[] args) {
    Main.configureLogging();
    CompletableFuture.delayedExecutor(MINUTES_MAX, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(RosterCommand.FAILED));
    try {
      new Training(Path.of(args[0])).run();
    } catch (Exception e) {
      LoggerFactory.getLogger(Training.class).error("the training has failed", e);
      Runtime.getRuntime().halt(RosterCommand.FAILED);
    }
    System.exit(RosterCommand.OK);
  }

  private void run() throws Exception {
    joinAndLeave(options("a"), options("b"));
    if (ServiceLoader.load(Databases.Provider.class).findFirst().isPresent()) {
      String store = "jdbc:sqlite:" + folder.resolve("store.db");
      joinAndLeave(options("c").withStore(store), options("d").withStore(store));
    }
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
        .withDataDirectory(folder.resolve(name))
        .withClientOwns("client/");
  }

  private void joinAndLeave(NodeOptions one, NodeOptions other) throws Exception {
    try (var first = start(one)) {
      use(first);
      try (var second = start(other.withSeeds(List.of(HostPort.of(first.gossipAddress()))))) {
        use(second);
        var leave = CompletableFuture.runAsync(first::close);
        while (!leave.isDone()) {
          call(second);
        }
      }
    }
  }

  private static RosterNode start(NodeOptions options) throws Exception {
    var node = RosterNode.start(options, MODULE);
    if (!node.awaitReady(WAIT)) {
      throw new IllegalStateException(node.view().readiness().failing());
    }
    return node;
  }

  private void use(RosterNode node) throws IOException {
    call(node);
    var owner = node.system().spawn(self -> self.receive(String.class));
    for (int i = 0; i < IDS; i++) {
      var _ = node.names().register(node.id() + "/" + i, owner);
    }
    var _ = node.names().unregister(node.id() + "/0", owner);
    useClient(node);
    try (var probe = new Socket(node.adminAddress().getAddress(), node.adminAddress().getPort())) {
      String request = "GET /health/ready HTTP/1.0\r\nHost: localhost\r\n\r\n";
      probe.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      var _ = probe.getInputStream().readAllBytes();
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

  private void useClient(RosterNode node) {
    try (var client =
            RosterClient.builder(node.options().cluster(), clientSecret)
                .addresses(HostPort.of(node.linkAddress()).toString())
                .module(MODULE)
                .connect();
        var lease = client.lease(Duration.ofSeconds(30))) {
      for (int i = 0; i < IDS; i++) {
        var worker = client.worker(i % 2 == 0 ? PLAIN : ONCE, "id-" + i);
        var _ = worker.<Notes>call(reply -> new Note("client", reply), WAIT);
        var _ = lease.register("client/" + i, Map.of("key", "value"));
      }
      var _ = client.names("client/");
    }
  }

  /** Returns when the node has printed that it is ready. It runs until the JVM exits. */
  private void runNodeCommand() {
    var exitCode = new CompletableFuture<Integer>();
    var out =
        new PrintWriter(System.out, true, StandardCharsets.UTF_8) {
          @Override
          public void println(String line) {
            exitCode.complete(RosterCommand.OK);
          }
        };
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    String[] command = {"node", "--json", "--name=e", "--port=0", "--config=" + config};
    Thread.ofPlatform().start(() -> exitCode.complete(Main.run(out, err, command)));
    if (exitCode.join() != RosterCommand.OK) {
      throw new IllegalStateException("expected a ready node, got: exit code " + exitCode.join());
    }
  }
}
