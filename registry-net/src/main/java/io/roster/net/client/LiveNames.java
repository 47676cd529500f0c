package io.roster.net.client;

import static java.util.Objects.requireNonNull;

import io.roster.core.internal.log.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A copy of the global names with a prefix, which answers from local memory. Thread-safe.
 *
 * <p>It is empty until it first reaches a node. Without one, it keeps its entries and is not
 * {@linkplain #isCurrent current}. The next node's names then replace them in one step.
 */
public final class LiveNames implements AutoCloseable {
  private static final Logger LOG = Loggers.of(LiveNames.class);

  private final NameWatch watch;
  private final Consumer<LiveNames> onChange;

  /** Positive while a thread calls {@link #onChange}. */
  private final AtomicLong unreported = new AtomicLong();

  private volatile Map<String, NameEntry> entries = new ConcurrentSkipListMap<>();
  private volatile boolean isSynced;

  LiveNames(RegistryCalls calls, String prefix, Consumer<LiveNames> onChange) {
    this.onChange = requireNonNull(onChange, "onChange");
    watch = new NameWatch(calls, prefix, new Updates());
    watch.startInBackground();
  }

  /** The entry of a whole name, including the prefix. */
  public Optional<NameEntry> get(String name) {
    return Optional.ofNullable(entries.get(name));
  }

  /** All entries, sorted by name. The list does not change. */
  public List<NameEntry> entries() {
    return List.copyOf(entries.values());
  }

  /**
   * Whether the copy has a node's names and receives their changes. A client takes about two
   * seconds to notice a silent node.
   */
  public boolean isCurrent() {
    return isSynced && !watch.isClosed();
  }

  /** Waits until the copy is current. Returns false after the timeout, or if it is closed. */
  public boolean awaitCurrent(Duration timeout) throws InterruptedException {
    return watch.changes.await(this::isCurrent, watch::isClosed, timeout);
  }

  /** Stops following the names. The entries stay readable. */
  @Override
  public void close() {
    watch.close();
  }

  private void changed() {
    if (unreported.getAndIncrement() == 0) {
      Thread.ofVirtual().name("roster-follow").start(this::report);
    }
  }

  private void report() {
    for (long seen = unreported.get();
        seen > 0 && !watch.isClosed();
        seen = unreported.addAndGet(-seen)) {
      try {
        onChange.accept(this);
      } catch (Throwable thrown) {
        LOG.warn("the listener of a copy of names failed", thrown);
      }
      var unused = Thread.interrupted(); // must not reach the next call
    }
  }

  private final class Updates implements NameWatch.Listener {
    @Override
    public void onSnapshot(List<NameEntry> names) {
      var next = new ConcurrentSkipListMap<String, NameEntry>();
      names.forEach(entry -> next.put(entry.name(), entry));
      entries = next;
      isSynced = true;
      watch.changes.signal();
      changed();
    }

    @Override
    public void onRegistered(NameEntry entry) {
      entries.put(entry.name(), entry);
      changed();
    }

    @Override
    public void onUnregistered(String name) {
      entries.remove(name);
      changed();
    }

    @Override
    public void onOutdated() {
      isSynced = false;
      changed();
    }
  }
}
