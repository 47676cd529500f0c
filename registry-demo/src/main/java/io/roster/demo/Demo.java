package io.roster.demo;

import io.roster.demo.cluster.DemoCluster;
import io.roster.demo.input.ChatInput;
import io.roster.demo.load.Rooms;
import io.roster.demo.load.Sender;
import io.roster.demo.load.Traffic;
import io.roster.testkit.drill.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The faults of the demo, one after the other under load. The replies to the senders tell where
 * each room runs, and so when a fault is over.
 */
final class Demo {

  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

  /** The time to look at each state on the page. The load continues meanwhile. */
  private static final Duration SHOW = Duration.ofSeconds(3);

  private final DemoCluster cluster;
  private final Progress progress;
  private final Traffic traffic;

  private Demo(DemoCluster cluster, Progress progress, Traffic traffic) {
    this.cluster = cluster;
    this.progress = progress;
    this.traffic = traffic;
  }

  /** All nodes must be running. */
  static DemoResult run(ChatInput input, DemoCluster cluster, Progress progress)
      throws InterruptedException {
    int faults = cluster.canSplit() ? 3 : 1;
    try (var left = cluster.client("a");
        var right = cluster.client("c");
        var traffic = new Traffic(List.of(Rooms.of(left), Rooms.of(right)), input, faults)) {
      progress.follow(traffic::acknowledged);
      return new Demo(cluster, progress, traffic).run(input);
    }
  }

  private DemoResult run(ChatInput input) throws InterruptedException {
    double began = progress.seconds();
    Optional<String> failure = Optional.empty();
    try {
      load();
      kill();
      if (cluster.canSplit()) {
        split();
      }
    } catch (IllegalStateException e) {
      // The posts so far are still accounted for.
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    progress.step("the load stops; every room is read and compared with what was sent");
    traffic.finish();
    double seconds = progress.seconds() - began;
    return new DemoResult(
        input,
        new DemoResult.Run(
            cluster.started(), cluster.running(), cluster.canSplit(), seconds, failure),
        traffic.accountOfInput(),
        traffic.accountOfLoad());
  }

  private void load() throws InterruptedException {
    progress.step(
        "%d senders post to %d rooms as fast as they can, through nodes a and c"
            .formatted(traffic.load().size(), Traffic.LOAD_ROOMS));
    await("a reply from every room", () -> roomsOn("") == 0);
    Thread.sleep(SHOW);
    progress.detail("rooms on each node: " + placement());
  }

  private void kill() throws InterruptedException {
    long rooms = roomsOn("b");
    progress.step("kill -9 %d: node b dies with %d rooms".formatted(cluster.kill("b"), rooms));
    traffic.releaseInput();
    var took = await("the rooms of b on other nodes", () -> roomsOn("b") == 0);
    progress.detail("after %s they answer from other nodes: %s".formatted(took, placement()));
    Thread.sleep(SHOW);
  }

  private void split() throws InterruptedException {
    progress.step("the network splits: a and d on one side, c on the other");
    cluster.isolate("c");
    traffic.releaseInput();
    List<Sender> left = traffic.load(0).stream().filter(it -> it.node().equals("c")).toList();
    List<Sender> right = traffic.load(1).stream().filter(it -> !it.node().equals("c")).toList();
    try {
      var took =
          await(
              "each side to take over rooms of the other",
              () ->
                  left.stream().anyMatch(it -> !it.node().equals("c"))
                      && right.stream().anyMatch(it -> it.node().equals("c")));
      progress.detail("after %s each side runs its own copy of the rooms".formatted(took));
      long leftBefore = Traffic.sum(traffic.load(0));
      long rightBefore = Traffic.sum(traffic.load(1));
      Thread.sleep(SHOW);
      progress.detail(
          String.format(
              Locale.ROOT,
              "both sides keep working: %,d posts on a and d, %,d on c",
              Traffic.sum(traffic.load(0)) - leftBefore,
              Traffic.sum(traffic.load(1)) - rightBefore));
    } finally {
      cluster.heal();
    }
    progress.step("the network heals");
    traffic.releaseInput();
    var took = await("one process for each room", () -> roomsByNode().size() == Traffic.LOAD_ROOMS);
    progress.detail("after %s each room has one process again".formatted(took));
    Thread.sleep(SHOW);
  }

  /** Returns how long it took. */
  private String await(String what, BooleanSupplier condition) throws InterruptedException {
    double began = progress.seconds();
    if (!Poll.everyMillis(50).until(RECOVERY_TIMEOUT, condition::getAsBoolean)) {
      throw new IllegalStateException(
          "expected %s within %d s, got: %s"
              .formatted(what, RECOVERY_TIMEOUT.toSeconds(), placement()));
    }
    return String.format(Locale.ROOT, "%.1f s", progress.seconds() - began);
  }

  /** Each room with each node from which a sender got its latest reply. */
  private List<Map.Entry<String, String>> roomsByNode() {
    return traffic.load().stream().map(it -> Map.entry(it.node(), it.room())).distinct().toList();
  }

  private long roomsOn(String node) {
    return roomsByNode().stream().filter(room -> room.getKey().equals(node)).count();
  }

  private String placement() {
    return DemoCluster.NODES.stream()
        .filter(node -> roomsOn(node) > 0)
        .map(node -> node + " " + roomsOn(node))
        .collect(Collectors.joining(", "));
  }
}
