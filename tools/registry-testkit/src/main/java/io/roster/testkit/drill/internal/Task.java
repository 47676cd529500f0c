package io.roster.testkit.drill.internal;

/** A {@link Runnable} that may wait. */
@FunctionalInterface
public interface Task {
  void run() throws InterruptedException;
}
