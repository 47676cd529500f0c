package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.membership.MemberEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ListenersIT {
  @Test
  void a_blocked_listener_delays_neither_gossip_nor_other_listeners() throws Exception {
    var release = new CompletableFuture<Void>();
    var slow = new CopyOnWriteArrayList<MemberEvent>();
    var fast = new CopyOnWriteArrayList<MemberEvent>();
    try (var nodes = new GossipNodes()) {
      var a = nodes.start("a", 1, 0);
      a.subscribe(
          event -> {
            slow.add(event);
            release.join();
          });
      a.subscribe(fast::add);
      try {
        await().until(() -> !slow.isEmpty() && !fast.isEmpty());

        nodes.start("b", 1, 0, a.self().gossipAddress());
        nodes.awaitUp("a", "b");
        nodes.kill("b");

        await().atMost(GossipNodes.TIMEOUT).until(() -> fast.getLast() instanceof MemberEvent.Down);
        assertThat(slow).hasSize(1);
      } finally {
        release.complete(null);
      }
      await().untilAsserted(() -> assertThat(slow).isEqualTo(fast));
    }
  }

  @Test
  void a_listener_that_throws_still_gets_later_events() throws Exception {
    var events = new CopyOnWriteArrayList<MemberEvent>();
    try (var nodes = new GossipNodes()) {
      var a = nodes.start("a", 1, 0);
      a.subscribe(
          event -> {
            events.add(event);
            throw new AssertionError("a failing listener");
          });

      a.updateMetadata(metadata -> metadata.withWeight(2));

      await().until(() -> events.size() == 2);
    }
  }

  @Test
  void close_ends_all_threads_even_if_a_listener_and_a_seed_lookup_block() throws Exception {
    var blocked = new CopyOnWriteArrayList<Thread>();
    try (var nodes = new GossipNodes()) {
      SeedDiscovery seeds =
          () -> {
            blockUntilInterrupted(blocked);
            return List.of();
          };
      var a = nodes.start("a", 1, 0, settings -> settings.withSeeds(seeds));
      a.subscribe(_ -> blockUntilInterrupted(blocked));
      await().atMost(GossipNodes.TIMEOUT).until(() -> blocked.size() == 2);
    }

    await().untilAsserted(() -> assertThat(blocked).noneMatch(Thread::isAlive));
  }

  private static void blockUntilInterrupted(List<Thread> blocked) {
    blocked.add(Thread.currentThread());
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
