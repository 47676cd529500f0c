package io.roster.node.names.internal.start;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the registrations that begin while a node's modules start, until the node can decide them.
 * A start without registrations waits for nothing. Thread-safe.
 */
public final class StartGate {

  private static final Logger LOG = Loggers.of(StartGate.class);

  /** For all registrations together. It leaves half of the default time to become ready. */
  public static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(10);

  private final ProcessSystem system;
  private volatile boolean isStarting;
  private volatile boolean hasStarted;
  private volatile long deadlineNanos = System.nanoTime();

  // Guarded by this.
  private Runnable join = () -> {};
  private Supplier<String> obstacle = () -> "";

  /** The last request that is held. Each follows the one before, which keeps their order. */
  private volatile @Nullable CompletableFuture<?> last;

  private StartGate(ProcessSystem system) {
    this.system = system;
  }

  public static StartGate of(ProcessSystem system) {
    return system.extension(StartGate.class, () -> new StartGate(system));
  }

  /**
   * Holds registrations until the result is closed. Those that wait by then keep waiting.
   *
   * @param join runs before the first wait
   * @param obstacle what the node still lacks; empty if nothing
   */
  public synchronized AutoCloseable whileStarting(Runnable join, Supplier<String> obstacle) {
    this.join = join;
    this.obstacle = obstacle;
    isStarting = true;
    return () -> {
      isStarting = false;
      hasStarted = true;
    };
  }

  /** Whether the start of the modules is over. */
  public boolean hasStarted() {
    return hasStarted;
  }

  /** Submits a registration now, or when the wait is over. */
  public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> request) {
    return isStarting ? hold(request) : request.get();
  }

  /** Submits a request that must not overtake a held registration. */
  public <T> CompletableFuture<T> follow(Supplier<CompletableFuture<T>> request) {
    return isHolding() ? hold(request) : request.get();
  }

  /** Adds the rest of the wait, because the name store can stall while further nodes join it. */
  public Duration extend(Duration timeout) {
    return isStarting || isHolding()
        ? timeout.plusNanos(Math.max(0, deadlineNanos - System.nanoTime()))
        : timeout;
  }

  private boolean isHolding() {
    CompletableFuture<?> held = last;
    return held != null && !held.isDone();
  }

  /** Returns false if a registration would still be held after {@code timeout}. */
  public boolean await(Duration timeout) throws InterruptedException {
    if (!isStarting) {
      return true;
    }
    var open = new CountDownLatch(1);
    var _ = tail().whenComplete((_, _) -> open.countDown());
    return open.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  private synchronized <T> CompletableFuture<T> hold(Supplier<CompletableFuture<T>> request) {
    var turn = new CompletableFuture<Boolean>();
    CompletableFuture<T> result = turn.thenCompose(_ -> request.get());
    last = tail().handle((_, _) -> turn.complete(true));
    return result;
  }

  private synchronized CompletableFuture<?> tail() {
    CompletableFuture<?> tail = last;
    if (tail == null) {
      deadlineNanos = System.nanoTime() + WAIT_MAX.toNanos();
      join.run();
      tail = CompletableFuture.runAsync(this::awaitNode, Thread::startVirtualThread);
      last = tail;
    }
    return tail;
  }

  private void awaitNode() {
    Pid parts = Part.supervisor(system);
    for (String why = obstacle.get();
        !why.isEmpty() && system.isAlive(parts);
        why = obstacle.get()) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        LOG.warn("{}: registrations stop waiting for the node to join: {}", system.node(), why);
        return;
      }
      Uninterruptibles.sleepUninterruptibly(POLL);
    }
  }
}
