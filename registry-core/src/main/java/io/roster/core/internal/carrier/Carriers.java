package io.roster.core.internal.carrier;

import io.roster.core.internal.jdk.Jdk;
import io.roster.core.internal.log.Loggers;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler for virtual threads that runs a woken thread on the waker's core. Thread-safe.
 *
 * @see <a href="https://www.erlang.org/doc/apps/erts/erl_cmd.html#+S">The BEAM's schedulers</a>
 */
public final class Carriers implements Executor {

  /*
   * Waking another core costs more than most messages, so there is no work stealing.
   * Tasks from other threads, and tasks that overflow a carrier's queue, go to a shared queue. The
   * Balancer moves tasks that wait too long. A producer adds to the shared queue and then checks
   * for idle carriers; a carrier becomes idle and then checks the queue. So no wake-up is lost.
   *
   * Waking a carrier whenever several threads wait would cut the speed of a server with 100 callers
   * to a third. Lowering the JDK's parallelism instead would affect all virtual threads of the JVM.
   * Virtual threads that a process creates use these carriers too.
   *
   * Without a hold, all threads end as soon as they are idle, so that a closed application's class
   * loader can be collected. A virtual thread may outlive its process system, so any task starts
   * them again. A producer adds its task and then reads `stopped`; the balancer does the reverse.
   */

  private static final int NEGLECTED_CHECKS_MAX = 50;

  /** Null if the JDK schedules processes. */
  private static final @Nullable Carriers INSTANCE = create();

  private final Queue<Runnable> shared = new ConcurrentLinkedQueue<>();
  private final List<Carrier> carriers = new CopyOnWriteArrayList<>();
  private final ConcurrentLinkedDeque<Carrier> idle = new ConcurrentLinkedDeque<>();

  /** The number of carriers that are running or being woken. */
  private final AtomicInteger active = new AtomicInteger();

  private final int min;
  private final AtomicInteger holds = new AtomicInteger(1);
  private final AtomicBoolean stopped = new AtomicBoolean();

  private volatile Balancer balancer;

  /** Whether tasks skip the waker's carrier, because it is likely to block or to stop. */
  private volatile boolean spreads;

  private volatile @Nullable CarrierIo io;

  /** Guarded by this object's lock, as are changes to {@link #carriers}. */
  private int targetCount;

  private int created;

  /** Consecutive checks in which no thread performed I/O. Confined to the balancer. */
  private int neglectedChecks;

  /** The first shared task at the last check. Confined to the balancer. */
  private @Nullable Runnable lastShared;

  /** The caller has the first hold. */
  Carriers(int min) {
    this.min = min;
    balancer = new Balancer(this, min);
    resize(min);
  }

  private static @Nullable Carriers create() {
    if (!areWanted() || !VirtualThreads.canBeScheduled()) {
      return null;
    }
    var created = new Carriers(Runtime.getRuntime().availableProcessors());
    created.startBalancer();
    created.release();
    return created;
  }

  private static boolean areWanted() {
    return Jdk.IS_25_OR_NEWER && !"jdk".equals(System.getProperty("roster.carriers"));
  }

  /** Logs the JVM option that the carriers need, if this JVM lacks it. */
  public static void adviseOption() {
    if (INSTANCE == null && areWanted()) {
      Module module = Carriers.class.getModule();
      Loggers.of(Carriers.class)
          .info(
              "using the JDK's scheduler for processes; for faster messaging, start the JVM with"
                  + " --add-opens java.base/java.lang={}",
              module.isNamed() ? module.getName() : "ALL-UNNAMED");
    }
  }

  void startBalancer() {
    balancer.start();
  }

  /** Whether Roster's carriers run the processes of this JVM. */
  public static boolean arePresent() {
    return INSTANCE != null;
  }

  /** Keeps the threads of Roster's carriers, or the monitor of the JDK's, until it is closed. */
  public static CarrierHold hold() {
    if (INSTANCE == null) {
      return JdkCarrierMonitor.acquireForJvm();
    }
    INSTANCE.holds.incrementAndGet();
    INSTANCE.restartIfStopped();
    return new CarrierHold(INSTANCE::release);
  }

  void release() {
    holds.decrementAndGet();
    balancer.wake();
  }

  boolean isHeld() {
    return holds.get() > 0;
  }

  /** Makes sure that a carrier will see the I/O that the caller has queued. */
  public static void ensureRunning() {
    if (INSTANCE != null) {
      INSTANCE.restartIfStopped();
    }
  }

  /** Takes no lock, because the JDK calls {@link #execute} where it must not block. */
  private void restartIfStopped() {
    if (stopped.get() && stopped.compareAndSet(true, false)) {
      balancer = new Balancer(this, min);
      startBalancer();
    }
  }

  /** Ends the carriers unless they are needed. Returns whether the calling balancer must end. */
  synchronized boolean tryStop() {
    stopped.set(true);
    var installed = io;
    if (isHeld()
        || !shared.isEmpty()
        || !areAllIdle()
        || (installed != null && installed.isDue())) {
      return !stopped.compareAndSet(true, false);
    }
    spreads = true;
    resize(0);
    return true;
  }

  void setSpreads(boolean spreads) {
    this.spreads = spreads;
  }

