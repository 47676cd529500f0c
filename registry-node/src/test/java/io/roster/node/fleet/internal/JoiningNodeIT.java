package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.host.storage.ConversionMarker;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.fleet.internal.wire.ShardWire;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts, stops and messages on a node that has yet to join the memory store. */
@Timeout(120)
final class JoiningNodeIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ProcessName NAME = new ProcessName("w");

  private final TallyFleet tallies = new TallyFleet(TIMEOUT);
  private final FleetCluster cluster = tallies.cluster;
  private final AtomicReference<Optional<String>> marker = new AtomicReference<>(Optional.empty());

  @AfterEach
  void stop() {
    tallies.close();
  }

  @Test
  void a_call_after_a_start_reaches_the_worker() {
    Node node = startJoining(1);
    var start = node.fleet.startAsync(NAME, "tally", "");
    var count = add(node, 1);

    marker.set(Optional.of(ConversionMarker.FRESH));
    awaitJoined(node);

    assertThat(start).succeedsWithin(TIMEOUT).isInstanceOf(WorkerStart.Started.class);
    assertThat(count).succeedsWithin(TIMEOUT).isEqualTo(new CallResult.Replied<>(1));
  }

  @Test
  void a_call_after_a_stop_does_not_reach_the_stopped_worker() {
    Node owner = startOwner();
    Node node = startJoining(0);
    node.fleet.stop(NAME);
    var count = add(node, 2);

    joinThrough(owner, node);

    assertThat(count)
        .succeedsWithin(TIMEOUT)
        .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(NAME)));
  }

  @Test
  void a_call_after_a_stop_and_a_start_reaches_the_new_worker() {
    Node owner = startOwner();
    Node node = startJoining(0);
    node.fleet.stop(NAME);
    var start = node.fleet.startAsync(NAME, "tally", "");
    var count = add(node, 2);

    joinThrough(owner, node);

    assertThat(start).succeedsWithin(TIMEOUT).isInstanceOf(WorkerStart.Started.class);
    assertThat(count).succeedsWithin(TIMEOUT).isEqualTo(new CallResult.Replied<>(1));
    assertThat(add(node, 3)).succeedsWithin(TIMEOUT).isEqualTo(new CallResult.Replied<>(2));
  }

  @Test
  void a_call_waits_although_the_store_is_dormant_so_far() {
    Node owner = startOwner();
    makeDormantForCaller();
    Node node = startJoining(0);
    var count = add(node, 2);

    joinThrough(owner, node);

    assertThat(count).succeedsWithin(TIMEOUT).isEqualTo(new CallResult.Replied<>(2));
  }

  @Test
  void a_stop_waits_although_the_store_is_dormant_so_far() {
    Node owner = startOwner();
    makeDormantForCaller();
    Node node = startJoining(0);
    node.fleet.stop(NAME);

    joinThrough(owner, node);

    await().atMost(TIMEOUT).until(() -> owner.workers().headers().isEmpty());
  }

  @Test
  void a_monitor_of_a_free_name_does_not_wait_for_the_workers() {
    Node node = startJoining(1);
    // A search among the workers would end on their thread, so it would never end.
    var isBlocked = new CompletableFuture<Boolean>();
    var release = new CompletableFuture<Boolean>();
    cluster.onTick =
        () -> {
          if (Thread.currentThread().getName().startsWith("workers@")) {
            isBlocked.complete(true);
            release.join();
          }
        };
    try {
      assertThat(isBlocked).succeedsWithin(TIMEOUT);
      var down = new CompletableFuture<Object>();

      node.processes.spawn(
          self -> {
            var _ = node.names.ref("free").monitor(self);
            down.complete(self.receive());
          });

      assertThat(down).succeedsWithin(TIMEOUT).asString().contains("NoProcess");
    } finally {
      release.complete(true);
    }
  }

  /** Its worker has one number. */
  private Node startOwner() {
    Node owner = cluster.start("owner");
    cluster.awaitWorking();
    owner.fleet.start(NAME, "tally", "").orElseThrow();
    assertThat(add(owner, 1)).succeedsWithin(TIMEOUT).isEqualTo(new CallResult.Replied<>(1));
    return owner;
  }

  /** Starts a node that cannot read the marker or the store, and gets no shard's announcement. */
  private Node startJoining(int weight) {
    cluster.conversionMarker = Optional.of(marker::get);
    cluster.delays = (node, _) -> node.id.name().value().equals("joining");
    cluster.loses =
        (_, frame) ->
            FleetCluster.contains(frame, ShardMessage.Owns.class)
                || FleetCluster.contains(frame, ShardMessage.Learned.class);
    return cluster.start("joining", weight);
  }

  private void joinThrough(Node owner, Node node) {
    assertThat(node.fleet.admin().store().isJoining()).isTrue();
    cluster.loses = (_, _) -> false;
    node.sendFleetFrame(owner, ShardWire.encode(new ShardMessage.Resend()));
    awaitJoined(node);
  }

  private void awaitJoined(Node node) {
    await().atMost(TIMEOUT).until(() -> !node.fleet.admin().store().isJoining());
    cluster.delays = (_, _) -> false;
  }

  /**
   * A voter is dormant and joining only for the seconds that it waits for its seeds. This hides the
   * dormancy from the node's own threads instead, which has no time limit.
   */
  private void makeDormantForCaller() {
    Thread caller = Thread.currentThread();
    cluster.demand =
        new StoreDemand() {
          @Override
          public boolean isDormant() {
            return Thread.currentThread().equals(caller);
          }
        };
  }

  private static CompletableFuture<CallResult<Integer>> add(Node node, long number) {
    return node.fleet
        .worker(Tally.type(), NAME.value())
        .callAsync(replyTo -> new Tally.Add(number, replyTo), TIMEOUT);
  }
}
