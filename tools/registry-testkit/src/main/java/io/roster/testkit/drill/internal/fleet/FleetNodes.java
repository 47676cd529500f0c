package io.roster.testkit.drill.internal.fleet;

import com.google.common.collect.Lists;
import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.internal.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Three nodes on loopback, with data directories. Not thread-safe. */
final class FleetNodes implements AutoCloseable {
  static final List<String> NAMES = List.of("n1", "n2", "n3");
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final Duration SETTLING = Duration.ofSeconds(5);

  private final boolean hasQuorum;
  private final JvmCluster jvms;
  private final FreePorts ports = new FreePorts();
  private final NodeReplies replies = new NodeReplies();
  private final Map<String, JvmNode> running = new HashMap<>();

  FleetNodes(Path logs, boolean hasQuorum) {
    this.hasQuorum = hasQuorum;
    jvms = JvmCluster.open(logs, ReadyLine::is);
  }

  /** Starts these nodes and waits until they are ready. */
  void start(List<String> names) throws InterruptedException {
    names.forEach(name -> running.put(name, jvms.start(launch(name), replies::onOutput)));
    for (String name : names) {
      node(name).awaitReady(TIMEOUT);
    }
  }

  /** Throws if the node has exited. */
  JvmNode node(String name) {
    JvmNode node = Objects.requireNonNull(running.get(name));
    node.requireAlive();
    return node;
  }

  List<String> linkAddresses() {
    return addresses(100);
  }

  /** A recovery holds further copies for a while, so this waits until the heap stops shrinking. */
  long settledHeapBytes() throws InterruptedException {
    var _ = replies.awaitHazelcast(running.values(), TIMEOUT);
    long before;
    long bytes = Long.MAX_VALUE;
    do {
      before = bytes;
      Thread.sleep(SETTLING);
      bytes = liveHeapBytes();
    } while (bytes < before - before / 100);
    return bytes;
  }

  /** The sum over all nodes, because leases and watches move between them. */
  private long liveHeapBytes() throws InterruptedException {
    long sum = 0;
    for (String name : NAMES) {
      sum += replies.ask(node(name), "heap").await(TIMEOUT, "node " + name).longNumber(1);
    }
    return sum;
  }

  private JvmLaunch launch(String name) {
    var flags =
        Lists.newArrayList(
            "--port=" + ports.of(name),
            "--seeds=" + String.join(",", addresses(0)),
            "--data-dir=" + jvms.dataDirectory(name),
            "--preset=lan",
            "--ready-within=" + TIMEOUT.toSeconds(),
            "--client-owns=*");
    if (hasQuorum) {
      flags.add("--quorum=" + String.join(",", NAMES));
    }
    return JvmLaunch.node(name, flags)
        .withJvmOptions(
            List.of(
                "-Xms512m",
                "-Xmx512m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:MarkSweepDeadRatio=0", // or a full collection leaves garbage behind
                DrillModule.ENABLE));
  }

  private List<String> addresses(int offset) {
    return NAMES.stream().map(name -> "127.0.0.1:" + (ports.of(name) + offset)).toList();
  }

  @Override
  public void close() {
    jvms.close();
  }
}
