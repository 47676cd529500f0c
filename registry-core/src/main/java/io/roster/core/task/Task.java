package io.roster.core.task;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A process that computes one value, which may be null. Only its owner may wait for it or stop it;
 * others get an {@link IllegalStateException}. Outside a process, every thread is the owner.
 *
 * <p>A task is linked to its owner. For a task without a link, use {@link
 * TaskSupervisorRef#asyncNolink}.
 *
 * @see <a href="https://hexdocs.pm/elixir/Task.html">Task</a>
 */
public final class Task<T extends @Nullable Object> {

  private static final Duration STOP_WITHIN = Duration.ofSeconds(5);
  private static final ExitReason KILLED = ExitReason.killed();

  private final ProcessSystem system;
  private final Pid owner;
  private final Pid pid;
  private final Request request;

  private volatile boolean isIgnored;

  Task(ProcessSystem system, Pid pid, Request request) {
    this.system = system;
    this.owner = system.self();
    this.pid = pid;
    this.request = request;
  }

  /** Runs {@code work} in a new process. */
  public static <T extends @Nullable Object> Task<T> async(
      ProcessSystem system, Callable<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, request.spawn(TaskProcess.of(request, work), true), request);
  }

  public static <T extends @Nullable Object> Task<T> async(
      ProcessSystem system, TaskBody<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, request.spawn(TaskProcess.of(request, work), true), request);
  }

  /** A task that already has its value and no process. */
  public static <T extends @Nullable Object> Task<T> completed(ProcessSystem system, T value) {
    Request request = Request.of(system);
    request.reply(value);
    return new Task<>(system, Pid.outside(system.node()), request);
  }

  /** Applies {@code work} to each input in a separate task. */
  public static <I, T extends @Nullable Object> TaskStream<I, T> stream(
      ProcessSystem system,
      Iterable<? extends I> inputs,
      Function<? super I, ? extends T> work,
      StreamOptions options) {
    return new TaskStream<>(system, inputs.iterator(), work, options, Request::spawn);
  }

  public Pid pid() {
    return pid;
  }

  /**
   * Waits for the result. A timeout abandons the task: it keeps running, but its value is dropped.
   */
  public TaskResult<T> await(Duration timeout) {
    requireOwner();
    return isIgnored ? new TaskResult.TimedOut<>(timeout) : resultOf(request.await(timeout));
  }

  /** Waits for the result. Returns empty on timeout; the task can then be awaited again. */
  public Optional<TaskResult<T>> poll(Duration timeout) {
    requireOwner();
    return isIgnored ? Optional.empty() : request.awaitFor(timeout).map(Task::resultOf);
  }

  /** Calls {@link #await} for each task, with a shared deadline. */
  public static <T extends @Nullable Object> List<TaskResult<T>> awaitAll(
      List<Task<T>> tasks, Duration timeout) {
    tasks.forEach(Task::requireOwner);
    long startNanos = System.nanoTime();
    return tasks.stream().map(task -> task.await(remaining(timeout, startNanos))).toList();
  }

  /** Calls {@link #poll} for each task, with a shared deadline. */
  public static <T extends @Nullable Object> List<Optional<TaskResult<T>>> pollAll(
      List<Task<T>> tasks, Duration timeout) {
    tasks.forEach(Task::requireOwner);
    long startNanos = System.nanoTime();
    return tasks.stream().map(task -> task.poll(remaining(timeout, startNanos))).toList();
  }

  /**
   * Waits until {@code limit} tasks are done. The others keep running, unless the timeout expires
   * first and {@code onTimeout} says otherwise.
   *
   * @return one element per task, empty if it is not done or beyond the limit
   * @see <a href="https://hexdocs.pm/elixir/Task.html#yield_many/2">yield_many</a>
   */
  public static <T extends @Nullable Object> List<Optional<TaskResult<T>>> pollAll(
      List<Task<T>> tasks, int limit, Duration timeout, OnTimeout onTimeout) {
    if (limit < 0) {
      throw new IllegalArgumentException("expected limit of zero or more, got: " + limit);
    }
    tasks.forEach(Task::requireOwner);
    Set<Task<T>> done = awaitFirst(tasks, limit, timeout);
    boolean isInTime = done.size() >= Math.min(limit, Set.copyOf(tasks).size());
    OnTimeout others = isInTime ? OnTimeout.GO_ON : onTimeout;
    return tasks.stream()
        .map(task -> done.contains(task) ? task.poll(Duration.ZERO) : task.applyTimeout(others))
        .toList();
  }

  /** Waits until {@code count} tasks are done or the timeout expires. Skips abandoned tasks. */
  private static <T extends @Nullable Object> Set<Task<T>> awaitFirst(
      List<Task<T>> tasks, int count, Duration timeout) {
    var completed = new LinkedBlockingQueue<Task<T>>();
    var pending = new HashSet<Task<T>>();
    for (Task<T> task : tasks) {
      if (!task.isAbandoned() && pending.add(task)) {
        task.request.whenDone(outcome -> completed.add(task));
      }
    }
    long startNanos = System.nanoTime();
    var done = new HashSet<Task<T>>();
    try {
      while (done.size() < Math.min(count, pending.size())) {
        long nanos = TimeUnit.NANOSECONDS.convert(remaining(timeout, startNanos));
        Task<T> next = completed.poll(nanos, TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        done.add(next);
      }
    } catch (InterruptedException e) {
      throw tasks.getFirst().system.interrupted("waiting for tasks");
    }
    return done;
  }

  /**
   * Applies {@code how} to a task that was late; returns its result if it has finished meanwhile.
   */
  private Optional<TaskResult<T>> applyTimeout(OnTimeout how) {
    return switch (how) {
      case GO_ON -> Optional.empty();
      case IGNORE -> ignore();
      case KILL -> kill().filter(result -> !result.equals(new TaskResult.Exited<T>(KILLED)));
    };
  }

  private static Duration remaining(Duration timeout, long startNanos) {
    Duration remaining = timeout.minusNanos(System.nanoTime() - startNanos);
    return remaining.isNegative() ? Duration.ZERO : remaining;
  }

  /** Sends the result to a server instead of waiting for it. {@code message} must not block. */
  public <M> void thenCast(ServerRef<M> to, Function<TaskResult<T>, ? extends M> message) {
    requireOwner();
    request.whenDone(outcome -> to.cast(message.apply(resultOf(outcome))));
  }

  /**
   * Unlinks the task and drops its future value; {@link #await} then reports a timeout.
   *
   * @return the result, if it had already arrived
   */
  public Optional<TaskResult<T>> ignore() {
    requireOwner();
    system.current().ifPresent(self -> self.unlink(pid));
    request.whenDone(outcome -> {}); // replaces the callback of thenCast
    request.timeOut(Duration.ZERO);
    Optional<TaskResult<T>> result =
        isAbandoned() ? Optional.empty() : request.outcome().map(Task::resultOf);
    isIgnored = true;
    return result;
  }

  private boolean isAbandoned() {
    return isIgnored
        || request.outcome().filter(Request.Outcome.TimedOut.class::isInstance).isPresent();
  }

  /** {@link #shutdown(Duration)} with five seconds. */
  public Optional<TaskResult<T>> shutdown() {
    return shutdown(STOP_WITHIN);
  }

  /**
   * Stops the task, and kills it after {@code within}.
   *
   * @return its value or an unexpected exit reason; empty if it stopped as requested
   */
  public Optional<TaskResult<T>> shutdown(Duration within) {
    requireOwner();
    ExitWatch end = system.watchExit(pid);
    request.stopTask(pid, ExitReason.shutdown());
    if (end.await(within).isEmpty()) {
      request.stopTask(pid, KILLED);
    }
    return Optional.of(resultAt(end))
        .filter(result -> !result.equals(new TaskResult.Exited<T>(ExitReason.shutdown())));
  }

  /** Kills the task. Returns its value if it had finished, otherwise its exit reason. */
  public Optional<TaskResult<T>> kill() {
    requireOwner();
    ExitWatch end = system.watchExit(pid);
    request.stopTask(pid, KILLED);
    return Optional.of(resultAt(end));
  }

  private TaskResult<T> resultAt(ExitWatch end) {
    // Another thread may be running the exit, which completes the watch and the request in turn.
    ExitReason reason = end.await(STOP_WITHIN).orElse(KILLED);
    Request.Outcome outcome = request.await(STOP_WITHIN);
    boolean wasAbandoned =
        outcome instanceof Request.Outcome.TimedOut || outcome instanceof Request.Outcome.Cancelled;
    return wasAbandoned ? new TaskResult.Exited<>(reason) : resultOf(outcome);
  }

  private void requireOwner() {
    Pid caller = system.self();
    if (!caller.equals(owner)) {
      throw new IllegalStateException(
          "expected the task's owner " + owner + " to wait for it, got: " + caller);
    }
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // the task's body determines the type
  static <T extends @Nullable Object> TaskResult<T> resultOf(Request.Outcome outcome) {
    return switch (outcome) {
      case Request.Outcome.Replied(Object value) -> new TaskResult.Done<>((T) value);
      case Request.Outcome.ServerEnded(var server, ExitReason reason) ->
          new TaskResult.Exited<>(reason);
      case Request.Outcome.TimedOut(Duration waited) -> new TaskResult.TimedOut<>(waited);
      case Request.Outcome.Refused(var why) ->
          new TaskResult.Exited<>(new ExitReason.Crashed("not started: " + why));
      case Request.Outcome.Cancelled cancelled -> new TaskResult.Exited<>(ExitReason.shutdown());
      case Request.Outcome.NotSent notSent -> new TaskResult.Exited<>(ExitReason.shutdown());
    };
  }
}
