package io.roster.node.fleet.internal.host.storage;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stops a node whose cluster has not finished converting the workers of release 1. The memory store
 * lacks their states until then, so this node would start them empty. Thread-safe.
 *
 * <p>Nodes of release 7 do that conversion, and keep its progress in a marker in Hazelcast. This
 * class and all that calls it go with the next release, which need not run beside release 7.
 */
public final class ConversionMarker {

  /** The cluster has begun without nodes of release 1. */
  public static final String FRESH = "FRESH";

  private static final String DONE = "DONE";
  private static final Logger LOG = Loggers.of(ConversionMarker.class);

  /** Reads the marker, after setting it to {@link #FRESH} if there is none. */
  public interface Source {
    /** Empty while Hazelcast is not usable. May block or throw. */
    Optional<String> read();
  }

  private final NodeId self;
  private final Optional<Source> source;
  private final Consumer<String> stopNode;
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile @Nullable String marker;

  public ConversionMarker(NodeId self, Optional<Source> source, Consumer<String> stopNode) {
    this.self = self;
    this.source = source;
    this.stopNode = stopNode;
    marker = source.isPresent() ? null : FRESH;
  }

  /** Whether the marker lets this node use the store. */
  boolean isFinished() {
    return FRESH.equals(marker) || DONE.equals(marker);
  }

  /** Reads the marker in the background unless it is known, and then runs {@code onRead}. */
  void poll(Runnable onRead) {
    if (marker == null && isReading.compareAndSet(false, true)) {
      Thread.ofVirtual().name("conversion-marker").start(() -> read(onRead));
    }
  }

  private void read(Runnable onRead) {
    try {
      marker = source.flatMap(Source::read).orElse(marker);
      if (isFinished()) {
        onRead.run();
      } else if (marker != null) {
        refuse("the state " + marker);
      }
    } catch (RuntimeException e) {
      LOG.debug("cannot read the marker of the conversion yet", e);
    } finally {
      isReading.set(false);
    }
  }

  /**
   * A peer says that it converts, or has just started in a cluster that once did. If this node has
   * begun later and without that cluster, it would run the same workers a second time.
   */
  public void onConverting(NodeId peer) {
    if (FRESH.equals(marker) && peer.incarnation() < self.incarnation()) {
      refuse("node " + peer.name() + ", which still converts its workers");
    }
  }

  private void refuse(String got) {
    stopNode.accept(
        ("expected a cluster whose upgrade from release 1 is finished, got: %s. Run release 7 on"
                + " all nodes until 'roster doctor' no longer shows the check 'upgrade'")
            .formatted(got));
  }
}