  /** Installs {@code io} permanently. Call it once, and only if {@link #arePresent}. */
  public static void installIo(CarrierIo io) {
    if (INSTANCE == null || INSTANCE.io != null) {
      throw new IllegalStateException("expected carriers without I/O");
    }
    INSTANCE.begin(io);
  }

  void begin(CarrierIo io) {
    this.io = io;
    wakeOne();
  }

  /** Whether the current thread is one of Roster's carriers or runs on one. */
  public static boolean isHere() {
    return INSTANCE != null
        && VirtualThreads.currentCarrier() instanceof Carrier here
        && here.belongsTo(INSTANCE);
  }

  /** Builds virtual threads that run on Roster's carriers if those are available. */
  public static Thread.Builder.OfVirtual threads() {
    return INSTANCE == null ? Thread.ofVirtual() : VirtualThreads.builder(INSTANCE);
  }

  /**
   * Counts a non-blocking operation, like a BEAM reduction, and yields regularly if others wait.
   */
  @SuppressWarnings("ThreadPriorityCheck") // only fairness depends on it
  public static void step() {
    if (VirtualThreads.canBeScheduled()
        && VirtualThreads.currentCarrier() instanceof Carrier here
        && here.shouldYield()
        && Thread.currentThread().isVirtual()) {
      Thread.yield();
    }
  }

  /** Counts an operation that is as slow as many steps. It never yields; the next step may. */
  public static void countLongStep() {
    if (VirtualThreads.canBeScheduled()
        && VirtualThreads.currentCarrier() instanceof Carrier here) {
      here.spendSteps();
    }
  }

  @Override
  public void execute(Runnable task) {
    if (!spreads
        && VirtualThreads.currentCarrier() instanceof Carrier here
        && here.belongsTo(this)
        && here.offer(task)) {
      return;
    }
    executeAnywhere(task);
  }

  void executeAnywhere(Runnable task) {
    shared.add(task);
    wakeOne();
    restartIfStopped();
  }

  @Nullable Runnable pollShared() {
    return shared.poll();
  }

  List<Carrier> carriers() {
    return carriers;
  }

  int idle() {
    return idle.size();
  }

  /** A carrier that performs I/O counts as idle, but that may have given it tasks. */
  boolean areAllIdle() {
    return active.get() == 0 && carriers.stream().allMatch(carrier -> carrier.waiting() == 0);
  }

  /** Wakes another carrier if the one that was woken for a shared task is held up in I/O. */
  void ensureShared() {
    Runnable first = shared.peek();
    if (first != null && first.equals(lastShared)) {
      wakeOne();
    }
    lastShared = first;
  }

  @Nullable CarrierIo io() {
    return io;
  }

  /**
   * Wakes an idle carrier if I/O is neglected. If all stay busy, the balancer performs the I/O
   * itself, because peers expect heartbeats.
   */
  void ensureIo() {
    var installed = io;
    if (installed == null || !installed.isNeglected()) {
      neglectedChecks = 0;
    } else if (++neglectedChecks < NEGLECTED_CHECKS_MAX) {
      wakeOne();
    } else {
      var unused = installed.poll();
      wakeOne();
    }
  }

  /** Hands over the I/O of a carrier that is stopping. */
  void handOverIo(Carrier carrier) {
    var installed = io;
    if (installed != null) {
      var unused = installed.await(() -> false);
      // The I/O may have queued tasks on the stopping carrier.
      for (Runnable task = carrier.poll(); task != null; task = carrier.poll()) {
        executeAnywhere(task);
      }
      if (installed.isDue()) {
        restartIfStopped();
      }
      wakeOne();
    }
  }

  private void wakeOne() {
    Carrier carrier = idle.poll();
    if (carrier != null) {
      activate(carrier);
    }
  }

  private void activate(Carrier carrier) {
    active.incrementAndGet();
    carrier.wake();
  }

  void becomeIdle(Carrier carrier) {
    active.decrementAndGet();
    idle.push(carrier);
    if ((!shared.isEmpty() || stopped.get()) && idle.remove(carrier)) {
      activate(carrier);
    }
  }

  /** Reactivates an idle carrier. Returns false if another thread is already waking it. */
  boolean tryResume(Carrier carrier) {
    if (!idle.remove(carrier)) {
      return false;
    }
    active.incrementAndGet();
    return true;
  }

  void wakeBalancer() {
    balancer.wake();
  }

  /** Sets the number of carriers. Surplus carriers stop when they become idle. */
  void resize(int count) {
    synchronized (this) {
      targetCount = count;
      while (carriers.size() < targetCount) {
        addCarrier();
      }
    }
    while (hasSurplus() && !idle.isEmpty()) {
      wakeOne();
    }
  }

  private void addCarrier() {
    var carrier = new Carrier(this, ++created);
    carriers.add(carrier);
    active.incrementAndGet();
    try {
      carrier.start();
    } catch (OutOfMemoryError e) {
      // The operating system allows no more threads. The next check tries again.
      carriers.remove(carrier);
      active.decrementAndGet();
      targetCount = carriers.size();
    }
  }

  private synchronized boolean hasSurplus() {
    return carriers.size() > targetCount;
  }

  synchronized boolean retireIfSurplus(Carrier carrier) {
    if (!hasSurplus()) {
      return false;
    }
    carriers.remove(carrier);
    active.decrementAndGet();
    return true;
  }
}
