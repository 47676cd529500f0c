package io.roster.core.internal.scheduler;

/** A process as the scheduler sees it: work that may block and never throws. */
@FunctionalInterface
public interface Schedulable {

  void run(ThreadContext context);
}
