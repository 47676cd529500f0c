package io.roster.node.hazelcast.internal.workers;

import com.google.common.util.concurrent.Uninterruptibles;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Ticker;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Shuts a member down, and waits for as long as its partitions keep moving to other members. */
public final class Departure {
  /**
   * Hazelcast rejects a partition that takes longer to arrive, and would do so at every attempt. A
   * partition can take 0.7 % of the heap and two move at once, so two seconds for each GiB need a
   * network of 8 MB/s. It is no longer, because a partition takes no writes while a lost migration
   * is awaited.
   */
  public static final Duration MIGRATION_TIMEOUT =
      Duration.ofSeconds(Math.clamp(Runtime.getRuntime().maxMemory() >> 29, 2, 60));

  /** Covers a migration that times out, Hazelcast's pause after it, and the next attempt. */
  static final Duration STALL_MAX = MIGRATION_TIMEOUT.plusSeconds(8);

  static final Duration TOTAL_MAX = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration STOP_MAX = Duration.ofSeconds(5);

  private Departure() {}

  /** Waits until the member has passed on what it saved in a merge. Returns why it has not. */
  public static Optional<String> awaitMerge(IntSupplier unjoined, Ticker ticker) {
    return await(
            () -> holdsSoon(() -> unjoined.getAsInt() == 0),
            () -> List.of(unjoined.getAsInt()),
            ticker)
        .map(why -> gaveUp(unjoined.getAsInt(), why));
  }

  /**
   * Waits until no node is left that could take this member's copies, and has not joined it.
   * Returns why it has given up.
   */
  public static Optional<String> awaitSuccessor(Supplier<List<NodeName>> unjoined, Ticker ticker) {
    return await(() -> holdsSoon(() -> unjoined.get().isEmpty()), List::of, ticker)
        .map(
            _ ->
                gaveUp(
                    MemoryPartitions.COUNT,
                    "none of the nodes %s has joined it in Hazelcast".formatted(unjoined.get())));
  }

  /** Whether the condition is true now, or after one pause. */
  private static boolean holdsSoon(BooleanSupplier condition) {
    if (!condition.getAsBoolean()) {
      Uninterruptibles.sleepUninterruptibly(POLL);
    }
    return condition.getAsBoolean();
  }

  private static String gaveUp(int partitions, String why) {
    return "gave up handing over this node's copies of %d partitions: %s"
        .formatted(partitions, why);
  }

  /** Blocks, and ignores interrupts. Returns why copies were not handed over, if any were not. */
  public static Optional<String> shutDown(HazelcastInstance member, Ticker ticker) {
    ReplicaTable partitions;
    try {
      partitions = new ReplicaTable(new HazelcastInternals(member).node());
    } catch (HazelcastInstanceNotActiveException e) {
      return Optional.empty();
    }
    var thread =
        Thread.ofPlatform()
            .daemon()
            .name("arbiter-end")
            .start(() -> member.getLifecycleService().shutdown());
    // A member that shuts down gets no migration events, so progress is read from its table.
    var stall = await(() -> hasEnded(thread, POLL), partitions::replicas, ticker);
    if (stall.isEmpty()) {
      return stall;
    }
    int held = partitions.held();
    // Not terminate(), which would wait for the lock that the running shutdown holds.
    partitions.abandonHandOver();
    var _ = hasEnded(thread, STOP_MAX);
    return Optional.of(gaveUp(held, stall.get()));
  }

  /**
   * Waits until {@code isOver}, which may block briefly. Returns why it has stopped waiting before.
   *
   * @param replicas changes with each migration that succeeds
   */
  static Optional<String> await(BooleanSupplier isOver, Supplier<List<?>> replicas, Ticker ticker) {
    long startNanos = ticker.nowNanos();
    long progressNanos = startNanos;
    List<?> before = replicas.get();
    while (!isOver.getAsBoolean()) {
      long now = ticker.nowNanos();
      List<?> current = replicas.get();
      if (!current.equals(before)) {
        before = current;
        progressNanos = now;
      }
      if (now - progressNanos >= STALL_MAX.toNanos()) {
        return Optional.of(
            "no partition has moved for %d s"
                .formatted(Duration.ofNanos(now - progressNanos).toSeconds()));
      }
      if (now - startNanos >= TOTAL_MAX.toNanos()) {
        return Optional.of("not done after %d minutes".formatted(TOTAL_MAX.toMinutes()));
      }
    }
    return Optional.empty();
  }

  private static boolean hasEnded(Thread thread, Duration within) {
    Uninterruptibles.joinUninterruptibly(thread, within);
    return !thread.isAlive();
  }
}
