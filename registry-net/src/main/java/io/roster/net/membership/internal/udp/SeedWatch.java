package io.roster.net.membership.internal.udp;

import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Scheduler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Looks up seeds periodically. Runs on a scheduler that may block. */
record SeedWatch(
    Scheduler scheduler,
    SeedDiscovery discovery,
    BooleanSupplier alone,
    Consumer<List<InetSocketAddress>> found)
    implements Runnable {
  private static final Logger LOG = Loggers.of(SeedWatch.class);

  /** A node without peers and seeds retries sooner, so that a new cluster forms quickly. */
  static Duration pause(boolean noSeeds, boolean alone) {
    return Duration.ofSeconds(noSeeds && alone ? 1 : 10);
  }

  @Override
  public void run() {
    List<InetSocketAddress> seeds = List.of();
    try {
      seeds = discovery.find();
      found.accept(seeds);
    } catch (RuntimeException e) {
      LOG.warn("seed discovery failed, will retry", e);
    } finally {
      var unused = scheduler.after(pause(seeds.isEmpty(), alone.getAsBoolean()), this);
    }
  }
}
