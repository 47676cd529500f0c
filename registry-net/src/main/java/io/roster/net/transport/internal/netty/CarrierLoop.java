package io.roster.net.transport.internal.netty;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.Promise;
import io.roster.core.internal.carrier.CarrierIo;
import io.roster.core.internal.carrier.Carriers;
import io.roster.core.internal.log.Loggers;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An event loop without a thread: any idle carrier runs it. There is one per JVM, and it never
 * shuts down. Each of its channels keeps the carriers running.
 */
final class CarrierLoop extends AbstractScheduledEventExecutor implements IoEventLoop, CarrierIo {

  /*
   * Netty requires only that one thread at a time runs a loop and sees the writes of the previous
   * one. `holder` ensures both. A busy carrier with output takes the loop from an idle one
   * (`taker`), because the data is in its CPU cache. It then does the I/O between turns until it
   * is idle. No task is lost: a carrier that waits for I/O is woken, and one that releases the
   * loop returns to it before it sleeps. If it stays busy, the watchdog wakes another carrier.
   *
   * With ordinary event loops, a remote call wakes six threads and takes two to four round trips. A
   * loop for each carrier would be faster on many cores, but a busy handler would block its
   * carrier's connections. Netty's ManualIoEventLoop does not fit, because its thread can be set
   * only once.
   *
   * Only authenticated data lanes use this loop, so names and hand-overs never wait for a carrier.
   * Frame listeners share their thread with processes and must not block.
   */

  private static final Logger LOG = Loggers.of(CarrierLoop.class);

  /** Tasks between two polls of the sockets. A steady sender adds them as fast as they run. */
  private static final int TASKS_MAX = 16;

  /** How long the loop polls before it blocks: about the time needed to wake a core. */
  private static final long SPIN_NANOS = 50_000;

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicReference<@Nullable Thread> holder = new AtomicReference<>();

  /** The busy carrier that does the I/O. Idle carriers do not run the loop meanwhile. */
  private final AtomicReference<@Nullable Thread> taker = new AtomicReference<>();

  private final IoHandler handler;
  private final Context context = new Context();
  private boolean isInitialized;

  /** Whether the last wait was short enough to make polling worthwhile. */
  private boolean wasQuick;

  /** Whether the loop has run since the last {@link #isNeglected}. */
  private volatile boolean hasRun;

  private static final @Nullable CarrierLoop INSTANCE = create();

  private CarrierLoop(IoHandlerFactory factory) {
    handler = factory.newHandler(this);
  }

  private static @Nullable CarrierLoop create() {
    if (!Carriers.arePresent()) {
      return null;
    }
    var made = new CarrierLoop(Connector.ioHandlers());
    Carriers.installIo(made);
    return made;
  }

  /**
   * Moves {@code channel}, whose auto-read must be off, to this loop if Roster's carriers are in
   * use. Then runs {@code then} on the channel's event loop.
   */
  static void adopt(Channel channel, Runnable then) {
    var loop = INSTANCE;
    if (loop == null) {
      then.run();
      return;
    }
    var carriers = Carriers.hold();
    var unused = channel.closeFuture().addListener(closed -> carriers.close());
    var unusedFuture = channel.deregister().addListener(done -> register(channel, loop, then));
  }

  private static void register(Channel channel, CarrierLoop loop, Runnable then) {
    var registered = new DefaultChannelPromise(channel, loop);
    var unused = registered.addListener(done -> then.run());
    channel.unsafe().register(loop, registered);
  }

  @Override
  public boolean poll() {
    boolean ran = run(null);
    if (!ran && !tasks.isEmpty() && Carriers.isHere()) {
      taker.set(Thread.currentThread());
    }
    return ran;
  }

  @Override
  public boolean await(BooleanSupplier mayWait) {
    // Clear it before acquiring the loop: the holder checks it after releasing the loop.
    taker.compareAndSet(Thread.currentThread(), null);
    return taker.get() == null && run(mayWait);
  }

  @Override
  public boolean isDue() {
    return !tasks.isEmpty();
  }

  @Override
  public void wake() {
    handler.wakeup();
  }

  @Override
  public boolean isNeglected() {
    boolean neglected = !hasRun && holder.get() == null;
    hasRun = false;
    if (neglected) {
      taker.set(null);
    }
    return neglected;
  }

