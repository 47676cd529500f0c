package io.roster.net.transport.netty;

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
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop without a thread: whichever carrier has nothing else to do runs it. There is one
 * for the JVM, and it never ends.
 */
final class CarrierLoop extends AbstractScheduledEventExecutor implements IoEventLoop, CarrierIo {

  /*
   * Netty asks only that one thread at a time runs a loop and that each sees what the last one did. `holder` ensures
   * both, so the loop can change its thread between any two runs.
   *
   * A carrier that is busy and has something to send takes the loop over from an idle one (`taker`): what it sends is in
   * the caches of its core. It does the I/O between its turns until it is idle itself.
   *
   * No task is lost: a carrier that waits for I/O is woken, and one that lets go of the loop returns to it before it
   * sleeps. If it computes instead, the watch has another one take over.
   */

  private static final Logger LOG = LoggerFactory.getLogger(CarrierLoop.class);

  /** Tasks between two looks at the sockets: a steady sender adds them as fast as they run. */
  private static final int TASKS_MAX = 16;

  /** How long the loop polls before it sleeps: about what it costs to wake a core. */
  private static final long SPIN_NANOS = 50_000;

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicReference<@Nullable Thread> holder = new AtomicReference<>();

  /** Who does the I/O though it does not wait for it; others leave the loop alone. */
  private final AtomicReference<@Nullable Thread> taker = new AtomicReference<>();

  private final IoHandler handler;
  private final Context context = new Context();
  private boolean isInitialized;

  /** Whether the last wait was so short that polling is likely to save the next. */
  private boolean wasQuick;

  /** Whether anybody has run the loop since {@link #isNeglected} was last asked. */
  private volatile boolean hasRun;

  private static final @Nullable CarrierLoop PRESENT = create();

  private CarrierLoop(IoHandlerFactory factory) {
    handler = factory.newHandler(this);
  }

  private static @Nullable CarrierLoop create() {
    if (!Carriers.arePresent()) {
      return null;
    }
    var made = new CarrierLoop(EventLoops.handlers());
    Carriers.take(made);
    return made;
  }

  /**
   * Has the carriers read and write {@code channel} from now on, where they are Roster's.
   *
   * @param channel one that reads nothing at present
   * @param then runs on the channel's thread
   */
  static void take(Channel channel, Runnable then) {
    var loop = PRESENT;
    if (loop == null) {
      then.run();
      return;
    }
    var _ = channel.deregister().addListener(_ -> register(channel, loop, then));
  }

  private static void register(Channel channel, CarrierLoop loop, Runnable then) {
    var registered = new DefaultChannelPromise(channel, loop);
    var _ = registered.addListener(_ -> then.run());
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
    // Cleared before the loop is asked for: who holds it looks here after it has let go.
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

  @SuppressWarnings("ThreadPriorityCheck") // the peer may need this core to answer
  private void awaitIo(BooleanSupplier mayWait) {
    long begun = System.nanoTime();
    while (wasQuick && System.nanoTime() - begun < SPIN_NANOS) {
      if (runIo(null) > 0 || !tasks.isEmpty() || !mayWait.getAsBoolean()) {
        return;
      }
      Thread.yield();
    }
    wasQuick = runIo(mayWait) > 0 && System.nanoTime() - begun < 2 * SPIN_NANOS;
  }

  /** Returns how many events there were. */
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
    // What runs on a carrier need not wake any: the carrier comes here after the present turn.
    if (!inEventLoop() && !Carriers.isHere()) {
      handler.wakeup();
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

  /** What the handler asks about one run. */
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
