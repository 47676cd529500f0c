package io.roster.bench.discovery;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One connection to a registry. It moves to another server if its own fails. */
interface ServiceClient {
  Duration TIME_TO_LIVE = Duration.ofMinutes(1);

  /** The value of every name. */
  String ADDRESS = "192.0.2.17:8080";

  /** A lease that is renewed until it ends. */
  interface Owner {
    /** The result is false if the name is taken. */
    CompletableFuture<Boolean> register(String name);

    void unregister(String name);

    /** Waits for a lock, and returns the action that releases it. */
    Runnable lock(String name);

    void end();
  }

  Owner lease(Duration timeToLive);

  default Owner lease() {
    return lease(TIME_TO_LIVE);
  }

  /** Drops the history of a registry that keeps one, which would slow later rounds. */
  default void compact() {}

  /** Reads the names with their values from the server's own memory, and counts them. */
  int list(String prefix);

  /**
   * Reads the names and follows their changes. The result completes when the watch is established,
   * with the action that ends it. {@code onName} may get a name again after a reconnect.
   */
  CompletableFuture<Runnable> watch(String prefix, Consumer<String> onName);
}
