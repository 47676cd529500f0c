package io.roster.core.internal.carrier;

import java.lang.management.ManagementFactory;
import java.util.concurrent.locks.LockSupport;

/** Observes the thread of a {@link Balancer}. */
record BalancerThread(Thread thread) {

  /** Starts the balancer of {@code carriers}. No other may start at the same time. */
  static BalancerThread start(Carriers carriers) {
    var before = Thread.getAllStackTraces().keySet();
    carriers.startBalancer();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("roster-carriers") && !before.contains(thread))
        .map(BalancerThread::new)
        .findAny()
        .orElseThrow();
  }

  boolean isAsleep() {
    return LockSupport.getBlocker(thread) instanceof Balancer
        && thread.getState() == Thread.State.WAITING;
  }

  /** It waits once before each check, and once when it falls asleep. */
  long waits() {
    return ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId()).getWaitedCount();
  }
}
