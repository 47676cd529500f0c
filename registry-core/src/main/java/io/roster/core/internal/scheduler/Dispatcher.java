package io.roster.core.internal.scheduler;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.carrier.CarrierHold;
import io.roster.core.internal.carrier.Carriers;
import io.roster.core.internal.carrier.SeparateThreads;
import io.roster.core.process.RunsOn;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;

/**
 * Assigns threads to processes. Thread-safe.
 *
 * <p>A plain process keeps its thread until it exits, a server until its mailbox is empty. Threads
 * are reused, so thread locals do not belong to a process.
 */
public final class Dispatcher implements AutoCloseable {

  /**
   * Whether Roster's carriers are in use. They schedule fairly and run a woken thread on the
   * waker's core, so spinning would only delay that thread.
   */
  public static final boolean ON_CARRIERS = Carriers.arePresent();

  private final ThreadFactory virtual;
  private final VirtualThreadPool pool;
  private final CallThreads callThreads;
  private final CarrierHold carriers = Carriers.hold();
  private final ExecutorService platform;
  private final ThreadFactory separate;

  public Dispatcher(NodeName node) {
    virtual =
        Carriers.threads().name("process@" + node).inheritInheritableThreadLocals(false).factory();
    pool = new VirtualThreadPool(virtual);
    callThreads = new CallThreads(virtual);
    separate = SeparateThreads.named("job@" + node);
    platform =
        Executors.newCachedThreadPool(
            Thread.ofPlatform()
                .name("server@" + node)
                .daemon(true)
                .inheritInheritableThreadLocals(false)
                .factory());
  }

  public void run(RunsOn runsOn, Schedulable turn) {
    switch (runsOn) {
      case VIRTUAL -> pool.run(turn);
      case PLATFORM -> runOnPlatform(turn);
    }
  }

  /** Like {@link #run}, for a calling thread that is about to wait for the result. */
  public void runForCaller(RunsOn runsOn, Schedulable turn) {
    if (runsOn != RunsOn.VIRTUAL || !callThreads.run(turn)) {
      run(runsOn, turn);
    }
  }

  /** Like {@link #run}, but threads that already wait for a carrier go first. */
  public void runBehindOthers(RunsOn runsOn, Schedulable turn) {
    switch (runsOn) {
      case VIRTUAL -> pool.runBehindOthers(turn);
      case PLATFORM -> runOnPlatform(turn);
    }
  }

  private void runOnPlatform(Schedulable turn) {
    platform.execute(() -> runHere(turn));
  }

  /** Runs a whole process on a new thread that cannot delay those of other processes. */
  public void runApart(Schedulable process) {
    separate.newThread(() -> runHere(process)).start();
  }

  private static void runHere(Schedulable turn) {
    var context = new ThreadContext();
    context.bindWhile(() -> turn.run(context));
  }

  /** Whether a thread can spin without delaying other work. */
  public boolean maySpin() {
    return !ON_CARRIERS && pool.isIdle();
  }

  public void wakeBehindOthers(Thread parked) {
    if (parked.isVirtual() && !ON_CARRIERS) {
      virtual.newThread(() -> LockSupport.unpark(parked)).start();
    } else {
      LockSupport.unpark(parked);
    }
  }

  @Override
  public void close() {
    pool.close();
    callThreads.close();
    platform.shutdown();
    carriers.close();
  }
}
