package io.roster.junit.registryguide;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Election;
import io.roster.net.client.Lease;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongConsumer;

/** Runs the examples of {@code docs/registry/locks-and-elections.md}. */
@SuppressWarnings("NoSleep") // the leader of the example sleeps until the test interrupts it
class FencingGuideTest {
  private final LinkedBlockingQueue<Long> tokens = new LinkedBlockingQueue<>();

  // @start region=node
  static boolean runUnderLock(RosterNode node, LongConsumer work) {
    LockResult<HeldLock> result = node.locks().lock("invoices", Duration.ofSeconds(30));
    if (!(result instanceof LockResult.Acquired<HeldLock>(HeldLock lock))) {
      return false; // Busy or Unavailable
    }
    try (lock) {
      work.accept(lock.token());
      return true;
    }
  }

  // @end

  // @start region=lease
  static boolean runUnderLease(ClusterRegistry registry, LongConsumer work) {
    try (Lease lease = registry.lease(Duration.ofSeconds(15))) {
      OptionalLong token = lease.lock("invoices", Duration.ofSeconds(30));
      if (token.isEmpty()) {
        return false; // others have held the lock for 30 s
      }
      work.accept(token.getAsLong());
      return true;
    } // Closing the lease releases the lock.
  }

  // @end

  // @start region=elect
  static Election campaign(ClusterRegistry registry, LongConsumer work) {
    return registry.elect(
        "invoices",
        Map.of("host", "10.0.0.7"),
        token -> {
          while (true) {
            work.accept(token);
            Thread.sleep(Duration.ofSeconds(10)); // throws when the term has to end
          }
        });
  }

  // @end

  @ModeTest
  void a_node_a_lease_and_an_election_take_turns_with_growing_tokens(Mode mode) throws Exception {
    try (var cluster = mode.start(1)) {
      assertThat(runUnderLock(cluster.node(), tokens::add)).isTrue();
      assertThat(runUnderLease(cluster.client(), tokens::add)).isTrue();
      try (var _ = campaign(cluster.client(), tokens::add)) {
        assertThat(new Long[] {tokens.take(), tokens.take(), tokens.take()})
            .isSorted()
            .doesNotHaveDuplicates();
      }
    }
  }
}
