package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.node.admin.Admin;
import io.roster.node.admin.TokenFile;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.internal.NodeStopper;
import io.roster.worker.RosterModule;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills the parts of a running node, and their supervisor. */
@Timeout(180)
@Tag("slow")
class PartsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final List<String> PARTS =
      Stream.of(
              "gossip", "links", "health", "names", "lookups", "groups", "workers", "clients",
              "admin")
          .map(part -> "roster." + part)
          .toList();

  @Test
  void killed_parts_restart_and_the_node_keeps_serving() throws Exception {
    try (var a = start("a");
        var client = client(a)) {
      assertThat(ps(a)).contains(PARTS);
      Pid older = use(a, "before");
      assertThat(add(client, "before")).isEqualTo(1);

      PARTS.forEach(part -> kill(a, part));

      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(ps(a)).contains(PARTS));
      assertThat(add(client, "before")).isEqualTo(2);
      Pid newer = use(a, "after");
      try (var newClient = client(a)) {
        assertThat(add(newClient, "after")).isEqualTo(1);
      }
      try (var b = start("b", a.gossipAddress())) {
        assertThat(b.names().await(new ProcessName("name-before"), TIMEOUT)).contains(older);
        assertThat(b.names().await(new ProcessName("name-after"), TIMEOUT)).contains(newer);
        await()
            .atMost(TIMEOUT)
            .until(() -> b.groups().members("group").containsAll(List.of(older, newer)));
        await()
            .atMost(TIMEOUT)
            .until(
                () ->
                    client.addresses().stream()
                        .map(HostPort::of)
                        .anyMatch(HostPort.of(b.linkAddress())::equals));
      }
      assertThat(a.failed()).isNotDone();
    }
  }

  @Test
  void a_restart_of_admin_restarts_the_http_server_on_the_same_port() throws Exception {
    var options = FixedPorts.loopback("a").withAdminToken("fixed");
    try (var node = RosterNode.builder(options).start()) {
      var address = node.adminAddress();
      var first = TokenFile.find(address).orElseThrow();

      kill(node, "roster.admin");

      // Each start of the server generates a token.
      await().atMost(TIMEOUT).until(() -> !TokenFile.find(address).orElse(first).equals(first));
      assertThat(ps(node)).contains("roster.admin");
      node.leave();
      assertThat(node.failed()).isNotDone();
    }
  }

  @Test
  void admin_retries_until_its_port_is_free_again() throws Exception {
    try (var node = RosterNode.builder(FixedPorts.loopback("retrying")).start();
        var log = new LogLines(Admin.class)) {
      var address = node.adminAddress();
      stopHttpServer(node);
      try (var _ = new ServerSocket(address.getPort(), 1, address.getAddress())) {
        kill(node, "roster.admin");
        await().atMost(TIMEOUT).until(() -> log.all().size() >= 2);
      }

      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(ps(node)).contains("roster.admin"));
      assertThat(log.all()).allMatch(line -> line.contains("cannot reopen the admin port"));
      assertThat(node.failed()).isNotDone();
    }
    awaitNoThreads("retrying");
  }

  @Test
  void a_client_cannot_crash_the_parts_or_their_supervisor() throws Exception {
    try (var node = start("a");
        var client = client(node)) {
      assertThat(client.awaitConnected(TIMEOUT)).isTrue();
      for (var name : List.of("roster", "roster.links")) {
        Pid pid = node.system().whereis(new ProcessName(name)).orElseThrow();
        long handled = node.system().info(pid).orElseThrow().handled();

        // A process that handles a second message has survived the first.
        await()
            .atMost(TIMEOUT)
            .until(
                () -> {
                  var _ =
                      client.<Long>call(
                          ClientTarget.at(pid),
                          replyTo -> new CounterModule.Add(1, replyTo),
                          Duration.ofMillis(200));
                  return node.system().info(pid).orElseThrow().handled() >= handled + 2;
                });
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_stopped_node_leaves_no_threads(boolean crashes) throws Exception {
    try (var node = start("stopping");
        var client = client(node)) {
      var _ = use(node, "worker");
      assertThat(add(client, "worker")).isEqualTo(1);
      PARTS.forEach(part -> kill(node, part)); // a restart also starts the thread of an idle part
      assertThat(threads("stopping")).isNotEmpty();
      if (crashes) {
        node.crash();
      }
    }
    awaitNoThreads("stopping");
  }

  @Test
  void the_node_logs_the_reason_and_stops_when_the_supervisor_exits() throws Exception {
    var options = FixedPorts.loopback("a").withStopTimeout(TIMEOUT);
    try (var node = RosterNode.start(options, new CounterModule());
        var log = new LogLines(RosterNode.class);
        var warnings = new LogLines(NodeStopper.class)) {
      var _ = use(node, "busy");
      var ports =
          List.of(
              node.adminAddress(), node.linkAddress(), node.gossipAddress(), node.arbiterAddress());

      node.system().exit(Part.supervisor(node.system()), ExitReason.killed());

      assertThat(node.failed()).succeedsWithin(TIMEOUT).isEqualTo(ExitReason.killed());
      assertThat(log.all())
          .singleElement()
          .asString()
          .contains("ERROR", "the supervisor of its parts exited");
      assertThat(warnings.all()).isEmpty();
      for (var port : ports) {
        assertThatThrownBy(() -> new Socket(port.getAddress(), port.getPort()).close())
            .isInstanceOf(ConnectException.class);
      }
    }
  }

  @Test
  void roster_node_exits_with_1_when_the_supervisor_exits(@TempDir Path folder) throws Exception {
    var modules = Files.createDirectories(folder.resolve("META-INF/services"));
    Files.writeString(modules.resolve(RosterModule.class.getName()), KillModule.class.getName());
    try (var jvm = NodeJvm.start(folder, "node", "--name=a", "--port=0")) {
      assertThat(jvm.exitCode()).isEqualTo(1);
      assertThat(jvm.err()).contains("roster: the supervisor of the node's parts exited");
    }
  }

  /** Kills the supervisor at startup. */
  public static final class KillModule implements NodeModule {
    @Override
    public String name() {
      return "kill";
    }

    @Override
    public void start(RosterNode node) {
      node.system().exit(Part.supervisor(node.system()), ExitReason.killed());
    }
  }

  /** Frees the admin port. A restart frees it too briefly for a test to take it. */
  private static void stopHttpServer(RosterNode node) throws ReflectiveOperationException {
    var network = RosterNode.class.getDeclaredField("network");
    network.setAccessible(true);
    var admin = network.getType().getDeclaredField("admin");
    admin.setAccessible(true);
    var stop = Admin.class.getDeclaredMethod("stopServer");
    stop.setAccessible(true);
    stop.invoke(admin.get(network.get(node)));
  }

  private static void awaitNoThreads(String node) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(threads(node)).isEmpty());
  }

  private static List<String> threads(String node) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.contains(node))
        .toList();
  }

  /** Returns when the part has a new process. */
  private static void kill(RosterNode node, String part) {
    var name = new ProcessName(part);
    Pid old = node.system().whereis(name).orElseThrow();
    node.system().exit(old, ExitReason.killed());
    await(part).atMost(TIMEOUT).until(() -> !node.system().whereis(name).orElse(old).equals(old));
  }

  /** Starts a worker, and a process with a global name and a group. */
  private static Pid use(RosterNode node, String name) {
    node.fleet()
        .start(new ProcessName(name), CounterModule.WORKER, new CounterModule.Count(0))
        .orElseThrow();
    Pid pid = node.system().start(new CounterModule.Counter(0)).pid().orElseThrow();
    assertThat(node.names().register(new ProcessName("name-" + name), pid))
        .isInstanceOf(Registration.Registered.class);
    node.groups().join("group", pid);
    return pid;
  }

  private static RosterNode start(String name, InetSocketAddress... seeds) throws Exception {
    var options =
        NodeOptions.loopback(name)
            .withStore("memory")
            .withSeeds(Stream.of(seeds).map(HostPort::of).toList());
    var node = RosterNode.builder(options).module(new CounterModule()).start();
    assertThat(node.awaitReady(TIMEOUT)).isTrue();
    return node;
  }

  private static RosterClient client(RosterNode node) {
    return RosterClient.builder("roster")
        .address(node.linkAddress())
        .types(MessageTypes.builder().register("counter", CounterModule.Message.class).build())
        .open();
  }

  private static long add(RosterClient client, String worker) {
    return client
        .<Long>call(
            ClientTarget.global(worker), replyTo -> new CounterModule.Add(1, replyTo), TIMEOUT)
        .orElseThrow();
  }

  private static String ps(RosterNode node) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    Main.run(out, out, "ps", "--admin", HostPort.of(node.adminAddress()).toString());
    return text.toString();
  }
}
