package io.roster.node.fleet.internal.query;

import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.host.storage.MemoryHost;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Reads the store on the caller's thread, or throws {@link IllegalStateException}. Thread-safe. */
public final class StoreReader {

  private final NodeName self;
  private final StoreHost source;
  private final OutageWatch watch;

  /** Readers leave the other connections to the workers. */
  private final Semaphore readers = new Semaphore(1, true);

  public StoreReader(NodeName self, StoreHost source, OutageWatch watch) {
    this.self = self;
    this.source = source;
    this.watch = watch;
  }

  boolean isUp() {
    return source.isUp();
  }

  /**
   * Before a node has joined the memory store, "not found" would be a guess.
   *
   * @param none the result of an empty store
   */
  <T> T find(StoreClient.Query<T> query, T none) {
    if (source.isDormant()) {
      return none;
    }
    return read(store -> Optional.of(query.on(store)), Optional.<T>empty())
        .orElseThrow(() -> new IllegalStateException("node " + self + " has not joined the store"));
  }

  /** A list would silently lack the ids whose states are lost. */
  void requireAllIds() {
    // The status is cheap, but may be from before the loss was accepted.
    if (source instanceof MemoryHost memory
        && memory.status().filter(it -> it.isUsed() && it.lostPercent() > 0).isPresent()
        && read(_ -> source.lacksStates(), false)) {
      throw new IllegalStateException(
          "cannot list ids, because states are missing from the memory store: "
              + MemoryStatus.REMEDY);
    }
  }

  /** Like {@link #read}, but a node that is joining returns {@code unknown}. */
  <T> T readIfJoined(StoreClient.Query<T> query, T unknown) {
    return source.isJoining() ? unknown : read(query, unknown);
  }

  /** Runs an operator's change under the rules of a read. Returns whether it has had an effect. */
  boolean change(StoreClient.Query<Boolean> change) {
    return read(change, false);
  }

  /**
   * An interrupt would close the connection, so it is put aside.
   *
   * @param unknown see {@link StoreHost#read}
   */
  <T> T read(StoreClient.Query<T> query, T unknown) {
    if (source.isJoining()) {
      throw new IllegalStateException("cannot read the store yet: " + StoreHost.JOINING);
    }
    boolean wasInterrupted = Thread.interrupted();
    readers.acquireUninterruptibly();
    try {
      Optional<String> outage = watch.certainReason();
      if (outage.isPresent()) {
        throw new IllegalStateException(outage.get());
      }
      return source.read(query, unknown);
    } catch (StoreException e) {
      throw new IllegalStateException("cannot read the store: " + e.getMessage(), e);
    } finally {
      readers.release();
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
