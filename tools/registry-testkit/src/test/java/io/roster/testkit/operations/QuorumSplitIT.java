package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallResult;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.node.RosterNode;
import io.roster.node.config.OptionsReader;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.operations.OperatedNodes.Add;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three node JVMs with a quorum count in the memory store, while the network splits and heals. */
@Tag("slow")
@Timeout(600)
@Requires(Requirement.NETNS)
class QuorumSplitIT {

  private static final int COUNTERS = 12;

  /** Covers the start of three JVMs on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Such as "7=42", from all nodes. */
  private final Queue<String> counts = new ConcurrentLinkedQueue<>();

  /** Such as "a 7 replied" and "c 7 refused". */
  private final Set<String> outcomes = ConcurrentHashMap.newKeySet();

  @Test
  void only_the_majority_counts_and_no_count_is_acknowledged_twice(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    var secret = SecretFile.create(folder, "secret");
    try (var network = NetnsNetwork.open(3);
        var jvms = JvmCluster.open(folder, _ -> false)) {
      for (int host = 1; host <= 3; host++) {
        String name = "abc".substring(host - 1, host);
        var arguments =
            List.of(name, network.address(host), network.address(1), secret.path().toString());
        var launch =
            JvmLaunch.of(name, Caller.class.getName(), arguments)
                .withSmallJvm(256)
                .withJvmOptions(List.of(JvmLaunch.NODE_LOGGING))
                .withJvmOptions(JvmLaunch.classCache());
        var _ = jvms.start(launch.withPlace(network.place(host)), line -> onLine(name, line));
      }
      List.of("a", "b", "c").forEach(node -> awaitAll(node, "replied"));

      network.split(List.of(List.of(1, 2), List.of(3)));
      awaitAll("c", "refused");
      awaitAll("a", "replied");
      assertThat(outcomes).noneMatch(it -> it.matches("c .* replied"));

      network.heal();
      awaitAll("c", "replied");
      awaitAll("a", "replied");
    }
    assertThat(counts).doesNotHaveDuplicates();
  }

  private void onLine(String node, String line) {
    if (line.matches("\\d+=\\d+")) {
      counts.add(line);
      outcomes.add(node + " " + line.replaceFirst("=.*", " replied"));
    } else if (line.matches("\\d+: NotSent.*it has no quorum.*")) {
      outcomes.add(node + " " + line.replaceFirst(":.*", " refused"));
    }
  }

  /** Waits until a node has had this outcome from each counter once more. */
  private void awaitAll(String node, String outcome) {
    var all = IntStream.range(0, COUNTERS).mapToObj(i -> node + " " + i + " " + outcome).toList();
    outcomes.clear();
    eventually().atMost(TIMEOUT).untilAsserted(() -> assertThat(outcomes).containsAll(all));
  }

  /** A node that keeps calling each counter, and prints the results. */
  static final class Caller {
    public static void main(String[] arguments) throws Exception {
      Map<String, Object> values =
          Map.of(
              "roster.name",
              arguments[0],
              "roster.listen.bind",
              arguments[1],
              "roster.cluster.seeds",
              List.of(arguments[2] + ":7001"),
              "roster.cluster.secret-file",
              arguments[3],
              "roster.cluster.unencrypted",
              true,
              "roster.quorum.voters",
              List.of("a", "b", "c"));
      var options = OptionsReader.layered(Path.of(""), Map.of(), values).node();
      var node =
          RosterNode.start(TemporaryDisk.ifVoter(options.withStore("memory")), OperatedNodes.BUSY);
      for (int i = 0; i < COUNTERS; i++) {
        String id = String.valueOf(i);
        Thread.ofPlatform().daemon(false).start(() -> keepCalling(node, id));
      }
    }

    private static void keepCalling(RosterNode node, String id) {
      while (true) {
        CallResult<Integer> result =
            node.worker(OperatedNodes.BUSY, id).call(Add::new, Duration.ofSeconds(2));
        System.out.println(
            switch (result) {
              case CallResult.Replied<Integer>(Integer count) -> id + "=" + count;
              case CallResult.Failed<Integer>(var failure) -> id + ": " + failure;
            });
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
    }
  }
}
