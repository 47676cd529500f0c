package io.roster.demo;

import com.google.common.collect.Maps;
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
 *
 * <p>No node joins under load, because a JVM can take a minute to start on saturated cores.
 */
final class Demo {

  private static final List<String> SURVIVORS = List.of("a", "c", "d");

  /** Only ends a demo that is stuck. No check depends on how fast the cluster recovers. */
  static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

  /** The time to look at each state on the page. The load continues meanwhile. */
  private static final Duration SHOW = Duration.ofSeconds(3);

  private final DemoCluster cluster;
  private final Progress progress;
  private final Traffic traffic;
  private final RegistryChecks registry;
  private boolean lockKept;
  private boolean nameResolved;
  private String refusal = "";

  /** The node on which the moderator has replied to the client of a. */
  private String moderator = "";

  private Demo(DemoCluster cluster, Progress progress, Traffic traffic, RegistryChecks registry) {
    this.cluster = cluster;
    this.progress = progress;
    this.traffic = traffic;
    this.registry = registry;
  }

  /** All nodes must be running. */
  static DemoResult run(ChatInput input, DemoCluster cluster, Progress progress)
      throws InterruptedException {
    progress.waitFor("the clients to connect and to take a lock");
    int faults = cluster.canSplit() ? 4 : 2;
    try (var left = cluster.client("a");
        var right = cluster.client("c");
        var leader = cluster.client("b", "a")) {
      var registry = new RegistryChecks(leader, Map.of("a", left, "c", right));
      try (var traffic = new Traffic(List.of(Rooms.of(left), Rooms.of(right)), input, faults)) {
        progress.follow(traffic::acknowledged);
        return new Demo(cluster, progress, traffic, registry).run(input);
      }
    }
  }

