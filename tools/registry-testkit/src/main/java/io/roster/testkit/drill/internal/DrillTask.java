package io.roster.testkit.drill.internal;

/** A {@link Runnable} that may wait. */
@FunctionalInterface
public interface DrillTask {
  void run() throws InterruptedException;
}
