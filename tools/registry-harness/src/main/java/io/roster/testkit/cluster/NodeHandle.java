package io.roster.testkit.cluster;

import java.time.Duration;

/** A started node, in a child JVM or a container. Thread-safe. */
public interface NodeHandle {
  String name();

  boolean isAlive();

  /**
   * Waits until the node is ready, and returns the message that said so.
   *
   * @throws IllegalStateException with the end of the log, if the node exits or the wait times out
   */
  String awaitReady(Duration within) throws InterruptedException;

  /** Writes a line to the node's standard input. Does nothing if the node has exited. */
  void writeLine(String line);

  String logTail();

  /** Throws {@link IllegalStateException}, with the end of the log, if the node has exited. */
  default void requireAlive() {
    if (!isAlive()) {
      throw new IllegalStateException("node %s: has exited%n%s".formatted(name(), logTail()));
    }
  }
}
