package io.roster.node.names;

import io.roster.net.internal.ListenerQueue;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes name events from the names thread to a listener of the application. Thread-safe. */
final class QueuedListener implements NameEvent.Listener {

  /** Limited, because a listener may be waiting for the closing thread. */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private final ListenerQueue queue;
  private final NameEvent.Listener listener;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile boolean isClosed;

  QueuedListener(ListenerQueue queue, NameEvent.Listener listener) {
    this.queue = queue;
    this.listener = listener;
  }

  @Override
  public void on(NameEvent event) {
    waiting.incrementAndGet();
    queue.execute(
        () -> {
          try {
            if (!isClosed) {
              listener.on(event);
            }
          } finally {
            waiting.decrementAndGet();
          }
        });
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
