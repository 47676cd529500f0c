package io.roster.testkit.drill.internal.app;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Splitter;
import io.roster.core.internal.holder.CallJournal;
import io.roster.node.admin.internal.probe.NodeChoices;
import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.cli.internal.launch.ChildNode;
import io.roster.node.cli.internal.launch.ClusterLayout;
import io.roster.node.cli.internal.launch.ClusterLayout.Port;
import io.roster.node.cli.internal.launch.EmbeddedLaunch;
import io.roster.node.cli.internal.launch.ProbeReader;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.drill.Poll;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Nodes with a user's application on loopback, set up like those of {@code roster cluster}, so that
 * the same clients work. Not thread-safe.
 */
final class AppCluster implements AutoCloseable {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

  private record Running(ChildNode child, ProbeReader probe) {}

  final AppJournals journals;
  private final AppPlan.Nodes nodes;
  private final ClusterLayout layout;
  private final Path tokens;
  private final String token;
  private final RelayNetwork network;
  private final Path logs;
  private final Path data;
  private final Map<String, Running> running = new TreeMap<>();
  private final Set<String> upgraded = new HashSet<>();
  private List<String> silent = List.of();
  private Closeable pause = () -> {};
  private @Nullable FutureTask<Boolean> stop;
  private boolean hasFormed;

  /** Why each node has not been ready since its start. */
  private final Map<String, String> starting = new TreeMap<>();

  AppCluster(AppPlan.Nodes nodes, Path logs) throws IOException {
    this.nodes = nodes;
    this.logs = Files.createDirectories(logs).toAbsolutePath();
    layout = nodes.layout();
    data = this.logs.resolve("data-" + UUID.randomUUID());
    journals = new AppJournals(data.resolve(".journals"));
    tokens = this.logs.resolve("http-tokens.jsonl");
    Files.deleteIfExists(tokens);
    token = HttpTokens.issue(tokens, "drill", List.of(Verb.values()), List.of("*"), List.of("*"));
    layout.markAsNew(data);
    network = layout.openNetwork();
  }

  /** How a command finds the nodes. */
  Map<String, String> variables() {
    return Map.of(
        "ROSTER_CONNECT", layout.addresses(Port.LINK),
        "ROSTER_ADMIN", layout.node("a").address(Port.ADMIN),
        "ROSTER_HTTP", layout.addresses(Port.HTTP),
        "ROSTER_HTTP_TOKEN", token);
  }

  /** The environment that makes the JVMs of a node, or of the load, write journals. */
  Map<String, String> journalVariables(String folder) throws IOException {
    var variables = new HashMap<>(journals.variables(folder));
    nodes.old().ifPresent(_ -> variables.put(CallJournal.VARIABLE, "true"));
    return variables;
  }

  /** Does not wait until they are ready. */
  void start(List<String> names) throws IOException {
    for (String name : names) {
      ChildNode child = launch(name);
      running.put(name, new Running(child, ProbeReader.of(layout.node(name), child, hasFormed)));
      int admin = layout.node(name).port(Port.ADMIN);
      starting.put(
          name, "no node listens on its admin port %d; see %s".formatted(admin, child.log()));
    }
  }

  /** What the application of {@code --node-command} has chosen. Its nodes must have started. */
  NodeChoices choices() throws IOException {
    return NodeChoices.readBeside(node("a").child().log());
  }

  /** Describes the nodes that no call of {@link #views} has found ready since their start. */
  List<String> starting() {
    return starting.entrySet().stream()
        .map(it -> "node %s has not started (%s)".formatted(it.getKey(), it.getValue()))
        .toList();
  }

  void apply(AppFault fault) throws IOException {
    List<String> struck = fault.nodes();
    silent = fault.kind().leavesRunning() ? List.of() : struck;
    switch (fault.kind()) {
      case SPLIT -> network.cut((from, to) -> struck.contains(from) != struck.contains(to));
      case ONE_WAY -> network.cut((from, to) -> struck.contains(from) && !struck.contains(to));
      case RESTART -> beginStop(node(struck.getFirst()).child());
      case KILL -> node(struck.getFirst()).child().kill();
      case PAUSE -> pause = node(struck.getFirst()).child().pause();
    }
  }

  private void beginStop(ChildNode child) {
    stop = new FutureTask<>(() -> child.stop(STOP_TIMEOUT));
    Thread.ofVirtual().start(stop);
  }

