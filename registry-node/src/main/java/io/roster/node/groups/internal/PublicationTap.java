package io.roster.node.groups.internal;

import io.roster.core.process.ProcessSystem;
import io.roster.node.groups.wire.Publication;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Numbers what this node publishes, and passes it to the subscribers that are not processes.
 * Thread-safe.
 */
public final class PublicationTap {

  private volatile Consumer<Publication> listener = _ -> {};

  private final AtomicLong serials = new AtomicLong();

  /** One for each thread that is publishing. */
  private final Set<CompletableFuture<Boolean>> sending = ConcurrentHashMap.newKeySet();

  private PublicationTap() {}

  public static PublicationTap of(ProcessSystem system) {
    return system.extension(PublicationTap.class, PublicationTap::new);
  }

  /** Sets the only listener. It runs on the publisher's thread, and must not block. */
  public void listen(Consumer<Publication> action) {
    listener = action;
  }

  /** Runs {@code send} with the serial of the next publication. */
  @SuppressWarnings("CollectionUndefinedEquality") // it removes the very future that it has added
  public <T> T numbered(LongFunction<T> send) {
    var sent = new CompletableFuture<Boolean>();
    sending.add(sent); // before it has a serial, so that whenSent cannot miss it
    try {
      return send.apply(serials.incrementAndGet());
    } finally {
      sending.remove(sent);
      sent.complete(true);
    }
  }

  /** Completes with the serial of the latest publication, when all up to that have been sent. */
  public CompletableFuture<Long> whenSent() {
    long serial = serials.get();
    return CompletableFuture.allOf(sending.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> serial);
  }

  public void onPublished(Publication publication) {
    listener.accept(publication);
  }
}