  private boolean run(@Nullable BooleanSupplier mayWait) {
    if (!holder.compareAndSet(null, Thread.currentThread())) {
      if (!tasks.isEmpty()) {
        handler.wakeup();
      }
      return false;
    }
    try {
      runHeld(mayWait);
    } finally {
      holder.set(null);
    }
    return true;
  }

  private void runHeld(@Nullable BooleanSupplier mayWait) {
    hasRun = true;
    if (!isInitialized) {
      isInitialized = true;
      handler.initialize();
    }
    try {
      runTasks();
      if (mayWait == null) {
        runIo(null);
      } else {
        awaitIo(mayWait);
      }
      runTasks();
    } catch (RuntimeException e) {
      LOG.error("links: the carriers' event loop failed", e);
    }
  }

  @SuppressWarnings("ThreadPriorityCheck") // the peer may need this core to reply
  private void awaitIo(BooleanSupplier mayWait) {
    long start = System.nanoTime();
    while (wasQuick && System.nanoTime() - start < SPIN_NANOS) {
      if (runIo(null) > 0 || !tasks.isEmpty() || !mayWait.getAsBoolean()) {
        return;
      }
      Thread.yield();
    }
    wasQuick = runIo(mayWait) > 0 && System.nanoTime() - start < 2 * SPIN_NANOS;
  }

  /** Returns the number of events. */
  @CanIgnoreReturnValue
  private int runIo(@Nullable BooleanSupplier mayWait) {
    context.mayWait = mayWait;
    return handler.run(context);
  }

  private void runTasks() {
    fetchFromScheduledTaskQueue(tasks);
    for (int i = 0; i < TASKS_MAX && !tasks.isEmpty(); i++) {
      safeExecute(tasks.remove());
    }
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    // A carrier needs no wake-up: it runs the loop after its current turn.
    if (!inEventLoop() && !Carriers.isHere()) {
      handler.wakeup();
      Carriers.ensureRunning();
    }
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return thread.equals(holder.get());
  }

  @Override
  public Future<IoRegistration> register(IoHandle handle) {
    var promise = this.<IoRegistration>newPromise();
    if (inEventLoop()) {
      register(handle, promise);
    } else {
      execute(() -> register(handle, promise));
    }
    return promise;
  }

  private void register(IoHandle handle, Promise<IoRegistration> promise) {
    try {
      promise.setSuccess(handler.register(handle));
    } catch (Exception e) {
      promise.setFailure(e);
    }
  }

  @Deprecated
  @Override
  public ChannelFuture register(Channel channel) {
    return register(channel, new DefaultChannelPromise(channel, this));
  }

  @Deprecated
  @Override
  public ChannelFuture register(ChannelPromise promise) {
    return register(promise.channel(), promise);
  }

  @Deprecated
  @Override
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    channel.unsafe().register(this, promise);
    return promise;
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return handler.isCompatible(handleType);
  }

  @Override
  public boolean isIoType(Class<? extends IoHandler> handlerType) {
    return handler.getClass().equals(handlerType);
  }

  @Override
  public IoEventLoop next() {
    return this;
  }

  @Override
  public @Nullable IoEventLoopGroup parent() {
    return null;
  }

  @Override
  public boolean isShuttingDown() {
    return false;
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    throw neverEnds();
  }

  @Deprecated
  @Override
  public void shutdown() {
    throw neverEnds();
  }

  private static UnsupportedOperationException neverEnds() {
    return new UnsupportedOperationException("the carriers' event loop ends with the JVM");
  }

  @Override
  public Future<?> terminationFuture() {
    return GlobalEventExecutor.INSTANCE.newPromise();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return false;
  }

  private final class Context implements IoHandlerContext {

    /** Null if the run must not wait. */
    private @Nullable BooleanSupplier mayWait;

    @Override
    public boolean canBlock() {
      return mayWait != null && tasks.isEmpty() && !hasScheduledTasks() && mayWait.getAsBoolean();
    }

    @Override
    public long delayNanos(long currentTimeNanos) {
      return CarrierLoop.this.delayNanos(currentTimeNanos, Long.MAX_VALUE);
    }

    @Override
    public long deadlineNanos() {
      return nextScheduledTaskDeadlineNanos();
    }
  }
}
