package io.roster.testkit.drill.internal.app;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.drill.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/**
 * Nodes with a user's modules on loopback, set up like those of {@code roster cluster}, so that the
 * same clients work. Not thread-safe.
 */
final class AppCluster implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
  private static final int LINK = 100;
  private static final int ADMIN = 200;
  private static final int HTTP = 400;

  /** The thread that reads the JVM's output updates {@code names}. */
  private record Running(JvmNode jvm, Map<String, AppCensus.Owner> names) {}

  private final AppPlan.Nodes nodes;
  private final Path tokens;
  private final String token;
  private final RelayNetwork network;
  private final JvmCluster jvms;
  private final NodeReplies replies = new NodeReplies();
  private final Map<String, Running> running = new TreeMap<>();
  private List<String> silent = List.of();

  AppCluster(AppPlan.Nodes nodes, Path logs) throws IOException {
    this.nodes = nodes;
    tokens = Files.createDirectories(logs).resolve("http-tokens.jsonl");
    Files.deleteIfExists(tokens);
    token = HttpTokens.issue(tokens, "drill", List.of(Verb.values()), List.of("*"), List.of("*"));
    network = RelayNetwork.open(nodes.ports());
    jvms = JvmCluster.open(logs, ReadyLine::is);
  }

  /** How a command finds the nodes. */
  Map<String, String> variables() {
    return Map.of(
        "ROSTER_CONNECT", addresses(LINK),
        "ROSTER_ADMIN", address(nodes.names().getFirst(), ADMIN),
        "ROSTER_HTTP", addresses(HTTP),
        "ROSTER_HTTP_TOKEN", token);
  }

  /** Starts these nodes and waits until they are ready. */
  void start(List<String> names) throws InterruptedException {
    var ready = new CountDownLatch(names.size());
    for (String name : names) {
      var owners = new ConcurrentHashMap<String, AppCensus.Owner>();
      JvmNode jvm =
          jvms.start(
              launch(name),
              line -> {
                AgentLine.parse(line).ifPresent(report -> on(report, owners));
                // A module may have printed half a line before it.
                if (line.contains(ReadyLine.PREFIX)) {
                  ready.countDown();
                }
              });
      running.put(name, new Running(jvm, owners));
    }
    // All at once, because the others would wait for a voter that has failed.
    boolean isReady =
        Poll.everyMillis(50)
            .until(
                START_TIMEOUT,
                () -> {
                  running.values().forEach(node -> node.jvm().requireAlive());
                  return ready.getCount() == 0;
                });
    if (!isReady) {
      throw new IllegalStateException(
          "expected %s to be ready within %d s"
              .formatted(String.join(",", names), START_TIMEOUT.toSeconds()));
    }
  }

  void apply(AppFault fault) throws InterruptedException {
    List<String> struck = fault.nodes();
    silent = fault.kind() == AppFault.Kind.SPLIT ? List.of() : struck;
    switch (fault.kind()) {
      case SPLIT -> network.cut((from, to) -> struck.contains(from) != struck.contains(to));
      case KILL -> node(struck.getFirst()).jvm().kill();
      case PAUSE -> node(struck.getFirst()).jvm().pause();
    }
  }

  void undo(AppFault fault) throws InterruptedException {
    silent = List.of();
    switch (fault.kind()) {
      case SPLIT -> network.heal();
      case KILL -> start(fault.nodes());
      case PAUSE -> node(fault.nodes().getFirst()).jvm().resume();
    }
  }

  /** Asks the nodes that are neither killed nor paused, and throws if one has exited. */
  Map<String, AppCensus.View> views() throws InterruptedException {
    var asked = nodes.names().stream().filter(name -> !silent.contains(name)).toList();
    var views = new TreeMap<String, AppCensus.View>();
    for (var question :
        Maps.toMap(asked, name -> replies.ask(node(name).jvm(), "view")).entrySet()) {
      Running node = node(question.getKey());
      var answer = question.getValue().answer();
      boolean hasReplied =
          Poll.everyMillis(5).until(REPLY_TIMEOUT, () -> answer.isDone() || !node.jvm().isAlive());
      node.jvm().requireAlive();
      if (!hasReplied) {
        throw new IllegalStateException(
            "node %s: no reply within %d s"
                .formatted(question.getKey(), REPLY_TIMEOUT.toSeconds()));
      }
      List<String> words = answer.join().words();
      var members = Set.copyOf(words.subList(2, words.size()));
      views.put(
          question.getKey(),
          new AppCensus.View(words.get(1), members, new HashMap<>(node.names())));
    }
    return views;
  }

  private void on(AgentLine line, Map<String, AppCensus.Owner> owners) {
    switch (line.verb()) {
      case "name" ->
          owners.put(
              line.word(0),
              new AppCensus.Owner(line.word(1), line.word(2), Boolean.parseBoolean(line.word(3))));
      case "gone" -> owners.remove(line.word(0));
      default -> replies.on(line);
    }
  }

  private JvmLaunch launch(String name) {
    var flags =
        new ArrayList<>(
            List.of(
                "--port=" + port(name),
                "--seeds=" + addresses(0),
                "--ready-within=" + START_TIMEOUT.toSeconds(),
                "--client-owns=*",
                "--http-port=" + (port(name) + HTTP),
                "--http-tokens-file=" + tokens));
    if (nodes.hasQuorum()) {
      flags.add("--quorum=" + String.join(",", nodes.names()));
      flags.add("--data-dir=" + jvms.dataDirectory(name));
    }
    nodes.modules().forEach(module -> flags.add("--module=" + module));
    String usersOptions = System.getenv().getOrDefault("ROSTER_JAVA_OPTS", "");
    return JvmLaunch.node(name, flags)
        .withJvmOptions(
            List.of(
                "-Xmx512m",
                "-XX:+ExitOnOutOfMemoryError",
                "-D" + AppAgent.PROPERTY + "=true",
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
    jvms.close();
    network.close();
  }
}
