package io.roster.node.groups.internal;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.node.groups.wire.Publication;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Passes what this node publishes to the subscribers that are not processes, and tells whether a
 * process subscribes. Thread-safe.
 */
public final class PublicationTap {

  private volatile Consumer<Publication> listener = _ -> {};
  private volatile Predicate<Pid> subscribers = _ -> false;

  private PublicationTap() {}

  public static PublicationTap of(ProcessSystem system) {
    return system.extension(PublicationTap.class, PublicationTap::new);
  }

  /** Sets the only listener. It runs on the publisher's thread, and must not block. */
  public void listen(Consumer<Publication> action) {
    listener = action;
  }

  public void setSubscribers(Predicate<Pid> hasTopics) {
    subscribers = hasTopics;
  }

  public boolean isSubscriber(Pid process) {
    return subscribers.test(process);
  }

  public void onPublished(Publication publication) {
    listener.accept(publication);
  }
}
