package io.roster.core.internal.carrier;

import java.util.Arrays;
import java.util.List;

/** The threads of the JDK's virtual-thread scheduler. Tests replace it. */
interface JdkCarriers {

  /** The carriers that exist now. */
  List<Thread> threads();

  /** Starts a virtual thread. */
  void start(Runnable code);

  /** Makes the scheduler use a raised number. It adds a carrier only when a task is submitted. */
  void grow();

  static JdkCarriers ofJvm() {
    var threads =
        Thread.ofVirtual().name("carriers@jvm").inheritInheritableThreadLocals(false).factory();
    return new JdkCarriers() {
      @Override
      public List<Thread> threads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
          root = root.getParent();
        }
        var all = new Thread[2 * root.activeCount()];
        return Arrays.stream(all, 0, root.enumerate(all))
            .filter(it -> it.getClass().getName().equals("jdk.internal.misc.CarrierThread"))
            .toList();
      }

      @Override
      public void start(Runnable code) {
        threads.newThread(code).start();
      }

      /* Only a task in an empty queue has that effect, and each thread picks its own queue. */
      @Override
      public void grow() {
        Thread.ofPlatform()
            .daemon()
            .name("roster-carriers-grow")
            .inheritInheritableThreadLocals(false)
            .start(() -> start(() -> {}));
      }
    };
  }
}
