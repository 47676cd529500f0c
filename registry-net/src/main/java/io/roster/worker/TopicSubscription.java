package io.roster.worker;

/** A subscription with a callback, from {@link Workers#subscribe}. Thread-safe. */
public interface TopicSubscription extends AutoCloseable {

  /**
   * Ends the subscription and discards its queue. No callback starts after this method has
   * returned. It waits up to a second for a callback that is running on another thread, and does
   * not interrupt it. The callback itself may call it. Idempotent.
   */
  @Override
  void close();
}
