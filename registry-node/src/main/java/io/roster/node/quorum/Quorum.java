package io.roster.node.quorum;

import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.ListenerQueue;
import io.roster.node.quorum.internal.Tenure;
import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Whether this node is on the side of the cluster that decides. Thread-safe.
 *
 * <p>A node holds the quorum while a majority of the voters renew its lease. Without it, the node
 * refuses registrations and locks, and their owners exit with {@code QuorumLost}.
 */
public final class Quorum {
  private final ProcessSystem system;
  private final Tenure tenure;

  /** Called on a virtual thread, one change at a time and in order. It may block. */
  @FunctionalInterface
  public interface Listener {
    void onChange(boolean isHeld);
  }

  @FunctionalInterface
  public interface Subscription extends AutoCloseable {
    /** Stops the calls. Earlier changes may still arrive. */
    @Override
    void close();
  }

  private Quorum(ProcessSystem system) {
    this.system = system;
    tenure = Tenure.of(system);
  }

  /** The quorum of the node that runs {@code system}. */
  public static Quorum of(ProcessSystem system) {
    return new Quorum(system);
  }

  /** Whether the node was started with voters. */
  public boolean isEnabled() {
    return tenure.isEnabled();
  }

  /** Whether this node may own names and locks now. Always true if the quorum is not enabled. */
  public boolean isHeld() {
    return tenure.isHeld();
  }

  /** Waits until this node holds the quorum. Returns false on timeout. */
  public boolean await(Duration timeout) throws InterruptedException {
    var held = new CountDownLatch(1);
    Runnable check =
        () -> {
          if (isHeld()) {
            held.countDown();
          }
        };
    try (Subscription _ = tenure.onChange(check)::run) {
      check.run();
      return held.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    }
  }

  /**
   * The configured voters. While they change, the voters' log may still have others. Empty if the
   * quorum is not enabled.
   */
  public SortedSet<NodeName> voters() {
    return tenure.voters();
  }

  /** The voters that have recently renewed this node's lease. May include this node. */
  public SortedSet<NodeName> reachableVoters() {
    return tenure.status().reachableVoters();
  }

  /** Subscribes to future changes of {@link #isHeld}. */
  public Subscription watch(Listener listener) {
    // A listener that blocks must delay neither the renewal of the lease nor the end of the owners.
    var calls = ListenerQueue.of(system, "quorum listener");
    var wasHeld = new AtomicBoolean(tenure.status().isHeld());
    Runnable onChange =
        () -> {
          boolean isHeld = tenure.status().isHeld();
          if (wasHeld.getAndSet(isHeld) != isHeld) {
            calls.executeOrMerge(
                isHeld, () -> system.guarded("quorum listener", () -> listener.onChange(isHeld)));
          }
        };
    return tenure.onChange(onChange)::run;
  }
}
