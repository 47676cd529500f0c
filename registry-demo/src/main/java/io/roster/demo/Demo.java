package io.roster.demo;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallResult;
import io.roster.demo.chat.Lobby;
import io.roster.demo.input.ChatInput;
import io.roster.demo.replay.ClientRooms;
import io.roster.demo.replay.Pace;
import io.roster.demo.replay.Replay;
import io.roster.demo.replay.ReplayResult;
import io.roster.demo.replay.RoomVerifier;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One run of the demo: starts three nodes, replays the input, adds a node, kills another, and
 * verifies every room.
 */
final class Demo {
  static final int NODES_AT_START = 3;
  static final int NODES_STARTED = 4;
  static final int NODES_AT_END = 3;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(70);
  private static final Duration SPREAD = Duration.ofSeconds(3);
  private static final Duration REDRAW = Duration.ofMillis(200);

  private static final String OBSERVER = "a";
  private static final String VICTIM = "b";
  private static final String JOINER = "d";

  private final ChatInput input;
  private final DemoCluster cluster;
  private final Progress progress;

  Demo(ChatInput input, DemoCluster cluster, Progress progress) {
    this.input = input;
    this.cluster = cluster;
    this.progress = progress;
  }

  record Outcome(DemoResult result, ReplayResult replay, RoomVerifier.Findings findings) {}

  Outcome run() throws InterruptedException {
    progress.step(
        """
        Chat rooms run on three nodes, each a separate JVM on this machine. A client posts to
        all of them at once. Meanwhile a fourth node joins and another one is killed. At the end every
        room must hold every post that it has acknowledged, once and in order.
        """);
    progress.step("starting nodes a, b and c");
    cluster.start(List.of(OBSERVER, VICTIM, "c"));
    try (var client = cluster.client()) {
      if (!client.awaitConnected(CONNECT_TIMEOUT)) {
        throw new IllegalStateException("cannot connect to any node");
      }
      open(client);
      var rooms = new ClientRooms(client, CALL_TIMEOUT);
      var replay =
          new Replay(input, rooms, new Pace(SPREAD), () -> join(client), () -> kill(client));
      var replayed = replay(replay);
      progress.step("verifying every room");
      var findings = new RoomVerifier(rooms).run(input, replayed.acknowledged());
      return new Outcome(result(client, replayed, findings), replayed, findings);
    }
  }

  private void open(RosterClient client) throws InterruptedException {
    progress.step("opening %d rooms".formatted(input.rooms().size()));
    CallResult<Lobby.Opened> opened =
        client.call(
            ClientTarget.onNode(Lobby.NAME, new NodeName(OBSERVER)),
            replyTo -> new Lobby.Open(new ArrayList<>(input.rooms().keySet()), replyTo),
            OPEN_TIMEOUT);
    var problems = opened.orElseThrow().problems();
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          "%d rooms failed to open; first error: %s"
              .formatted(problems.size(), problems.getFirst()));
    }
    var placed = cluster.awaitInPlace(client, OBSERVER, Demo.NODES_AT_START);
    progress.step("rooms on each node: " + format(placed));
  }

  private static String format(Map<String, Long> roomsByNode) {
    return new TreeMap<>(roomsByNode)
        .entrySet().stream()
            .map(node -> node.getKey() + " " + node.getValue())
            .collect(Collectors.joining(", "));
  }

  private ReplayResult replay(Replay replay) throws InterruptedException {
    progress.step("replaying %d posts".formatted(input.posts()));
    Runnable draw = () -> progress.bar(replay.acknowledged(), input.posts());
    try (var timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ = timer.scheduleWithFixedDelay(draw, 0, REDRAW.toMillis(), TimeUnit.MILLISECONDS);
      return replay.run();
    } finally {
      draw.run();
    }
  }

  private void join(RosterClient client) throws InterruptedException {
    progress.step("node d joins");
    cluster.start(List.of(JOINER));
    var placed = cluster.awaitInPlace(client, OBSERVER, Demo.NODES_STARTED);
    progress.step("some rooms have moved to node d with their posts: " + format(placed));
  }

  private void kill(RosterClient client) throws InterruptedException {
    progress.step("kill -9 of node b: no graceful shutdown");
    long killedNanos = System.nanoTime();
    cluster.kill(VICTIM);
    var placed = cluster.awaitInPlace(client, OBSERVER, Demo.NODES_AT_END);
    progress.step(
        "%d ms later its rooms run on the other nodes: %s"
            .formatted(
                Duration.ofNanos(System.nanoTime() - killedNanos).toMillis(), format(placed)));
  }

  private DemoResult result(
      RosterClient client, ReplayResult replayed, RoomVerifier.Findings findings) {
    int members =
        cluster.status(client, OBSERVER).map(status -> status.roomsByNode().size()).orElse(0);
    return new DemoResult(
        new DemoResult.Nodes(cluster.started(), Math.min(members, cluster.running())),
        new DemoResult.Posts(input.rooms().size(), input.posts(), replayed.acknowledgedTotal()),
        findings.comparison(),
        findings.moves(),
        replayed.timing().total());
  }
}
