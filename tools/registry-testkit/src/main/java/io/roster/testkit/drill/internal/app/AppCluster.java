package io.roster.testkit.drill.internal.app;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Splitter;
import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.launch.EmbeddedLaunch;
import io.roster.node.cli.internal.launch.ProbeReader;
import io.roster.node.cli.internal.launch.StartWatch;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.drill.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Nodes with a user's application on loopback, set up like those of {@code roster cluster}, so that
 * the same clients work. Not thread-safe.
 */
final class AppCluster implements AutoCloseable {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
  private static final int LINK = 100;
  private static final int ADMIN = 200;
  private static final int HTTP = 400;

  private record Running(AppNode process, ProbeReader probe, StartWatch watch) {}

  private final AppPlan.Nodes nodes;
  private final Path tokens;
  private final String token;
  private final RelayNetwork network;
  private final JvmCluster jvms;
  private final Map<String, Running> running = new TreeMap<>();
  private List<String> silent = List.of();
  private AppNode.Resumption resumption = () -> {};
  private boolean hasFormed;

  /** Why each node has not been ready since its start. */
  private final Map<String, String> starting = new TreeMap<>();

  AppCluster(AppPlan.Nodes nodes, Path logs) throws IOException {
    this.nodes = nodes;
    tokens = Files.createDirectories(logs).toAbsolutePath().resolve("http-tokens.jsonl");
    Files.deleteIfExists(tokens);
    token = HttpTokens.issue(tokens, "drill", List.of(Verb.values()), List.of("*"), List.of("*"));
    network = RelayNetwork.open(nodes.ports());
    jvms = JvmCluster.open(logs.toAbsolutePath(), ReadyLine::is);
  }

  /** How a command finds the nodes. */
  Map<String, String> variables() {
    return Map.of(
        "ROSTER_CONNECT", addresses(LINK),
        "ROSTER_ADMIN", address(nodes.names().getFirst(), ADMIN),
        "ROSTER_HTTP", addresses(HTTP),
        "ROSTER_HTTP_TOKEN", token);
  }

  /** Does not wait until they are ready. */
  void start(List<String> names) {
    for (String name : names) {
      running.put(
          name, new Running(launch(name), new ProbeReader(port(name) + ADMIN), new StartWatch()));
      starting.put(
          name,
          "no node listens on its admin port %d; see %s".formatted(port(name) + ADMIN, log(name)));
    }
  }

  /** Describes the nodes that no call of {@link #views} has found ready since their start. */
  List<String> starting() {
    return starting.entrySet().stream()
        .map(it -> "node %s has not started (%s)".formatted(it.getKey(), it.getValue()))
        .toList();
  }

  void apply(AppFault fault) throws IOException, InterruptedException {
    List<String> struck = fault.nodes();
    silent = fault.kind() == AppFault.Kind.SPLIT ? List.of() : struck;
    switch (fault.kind()) {
      case SPLIT -> network.cut((from, to) -> struck.contains(from) != struck.contains(to));
      case KILL -> node(struck.getFirst()).process().kill();
      case PAUSE -> resumption = node(struck.getFirst()).process().pause();
    }
  }

  void undo(AppFault fault) throws IOException, InterruptedException {
    silent = List.of();
    switch (fault.kind()) {
      case SPLIT -> network.heal();
      case KILL -> start(fault.nodes());
      case PAUSE -> resumption.run();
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
                    node.process().requireAlive();
                    node.probe()
                        .read()
                        .ifPresent(
                            it -> views.put(name, new AppCensus.View(it, node.probe().names())));
                    return views.containsKey(name) || starting.containsKey(name);
                  });
      checkState(isDone, "node %s: no reply within %s s", name, REPLY_TIMEOUT.toSeconds());
      if (!hasFormed
          && !node.probe().hasReplied()
          && node.process() instanceof AppNode.OfCommand command) {
        node.watch().check(name, command.child());
      }
    }
    views.forEach((name, view) -> starting.replace(name, view.status().obstacle()));
    starting.values().removeIf(String::isEmpty);
    hasFormed |= starting.isEmpty();
    return views;
  }

  /** The admin port of a node that is neither killed nor paused. */
  AdminClient admin() {
    return node(awake().getFirst()).probe().admin();
  }

  private List<String> awake() {
    return nodes.names().stream().filter(name -> !silent.contains(name)).toList();
  }

  private AppNode launch(String name) {
    var flags =
        new ArrayList<>(
            List.of(
                "--port=" + port(name),
                "--seeds=" + addresses(0),
                "--client-owns=*",
                "--http-port=" + (port(name) + HTTP),
                "--http-tokens-file=" + tokens));
    if (nodes.hasQuorum()) {
      flags.add("--quorum=" + String.join(",", nodes.names()));
      flags.add("--data-dir=" + jvms.dataDirectory(name));
    }
    if (!nodes.store().isEmpty()) {
      flags.add("--store=" + nodes.store());
    }
    if (!nodes.command().isEmpty()) {
      flags.add("--name=" + name);
      return new AppNode.OfCommand(
          name, EmbeddedLaunch.start(nodes.command(), flags, network.detourOf(name), log(name)));
    }
    flags.add("--ready-within=0");
    nodes.modules().forEach(module -> flags.add("--module=" + module));
    return new AppNode.OfModules(jvms.start(jvm(name, flags)));
  }

  private JvmLaunch jvm(String name, List<String> flags) {
    String usersOptions = System.getenv().getOrDefault("ROSTER_JAVA_OPTS", "");
    return JvmLaunch.node(name, flags)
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
                .toList());
  }

  private Running node(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  private Path log(String name) {
    return jvms.folder().resolve(name + ".log");
  }

  private int port(String name) {
    return Objects.requireNonNull(nodes.ports().get(name));
  }

  private String address(String name, int offset) {
    return "127.0.0.1:" + (port(name) + offset);
  }

  private String addresses(int offset) {
    return nodes.names().stream()
        .map(name -> address(name, offset))
        .collect(Collectors.joining(","));
  }

  @Override
  public void close() {
    for (Running node : running.values()) {
      if (node.process() instanceof AppNode.OfCommand command) {
        command.kill();
      }
    }
    jvms.close();
    network.close();
  }
}
