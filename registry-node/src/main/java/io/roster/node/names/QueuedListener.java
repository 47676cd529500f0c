package io.roster.node.names;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.ListenerQueue;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Passes name events from the names thread to a listener of the application. Thread-safe.
 *
 * <p>While the queue is full, it keeps only the net change of each name. A name that comes and goes
 * leaves nothing, so the limit for names also limits these changes.
 */
final class QueuedListener implements NameEvent.Listener {

  /** Limited, because a listener may be waiting for the closing thread. */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private final ListenerQueue queue;
  private final NameEvent.Listener listener;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile boolean isClosed;

  /** Present from an overflow until the listener's turn. Guarded by this. */
  private @Nullable Map<ProcessName, NameEvent> merged;

  QueuedListener(ListenerQueue queue, NameEvent.Listener listener) {
    this.queue = queue;
    this.listener = listener;
  }

  @Override
  public synchronized void on(NameEvent event) {
    if (merged == null && !queue.isFull()) {
      enqueue(() -> deliver(event));
      return;
    }
    if (merged == null) {
      merged = new LinkedHashMap<>();
      enqueue(() -> takeMerged().forEach(it -> queue.runNow(() -> deliver(it))));
    }
    merged.merge(event.name(), event, QueuedListener::merge);
  }

  private synchronized Collection<NameEvent> takeMerged() {
    Collection<NameEvent> events = requireNonNull(merged).values();
    merged = null;
    return events;
  }

  private static @Nullable NameEvent merge(NameEvent first, NameEvent last) {
    Pid before =
        switch (first) {
          case NameEvent.Registered _ -> null;
          case NameEvent.Moved it -> it.before();
          case NameEvent.Unregistered it -> it.before();
        };
    Pid owner =
        switch (last) {
          case NameEvent.Registered it -> it.owner();
          case NameEvent.Moved it -> it.owner();
          case NameEvent.Unregistered _ -> null;
        };
    if (owner == null) {
      return before == null ? null : new NameEvent.Unregistered(last.name(), before);
    }
    if (before == null) {
      return new NameEvent.Registered(last.name(), owner);
    }
    return before.equals(owner) ? null : new NameEvent.Moved(last.name(), before, owner);
  }

  private void enqueue(Runnable call) {
    waiting.incrementAndGet();
    queue.execute(
        () -> {
          try {
            call.run();
          } finally {
            waiting.decrementAndGet();
          }
        });
  }

  private void deliver(NameEvent event) {
    if (!isClosed) {
      listener.on(event);
    }
  }

  /** A subscription that closes {@code source}, and then this listener. */
  NameEvent.Subscription closing(NameEvent.Subscription source) {
    return () -> {
      source.close();
      close();
    };
  }

  private void close() {
    if (!isClosed && waiting.get() > 0) {
      queue.flush(CLOSE_WAIT);
    }
    isClosed = true;
  }
}
