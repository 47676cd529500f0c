package io.roster.core.internal.carrier;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Threads that may compute or block in native code without delaying other processes.
 *
 * <p>They are virtual threads with carriers of their own, because an interrupt then also ends a
 * read from a socket. Without access to the JDK's scheduler hooks, they are platform threads.
 */
public final class SeparateThreads {

  /** Further threads wait until one of these parks or ends. */
  private static final int CARRIERS_MAX = 256;

  private static final int IDLE_SECONDS = 2;

  private SeparateThreads() {}

  /** The carriers start on demand and end when they are idle, so there is nothing to close. */
  public static ThreadFactory named(String name) {
    return builder(name).name(name).inheritInheritableThreadLocals(false).factory();
  }

  private static Thread.Builder builder(String name) {
    if (!VirtualThreads.canBeScheduled()) {
      return Thread.ofPlatform().daemon();
    }
    ForkJoinPool.ForkJoinWorkerThreadFactory carriers =
        pool -> {
          ForkJoinWorkerThread carrier =
              ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
          carrier.setName("carrier-" + name);
          return carrier;
        };
    return VirtualThreads.builder(
        new ForkJoinPool(
            CARRIERS_MAX,
            carriers,
            null,
            true,
            0,
            CARRIERS_MAX,
            1,
            pool -> true,
            IDLE_SECONDS,
            TimeUnit.SECONDS));
  }
}