  /** Whether a node is still stopping. Throws if it has not stopped in time. */
  boolean isStopping() {
    if (stop == null || !stop.isDone()) {
      return stop != null;
    }
    boolean hasStopped = stop.resultNow();
    checkState(
        hasStopped,
        "node %s had to be killed %s s after SIGTERM",
        silent.getFirst(),
        STOP_TIMEOUT.toSeconds());
    stop = null;
    return false;
  }

  void undo(AppFault fault) throws IOException {
    silent = List.of();
    switch (fault.change()) {
      case UPGRADE -> upgraded.addAll(fault.nodes());
      case ROLL_BACK -> fault.nodes().forEach(upgraded::remove);
      case NONE -> {}
    }
    switch (fault.kind()) {
      case SPLIT, ONE_WAY -> network.heal();
      case KILL, RESTART -> start(fault.nodes());
      case PAUSE -> pause.close();
    }
  }

  /**
   * Asks the nodes that are neither killed nor paused, and throws if one has exited. A node that
   * starts may lack a view.
   */
  Map<String, AppCensus.View> views() throws InterruptedException {
    var views = new TreeMap<String, AppCensus.View>();
    for (String name : awake()) {
      Running node = node(name);
      boolean isDone =
          Poll.everyMillis(50)
              .until(
                  REPLY_TIMEOUT,
                  () -> {
                    requireAlive(name, node.child());
                    node.probe()
                        .read()
                        .ifPresent(
                            it -> views.put(name, new AppCensus.View(it, node.probe().names())));
                    return views.containsKey(name) || starting.containsKey(name);
                  });
      checkState(isDone, "node %s: no reply within %s s", name, REPLY_TIMEOUT.toSeconds());
    }
    views.forEach((name, view) -> starting.replace(name, view.status().obstacle()));
    starting.values().removeIf(String::isEmpty);
    hasFormed |= starting.isEmpty();
    return views;
  }

  /** The admin port of a node that is neither killed nor paused. */
  AdminClient admin() {
    return admin(awake().getFirst());
  }

  AdminClient admin(String name) {
    return node(name).probe().admin();
  }

  List<String> awake() {
    return nodes.names().stream().filter(name -> !silent.contains(name)).toList();
  }

  private static void requireAlive(String name, ChildNode child) {
    if (!child.process().isAlive()) {
      String what = child.group().isPresent() ? "the --node-command of node " : "node ";
      throw new IllegalStateException(what + name + " has exited: " + child.cause());
    }
  }

  private ChildNode launch(String name) throws IOException {
    AppPlan.Build build =
        nodes
            .old()
            .filter(_ -> !upgraded.contains(name))
            .orElse(new AppPlan.Build(nodes.modules(), nodes.command()));
    var flags = new ArrayList<>(layout.flagsOf(layout.node(name), tokens, data, build.modules()));
    if (!nodes.store().isEmpty()) {
      flags.add("--store=" + nodes.store());
    }
    Path log = logs.resolve(name + ".log");
    if (!build.command().isEmpty()) {
      var variables = new HashMap<>(journalVariables(name));
      variables.putAll(network.detourOf(name).variables());
      return EmbeddedLaunch.start(build.command(), flags, variables, log);
    }
    var output = ProcessBuilder.Redirect.to(logs.resolve(name + ".out").toFile());
    return ChildNode.start(jvm(name).variables(journalVariables(name)), flags, output, log);
  }

  private ChildJvm jvm(String name) {
    String usersOptions = System.getenv().getOrDefault("ROSTER_JAVA_OPTS", "");
    return JvmLaunch.node(name, List.of())
        .withUsersHome()
        .withJvmOptions(
            List.of(
                "-Xmx512m",
                "-XX:+ExitOnOutOfMemoryError",
                "-D" + NodeProbe.PROPERTY + "=true",
                network.jvmOption(name)))
        // Not a second collector, with which a JVM does not start.
        .withJvmOptions(
            Splitter.onPattern("\\s+")
                .splitToStream(usersOptions)
                .filter(it -> it.matches("-(D|Xm|Xss).+"))
                .toList())
        .jvm(logs);
  }

  private Running node(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  @Override
  public void close() throws IOException {
    running.values().forEach(node -> node.child().kill());
    network.close();
    pause.close();
    journals.delete();
  }
}
