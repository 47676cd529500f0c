package io.roster.net.client;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.StateChanges;
import io.roster.net.wire.RegistryRequest.AfterSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Follows the global names with a prefix until it or its client is closed. Thread-safe. */
public final class NameWatch implements AutoCloseable {
  private static final Logger LOG = Loggers.of(NameWatch.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * Called one at a time on a virtual thread, and may block. Changes of one name in quick
   * succession may be merged into the last.
   */
  public interface Listener {
    /** All names, sorted. Comes first and after each reconnect, and replaces what came before. */
    void onSnapshot(List<NameEntry> names);

    /** The name is new, or has another owner or other metadata. */
    void onRegistered(NameEntry entry);

    void onUnregistered(String name);

    /**
     * The watch has lost its node or fallen behind, and reports nothing until the next snapshot.
     */
    default void onOutdated() {}
  }

  /** Signalled at the close. A listener may use it for its own state too. */
  final StateChanges changes = new StateChanges();

  private final RegistryCalls calls;
  private final NameReader reader;
  private final Listener listener;
  private volatile boolean isClosed;

  NameWatch(RegistryCalls calls, String prefix, Listener listener) {
    this.calls = calls;
    this.listener = requireNonNull(listener, "listener");
    reader = new NameReader(calls, prefix, AfterSnapshot.FOLLOW);
  }

  /** Waits for the first snapshot, and throws if that fails. */
  void start() {
    var unused = reader.snapshot();
    startWith(() -> deliver(listener::onSnapshot, reader.entries()));
  }

  void startInBackground() {
    startWith(this::restart);
  }

  boolean isClosed() {
    return isClosed;
  }

  private void startWith(Runnable firstSnapshot) {
    calls.track(
        this,
        () -> {
          close();
          return completedFuture(true);
        });
    Thread.ofVirtual().name("roster-watch").start(() -> run(firstSnapshot));
  }

  private void run(Runnable firstSnapshot) {
    try (reader) {
      firstSnapshot.run();
      while (!isClosed) {
        if (!reader.readChanges(
                entry -> deliver(listener::onRegistered, entry),
                name -> deliver(listener::onUnregistered, name))
            && !continueAfterMove()) {
          deliver(Listener::onOutdated, listener);
          restart();
        }
      }
    }
  }

  /**
   * Reports the next node's snapshot as changes, so that the listener does not notice a planned
   * move. Returns false if there was none, or if that node has no snapshot.
   */
  private boolean continueAfterMove() {
    if (!reader.hasMoved()) {
      return false;
    }
    Map<String, NameEntry> before = reader.reported();
    List<NameEntry> now;
    try {
      now = calls.restarts.snapshot(reader, () -> ifOpen(reader::snapshotAtOnce));
    } catch (IllegalStateException | IllegalArgumentException e) {
      return false;
    }
    var changed = new ArrayList<NameEntry>();
    for (NameEntry entry : now) {
      if (!entry.equals(before.remove(entry.name()))) {
        changed.add(entry);
      }
    }
    before.keySet().forEach(name -> deliver(listener::onUnregistered, name));
    changed.forEach(entry -> deliver(listener::onRegistered, entry));
    return true;
  }

  private void restart() {
    for (int failures = 0; !isClosed; failures++) {
      try {
        deliver(
            listener::onSnapshot, calls.restarts.snapshot(reader, () -> ifOpen(reader::snapshot)));
        return;
      } catch (IllegalStateException | IllegalArgumentException e) {
        if (failures == 0 && !isClosed) {
          LOG.warn("a watch is out of date, and keeps trying: {}", e.getMessage());
        }
        Uninterruptibles.sleepUninterruptibly(RETRY);
        var unused = Thread.interrupted();
      }
    }
  }

  private List<NameEntry> ifOpen(Supplier<List<NameEntry>> snapshot) {
    reader.close(); // its former watch on the node must not be shared
    return isClosed ? List.of() : snapshot.get();
  }

  private <T> void deliver(Consumer<T> callback, T value) {
    try {
      if (!isClosed) {
        callback.accept(value);
      }
    } catch (Throwable thrown) {
      LOG.warn("the listener of the prefix \"{}\" failed", reader.prefix, thrown);
    }
    var unused = Thread.interrupted(); // must not reach the next request
  }

  /** Ends the watch. A call of the listener that has begun may still finish. */
  @Override
  public void close() {
    isClosed = true;
    changes.signal();
    calls.forget(this);
    reader.close();
  }
}
