package io.roster.core.internal.carrier;

import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;

/** The JDK's virtual-thread scheduler. Tests replace it. */
interface JdkCarriers {

  int number();

  void setNumber(int number);

  /**
   * Whether a carrier is free and no thread is queued. An estimate, but never misses a queued
   * thread.
   */
  boolean hasFreeCarrier();

  /** Starts a virtual thread. */
  void start(Runnable code);

  static JdkCarriers ofJvm() {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    var threads =
        Thread.ofVirtual().name("carriers@jvm").inheritInheritableThreadLocals(false).factory();
    return new JdkCarriers() {
      @Override
      public int number() {
        return scheduler.getParallelism();
      }

      @Override
      public void setNumber(int number) {
        scheduler.setParallelism(number);
      }

      @Override
      public boolean hasFreeCarrier() {
        int mounted = scheduler.getMountedVirtualThreadCount();
        return mounted >= 0
            && mounted < scheduler.getParallelism()
            && scheduler.getQueuedVirtualThreadCount() == 0;
      }

      @Override
      public void start(Runnable code) {
        threads.newThread(code).start();
      }
    };
  }
}
