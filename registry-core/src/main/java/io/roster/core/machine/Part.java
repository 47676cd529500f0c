package io.roster.core.machine;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.RestartLimit;
import io.roster.core.supervisor.Supervisor;
import io.roster.core.supervisor.SupervisorRef;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A part of a node, such as names or workers: a supervised process whose tasks run on a dedicated
 * platform thread, so that busy user code cannot delay them. Thread-safe.
 *
 * <p>Tasks run only while the process is alive. A task that throws crashes the process. The part
 * keeps its state and queued tasks across the restart, and a kill never interrupts a task.
 *
 * <p>An empty state after a restart, as in OTP, would be wrong, because the node's names and
 * workers outlive the part. Only the rest of the failed task is lost, so corrupt state needs a
 * restart of the node.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Part implements Scheduler, AutoCloseable {
  /** Generous, because the node stops when it is exceeded. */
  private static final RestartLimit RESTARTS = RestartLimit.of(100, Duration.ofSeconds(5));

  private final ProcessSystem system;
  private final String name;
  private final Scheduler own;
  private final Scheduler scheduler;
  private final BlockingQueue<Pid> restarts = new LinkedBlockingQueue<>();
  private volatile Runnable recovery = () -> {};
  private volatile boolean isStarted;
  private volatile boolean isClosed;

  /** The process that tasks run for; null from a crash until the restart. */
  private volatile @Nullable Pid process;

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

  /**
   * Gives each part of a node its thread and its clock. By default each has its own thread. To
   * choose others, install them as a {@link ProcessSystem#extension} before the first part starts.
   */
  @FunctionalInterface
  public interface Schedulers {
    Scheduler forPart(String name);
  }

  private Part(ProcessSystem system, String name, @Nullable Part neighbour) {
    this.system = system;
    this.name = "roster." + name;
    Schedulers ownThreads = part -> new PartThread(part + "@" + system.node().name());
    own = system.extension(Schedulers.class, () -> ownThreads).forPart(name);
    scheduler =
        neighbour != null && own instanceof PartThread ? new SharedThread(neighbour.own, own) : own;
  }

  /** Starts a part under the node's supervisor, with the local name {@code roster.<name>}. */
  public static Part start(ProcessSystem system, String name) {
    return start(system, name, null);
  }

  private static Part start(ProcessSystem system, String name, @Nullable Part neighbour) {
    var part = new Part(system, name, neighbour);
    var root = Root.of(system);
    var unused =
        root.supervisor()
            .startChild(name, () -> part.new NodePart(), child -> child.named(part.name));

    system.whenExited(root.pid(), reason -> part.close());
    return part;
  }

  /** Starts another part that uses this part's thread, except while that falls behind. */
  public Part startBeside(String name) {
    return start(system, name, this);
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
    return own instanceof PartThread thread ? thread.queued() : 0;
  }

  /** Timers on the clock of {@link #nowNanos} that do not wait for this part's tasks. */
  public Timers timers() {
    return own instanceof PartThread ? system.timers() : scheduler;
  }

  @Override
  public void execute(Runnable task) {
    scheduler.execute(() -> run(task));
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    // An expired timer may still wait for a restart. The inner task keeps it cancellable.
    var isPending = new AtomicBoolean(true);
    Runnable once =
        () -> {
          if (isPending.getAndSet(false)) {
            task.run();
          }
        };
    var timer = scheduler.after(delay, () -> run(once));
    return () -> {
      var unused = timer.cancel();
      return isPending.getAndSet(false);
    };
  }

  @Override
  public long nowNanos() {
    return scheduler.nowNanos();
  }

  private void run(Runnable task) {
    try {
      while (!isClosed) {
        Pid pid = process;
        if (pid != null && system.isAlive(pid)) {
          runFor(pid, task);
          return;
        }
        pid = restarts.take();
        process = pid;
        if (!isClosed) {
          runFor(pid, recovery);
        }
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
      if (!isClosed) {
        // Report here, because the process may have been killed during the task.
        var reason = new ExitReason.Crashed(String.valueOf(thrown));
        var ancestors = List.of(supervisor(system));
        system.report(new ProcessReport.Crashed(pid, name, reason, ancestors, List.of(), thrown));
        system.inform(pid, reason);
      }
    }
  }

  /**
   * Drops the waiting tasks and interrupts the running one. The process exits with its supervisor.
   */
  @Override
  public void close() {
    isClosed = true;
    restarts.add(Pid.outside(system.node())); // a shared thread may be waiting for a restart
    if (own instanceof PartThread thread) {
      thread.close();
    }
  }

  private final class NodePart implements GenServer<Part, ExitReason.Crashed> {

    @Override
    public Init<Part> init(ProcessContext self) {
      if (isStarted) {
        restarts.add(self.pid());
        execute(() -> {}); // runs the recovery even if the part is idle
      } else {
        process = self.pid();
        isStarted = true;
      }
      return Init.ok(Part.this);
    }

    @Override
    public Next<Part> handle(ExitReason.Crashed reason, Part part) {
      return Next.stop(reason, part);
    }
  }
}
