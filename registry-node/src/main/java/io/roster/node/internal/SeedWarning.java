package io.roster.node.internal;

import io.roster.core.time.Timers;
import io.roster.net.membership.internal.crypto.StreamClient;
import io.roster.node.config.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Warns once if a new node stays alone, and a seed is open but no gossip port. A closed seed is
 * normal for the first node of a cluster, so it is only checked again.
 */
record SeedWarning(
    Timers timers,
    Supplier<List<InetSocketAddress>> seeds,
    BooleanSupplier isAlone,
    Consumer<String> warn) {

  private static final int SEEDS_MAX = 8;
  private static final Duration GREETING_TIMEOUT = Duration.ofMillis(1_500);

  void start() {
    checkAfter(Duration.ofSeconds(1));
  }

  private void checkAfter(Duration delay) {
    var _ =
        timers.after(
            delay,
            () -> {
              if (isAlone.getAsBoolean()) {
                List<InetSocketAddress> found = seeds.get();
                Thread.startVirtualThread(() -> check(found));
              }
            });
  }

  /** Blocks. */
  void check(List<InetSocketAddress> found) {
    var wrong =
        found.stream()
            .limit(SEEDS_MAX)
            .filter(it -> StreamClient.isOtherPort(it, GREETING_TIMEOUT))
            .findFirst();
    if (isAlone.getAsBoolean()) {
      wrong.ifPresentOrElse(
          seed ->
              warn.accept(
                  "this node is alone: the seed "
                      + HostPort.of(seed)
                      + " is open, but does not reply to gossip."
                      + " It is probably a link port or an admin port. A seed needs the gossip port, by"
                      + " default 100 below the link port"),
          () -> checkAfter(Duration.ofSeconds(10)));
    }
  }
}