  private DemoResult run(ChatInput input) throws InterruptedException {
    double began = progress.seconds();
    Optional<String> failure = Optional.empty();
    try {
      load();
      killOne();
      if (cluster.canSplit()) {
        split();
        heal();
      }
      killAll();
    } catch (IllegalStateException e) {
      // The posts so far are still accounted for.
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    progress.step("the load stops; every room is read and compared with what was sent");
    progress.waitFor("the last posts and the rooms");
    traffic.finish();
    double seconds = progress.seconds() - began;
    return new DemoResult(
        input,
        new DemoResult.Run(
            cluster.started(),
            cluster.running(),
            cluster.canSplit(),
            seconds,
            failure,
            lockKept,
            nameResolved),
        traffic.accountOfInput(),
        traffic.accountOfLoad());
  }

  private void load() throws InterruptedException {
    progress.step("a client calls the name \"moderator\"");
    awaitModerator("a reply from the moderator", () -> true);
    progress.detail("its owner is a process on %s; the other nodes stand by".formatted(moderator));
    progress.step(
        "%d senders post to %d rooms as fast as they can, through nodes a and c"
            .formatted(traffic.load().size(), Traffic.LOAD_ROOMS));
    await("a reply from every room", () -> roomsOn("") == 0);
    await("rooms on every node", () -> DemoCluster.NODES.stream().allMatch(it -> roomsOn(it) > 0));
    Thread.sleep(SHOW);
    progress.detail("rooms on each node: " + placement());
  }

  private void killOne() throws InterruptedException {
    long rooms = roomsOn("b");
    progress.step("%s: node b dies with %d rooms".formatted(kill(List.of("b")), rooms));
    traffic.releaseInput();
    var took = awaitModerator("the moderator on another node", () -> !moderator.equals("b"));
    progress.detail(
        "after %s \"moderator\" has a new owner, a process on %s".formatted(took, moderator));
    took = await("the rooms of b on other nodes", () -> roomsOn("b") == 0);
    progress.detail("after %s the rooms reply from other nodes: %s".formatted(took, placement()));
    await("the leader to keep its lock", registry::leaderHasLock);
    lockKept = true;
    progress.detail(
        "a leader outside the cluster had its lease on b; it keeps its lock and its token");
    Thread.sleep(SHOW);
  }

  private void split() throws InterruptedException {
    progress.step("the network splits: a and d on one side, c on the other");
    cluster.isolate("c");
    traffic.releaseInput();
    List<Sender> working = traffic.load(0);
    List<Sender> cutOff = traffic.load(1);
    try {
      var hasPosted = postsAgain(working);
      var took =
          awaitModerator(
              "a moderator on each side",
              () -> !moderator.equals("c") && registry.moderatorVia("c").equals("c"));
      progress.detail(
          "after %s \"moderator\" has two owners, on %s and on c; voters would prevent that"
              .formatted(took, moderator));
      took =
          await(
              "all rooms on a and d",
              () ->
                  hasPosted.getAsBoolean()
                      && working.stream().noneMatch(it -> it.node().equals("c")));
      progress.detail("after %s the larger side, a and d, runs all rooms".formatted(took));
      await("c to refuse posts", () -> cutOff.stream().anyMatch(it -> it.refusal().isPresent()));
      progress.detail("c refuses posts as certainly not run, so a room never has two histories");
      long workingBefore = Traffic.sum(working);
      long cutOffBefore = Traffic.sum(cutOff);
      Thread.sleep(SHOW);
      progress.detail(
          String.format(
              Locale.ROOT,
              "in %d s, %,d posts are accepted through a and %,d through c, whose senders retry",
              SHOW.toSeconds(),
              Traffic.sum(working) - workingBefore,
              Traffic.sum(cutOff) - cutOffBefore));
    } finally {
      cluster.heal();
    }
  }

  private void heal() throws InterruptedException {
    progress.step("the network heals");
    traffic.releaseInput();
    var hasPosted = postsAgain(traffic.load());
    var took = awaitModerator("one moderator", () -> registry.moderatorVia("c").equals(moderator));
    nameResolved = true;
    progress.detail(
        "after %s \"moderator\" has one owner again: the clients of both sides reach the process on %s"
            .formatted(took, moderator));
    took = await("posts and rooms on c", () -> hasPosted.getAsBoolean() && roomsOn("c") > 0);
    progress.detail("after %s c accepts posts and runs rooms again".formatted(took));
    Thread.sleep(SHOW);
  }

  private void killAll() throws InterruptedException {
    registry.releaseLock(); // its lease would end with the nodes, and the leader become a zombie
    progress.step("%s: all nodes die at once".formatted(kill(SURVIVORS)));
    traffic.releaseInput();
    var hasPosted = postsAgain(traffic.load());
    progress.detail("only the SQLite file is left; a, c and d start again");
    progress.waitFor("nodes a, c and d to be ready");
    cluster.start(SURVIVORS);
    progress.step("the nodes are ready");
    var took = awaitModerator("a new moderator", () -> true);
    progress.detail(
        "after %s \"moderator\" is owned by a new process on %s".formatted(took, moderator));
    took = await("a reply from every room", hasPosted);
    progress.detail("after %s every room continues from its stored state".formatted(took));
    Thread.sleep(SHOW);
  }

  /** Returns the equivalent shell command. */
  private String kill(List<String> nodes) throws InterruptedException {
    return cluster.kill(nodes).stream()
        .map(String::valueOf)
        .collect(Collectors.joining(" ", "kill -9 ", ""));
  }

  /** Holds when each sender has posted after this call. A reply may be under way now. */
  private static BooleanSupplier postsAgain(List<Sender> senders) {
    var before = Maps.toMap(senders, Sender::acknowledged);
    return () ->
        before.entrySet().stream().allMatch(it -> it.getKey().acknowledged() > it.getValue() + 1);
  }

  private String awaitModerator(String what, BooleanSupplier condition)
      throws InterruptedException {
    return await(
        what,
        () -> {
          moderator = registry.moderatorVia("a");
          return condition.getAsBoolean();
        });
  }

  /** Returns the time since the latest step. */
  private String await(String what, BooleanSupplier condition) throws InterruptedException {
    progress.waitFor(what);
    refusal = "";
    if (!Poll.everyMillis(50).until(RECOVERY_TIMEOUT, () -> holds(condition))) {
      throw new IllegalStateException(
          "expected %s within %d s, got: %s"
              .formatted(what, RECOVERY_TIMEOUT.toSeconds(), placement() + refusal));
    }
    return String.format(Locale.ROOT, "%.1f s", progress.secondsOfStep());
  }

  /** The registry may give up on a request before a slow cluster has recovered. */
  private boolean holds(BooleanSupplier condition) {
    try {
      return condition.getAsBoolean();
    } catch (IllegalStateException e) {
      refusal = "; " + e.getMessage();
      return false;
    }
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
