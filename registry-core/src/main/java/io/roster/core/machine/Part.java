package io.roster.core.machine;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.supervisor.RestartLimit;
import io.roster.core.supervisor.Supervisor;
import io.roster.core.supervisor.SupervisorRef;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A part of a node, such as names or workers: a supervised process whose tasks run on a dedicated
 * platform thread, so that busy user code cannot delay them. Thread-safe.
 *
 * <p>Tasks run only while the process is alive. A task that throws crashes the process. The part
 * keeps its state and queued tasks across the restart, and a kill never interrupts a task.
 */
public final class Part implements Scheduler, AutoCloseable {
  /** Generous, because the node stops when it is exceeded. */
  private static final RestartLimit RESTARTS = RestartLimit.of(100, Duration.ofSeconds(5));

  private final ProcessSystem system;
  private final ScheduledThreadPoolExecutor thread;
  private final BlockingQueue<Pid> starts = new LinkedBlockingQueue<>();
  private volatile Runnable recovery = () -> {};
  private volatile boolean isStarted;

  /**
   * The process that tasks run for; null from a crash until the restart. Confined to the thread.
   */
  private @Nullable Pid process;

  private record Root(SupervisorRef supervisor, Pid pid) {
    static Root of(ProcessSystem system) {
      return system.extension(
          Root.class,
          () -> {
            var supervisor =
                system.start(
                    Supervisor.oneForOne().withLimit(RESTARTS), StartOptions.named("roster"));
            return new Root(supervisor, supervisor.pid().orElseThrow());
          });
    }
  }

  private Part(ProcessSystem system, String name) {
    this.system = system;
    var threads = Thread.ofPlatform().daemon().name(name + "@" + system.node().name()).factory();
    thread = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    thread.setRemoveOnCancelPolicy(true);
  }

  /** Starts a part under the node's supervisor, with the local name {@code roster.<name>}. */
  public static Part start(ProcessSystem system, String name) {
    var part = new Part(system, name);
    var root = Root.of(system);
    var _ =
        root.supervisor()
            .startChild(name, () -> part.new NodePart(), child -> child.named("roster." + name));
    part.process = part.starts.remove();
    system.whenExited(root.pid(), _ -> part.close());
    return part;
  }

  /** The supervisor of all parts of a node. When it exits, every part is closed. */
  public static Pid supervisor(ProcessSystem system) {
    return Root.of(system).pid();
  }

  /**
   * Sets the task that runs first after each restart, to repair what a crash may have left undone.
   */
  public void onRestart(Runnable recovery) {
    this.recovery = recovery;
  }

  /** The number of waiting tasks and timers. */
  public int queued() {
    return thread.getQueue().size();
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(() -> run(task));
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    var timer = thread.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public long nowNanos() {
    return system.ticker().nowNanos();
  }

  private void run(Runnable task) {
    try {
      while (process == null || !system.isAlive(process)) {
        process = starts.take();
        runFor(process, recovery);
      }
      if (!thread.isShutdown()) {
        runFor(process, task);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void runFor(Pid pid, Runnable task) {
    try {
      task.run();
    } catch (Throwable thrown) { // an Error too: the executor would swallow it
      process = null;
      if (!thread.isShutdown()) {
        system.inform(pid, new ExecutionException(thrown));
      }
    }
  }

  /** Drops all waiting tasks and stops the thread. The process exits with its supervisor. */
  @Override
  public void close() {
    thread.shutdownNow();
  }

  private final class NodePart implements GenServer<Part, ExecutionException> {

    @Override
    public Init<Part> init(ProcessContext self) {
      starts.add(self.pid());
      if (isStarted) {
        execute(() -> {}); // runs the recovery even if the part is idle
      }
      isStarted = true;
      return Init.ok(Part.this);
    }

    @Override
    public Next<Part> handle(ExecutionException failure, Part part) throws ExecutionException {
      throw failure;
    }
  }
}
