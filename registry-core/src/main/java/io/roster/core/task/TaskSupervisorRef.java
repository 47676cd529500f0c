package io.roster.core.task;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Startable;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisorRef;
import io.roster.core.supervisor.Restart;
import io.roster.core.supervisor.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a local {@link TaskSupervisor}. Thread-safe. Names are resolved at each use.
 * Starting a task throws {@link IllegalStateException} if the supervisor is full.
 *
 * @see <a href="https://hexdocs.pm/elixir/Task.Supervisor.html">Task.Supervisor</a>
 */
public final class TaskSupervisorRef {

  private final ProcessSystem system;
  private final DynamicSupervisorRef supervisor;
  private final Shutdown shutdown;

  TaskSupervisorRef(ProcessSystem system, DynamicSupervisorRef supervisor) {
    this(system, supervisor, new Shutdown.Within(Duration.ofSeconds(5)));
  }

  private TaskSupervisorRef(
      ProcessSystem system, DynamicSupervisorRef supervisor, Shutdown shutdown) {
    this.system = system;
    this.supervisor = supervisor;
    this.shutdown = shutdown;
  }

  public static TaskSupervisorRef of(ProcessSystem system, Pid pid) {
    return new TaskSupervisorRef(system, DynamicSupervisorRef.of(system, pid));
  }

  public static TaskSupervisorRef of(ProcessSystem system, String name) {
    return new TaskSupervisorRef(system, DynamicSupervisorRef.of(system, name));
  }

  public static TaskSupervisorRef of(ProcessSystem system, Named name) {
    return new TaskSupervisorRef(system, DynamicSupervisorRef.of(system, name));
  }

  public static TaskSupervisorRef of(ProcessSystem system, Via via) {
    return new TaskSupervisorRef(system, DynamicSupervisorRef.of(system, via));
  }

  /** A reference whose new tasks use this shutdown policy. */
  public TaskSupervisorRef withShutdown(Shutdown shutdown) {
    return new TaskSupervisorRef(system, supervisor, shutdown);
  }

  /** Starts a task that is linked to the caller. */
  public <T extends @Nullable Object> Task<T> async(Callable<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, start(request, TaskProcess.of(request, work), true), request);
  }

  public <T extends @Nullable Object> Task<T> async(TaskBody<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, start(request, TaskProcess.of(request, work), true), request);
  }

  /** Starts a task whose failure does not stop the caller. */
  public <T extends @Nullable Object> Task<T> asyncNolink(Callable<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, start(request, TaskProcess.of(request, work), false), request);
  }

  public <T extends @Nullable Object> Task<T> asyncNolink(TaskBody<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, start(request, TaskProcess.of(request, work), false), request);
  }

  /** Starts a process without a result. */
  public ChildResult startChild(ProcessBody work, Restart restart) {
    return startChild(Request.of(system).detachedTask(work), restart);
  }

  /** Starts a temporary process without a result. */
  public ChildResult startChild(ProcessBody work) {
    return startChild(work, Restart.TEMPORARY);
  }

  /** Applies {@code work} to each input in a separate task. */
  public <I, T extends @Nullable Object> TaskStream<I, T> stream(
      Iterable<? extends I> inputs, Function<? super I, ? extends T> work, StreamOptions options) {
    return new TaskStream<>(system, inputs.iterator(), work, options, this::start);
  }

  private Pid start(Request request, ProcessBody body, boolean linked) {
    Pid linkedTo = linked ? request.from() : null;
    return startChild(() -> request.task(body, linkedTo), Restart.TEMPORARY).orElseThrow();
  }

  private ChildResult startChild(Supplier<Startable<Pid>> process, Restart restart) {
    return supervisor.startChild(
        ChildSpec.worker("task", process).withRestart(restart).withShutdown(shutdown));
  }

  /** The running tasks in start order. */
  public List<Pid> children() {
    return supervisor.children().stream().flatMap(child -> child.pid().stream()).toList();
  }

  /** Stops a task. Returns {@code Done} or {@code NotFound}. */
  public ChildResult terminateChild(Pid pid) {
    return supervisor.terminateChild(pid);
  }

  public int active() {
    return supervisor.counts().active();
  }

  public DynamicSupervisorRef supervisor() {
    return supervisor;
  }
}
