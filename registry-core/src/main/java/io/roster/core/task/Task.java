package io.roster.core.task;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A process that computes one value for the one who started it. The owner alone may wait for it:
 * the process, or, outside any process, any thread.
 *
 * <p>A task is linked to its owner: where one fails, the other ends. Tasks that must not do that
 * come from {@link TaskSupervisorRef#asyncNolink}.
 *
 * @param <T> the value, which may be null
 * @see <a href="https://hexdocs.pm/elixir/Task.html">Task</a>
 */
public final class Task<T extends @Nullable Object> {

  private static final Duration STOP_WITHIN = Duration.ofSeconds(5);
  private static final ExitReason KILLED = ExitReason.killed();

  private final ProcessSystem system;
  private final Pid owner;
  private final Pid pid;
  private final Request request;

  /** Whether its owner has let go of it, and so cannot get its result any more. */
  private volatile boolean isIgnored;

  Task(ProcessSystem system, Pid pid, Request request) {
    this.system = system;
    this.owner = system.self();
    this.pid = pid;
    this.request = request;
  }

  /** Starts {@code work} in a process of its own. */
  public static <T extends @Nullable Object> Task<T> async(
      ProcessSystem system, Callable<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, request.spawn(Answering.of(request, work), true), request);
  }

  /** Starts {@code work}, which is given the context of its process. */
  public static <T extends @Nullable Object> Task<T> async(
      ProcessSystem system, TaskBody<? extends T> work) {
    Request request = Request.of(system);
    return new Task<>(system, request.spawn(Answering.of(request, work), true), request);
  }

  /** A task that is done: nothing runs, and its pid is nobody's. */
  public static <T extends @Nullable Object> Task<T> completed(ProcessSystem system, T value) {
    Request request = Request.of(system);
    request.reply(value);
    return new Task<>(system, Pid.outside(system.node()), request);
  }

  /** Applies {@code work} to every input, each in a task of its own. */
  public static <I, T extends @Nullable Object> TaskStream<I, T> stream(
      ProcessSystem system,
      Iterable<? extends I> inputs,
      Function<? super I, ? extends T> work,
      StreamOptions options) {
    return new TaskStream<>(
        system,
        inputs.iterator(),
        work,
        options,
        (request, body, linked) -> request.spawn(body, linked));
  }

  /** The process that computes. */
  public Pid pid() {
    return pid;
  }

  /**
   * Waits for the value. When the time is over the task is given up: it runs on, and a late value
   * is dropped.
   *
   * @throws IllegalStateException if called by another than the owner
   */
  public TaskResult<T> await(Duration timeout) {
    requireOwner();
    return isIgnored ? new TaskResult.TimedOut<>(timeout) : TaskResult.of(request.await(timeout));
  }

  /**
   * Waits for the value. When the time is over the task goes on, and can be waited for again.
   *
   * @return empty if there is no result yet
   */
  public Optional<TaskResult<T>> poll(Duration timeout) {
    requireOwner();
    return isIgnored ? Optional.empty() : request.awaitFor(timeout).map(TaskResult::of);
  }

  /**
   * Waits for all of {@code tasks}, no longer than {@code timeout} in all; those that are not done
   * by then are given up. {@link #pollAll(List, int, Duration, OnTimeout)} waits for some of them,
   * and ends the late ones if asked.
   *
   * @return one result for each, in their order
   */
  public static <T extends @Nullable Object> List<TaskResult<T>> awaitAll(
      List<Task<T>> tasks, Duration timeout) {
    tasks.forEach(Task::requireOwner);
    long begun = System.nanoTime();
    return tasks.stream().map(task -> task.await(left(timeout, begun))).toList();
  }

  /**
   * Waits for all of {@code tasks}, no longer than {@code timeout} in all; those that are not done
   * by then go on.
   *
   * @return one result for each, in their order; empty where there is none yet
   */
  public static <T extends @Nullable Object> List<Optional<TaskResult<T>>> pollAll(
      List<Task<T>> tasks, Duration timeout) {
    tasks.forEach(Task::requireOwner);
    long begun = System.nanoTime();
    return tasks.stream().map(task -> task.poll(left(timeout, begun))).toList();
  }

  /**
   * Waits until {@code limit} of {@code tasks} are done, no longer than {@code timeout} in all.
   *
   * @param limit how many results are wanted; when they have come, the other tasks go on
   * @param onTimeout what becomes of those that are not done when the time is over, also of those
   *     that had been given up before
   * @return one result for each, in their order; empty where there is none yet, or more than wanted
   * @see <a href="https://hexdocs.pm/elixir/Task.html#yield_many/2">yield_many</a>
   */
  public static <T extends @Nullable Object> List<Optional<TaskResult<T>>> pollAll(
      List<Task<T>> tasks, int limit, Duration timeout, OnTimeout onTimeout) {
    if (limit < 0) {
      throw new IllegalArgumentException("expected limit of zero or more, got: " + limit);
    }
    tasks.forEach(Task::requireOwner);
    Set<Task<T>> done = FirstDone.await(tasks, limit, timeout);
    boolean isInTime = done.size() >= Math.min(limit, Set.copyOf(tasks).size());
    OnTimeout others = isInTime ? OnTimeout.GO_ON : onTimeout;
    return tasks.stream()
        .map(task -> done.contains(task) ? task.poll(Duration.ZERO) : task.leave(others))
        .toList();
  }

  /**
   * Applies {@code how} to a task that was late; returns its result if it has finished meanwhile.
   */
  private Optional<TaskResult<T>> leave(OnTimeout how) {
    return switch (how) {
      case GO_ON -> Optional.empty();
      case IGNORE -> ignore();
      case KILL -> kill().filter(result -> !result.equals(new TaskResult.Exited<T>(KILLED)));
    };
  }

  static Duration left(Duration timeout, long begun) {
    Duration left = timeout.minusNanos(System.nanoTime() - begun);
    return left.isNegative() ? Duration.ZERO : left;
  }

  /**
   * Has the result sent to a server when it comes, for owners that must not wait, such as the
   * server itself. Nobody else may wait for the task then.
   *
   * @param to who gets it
   * @param message makes a message of it; must not block
   */
  public <M> void thenCast(ServerRef<M> to, Function<TaskResult<T>, ? extends M> message) {
    requireOwner();
    request.whenDone(
        outcome -> {
          TaskResult<T> result = TaskResult.of(outcome);
          var _ = to.cast(message.apply(result));
        });
  }

  /**
   * Lets go of the task: it goes on without a link to its owner, and a value that comes later is
   * dropped. Who waits for it afterwards is told that it has timed out.
   *
   * @return its result, if that had come already
   */
  public Optional<TaskResult<T>> ignore() {
    requireOwner();
    system.current().ifPresent(self -> self.unlink(pid));
    request.whenDone(_ -> {}); // a server that was to hear of it does not
    request.timeOut(Duration.ZERO);
    Optional<TaskResult<T>> result =
        isGivenUp() ? Optional.empty() : request.outcome().map(TaskResult::of);
    isIgnored = true;
    return result;
  }

  /** Whether its owner cannot get its result any more. */
  boolean isGivenUp() {
    return isIgnored
        || request.outcome().filter(Request.Outcome.TimedOut.class::isInstance).isPresent();
  }

  /** {@link #shutdown(Duration)} with five seconds. */
  public Optional<TaskResult<T>> shutdown() {
    return shutdown(STOP_WITHIN);
  }

  /**
   * Stops the task, by a kill if it takes longer than {@code within}; also one that was given up.
   *
   * @return its value if that had come already; empty if it stopped as asked; else why it ended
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

  /**
   * Kills the task, also one that was given up; its value if that had come already, else why it
   * ended.
   */
  public Optional<TaskResult<T>> kill() {
    requireOwner();
    ExitWatch end = system.watchExit(pid);
    request.stopTask(pid, KILLED);
    return Optional.of(resultAt(end));
  }

  /** What became of it in the end, whether or not somebody had given it up before. */
  private TaskResult<T> resultAt(ExitWatch end) {
    // Another thread may be ending it at this moment, and tells one who waits after the other.
    ExitReason reason = end.await(STOP_WITHIN).orElse(KILLED);
    Request.Outcome outcome = request.await(STOP_WITHIN);
    boolean wasGivenUp =
        outcome instanceof Request.Outcome.TimedOut || outcome instanceof Request.Outcome.Cancelled;
    return wasGivenUp ? new TaskResult.Exited<>(reason) : TaskResult.of(outcome);
  }

  ProcessSystem system() {
    return system;
  }

  Request request() {
    return request;
  }

  private void requireOwner() {
    Pid caller = system.self();
    if (!caller.equals(owner)) {
      throw new IllegalStateException(
          "expected the task's owner " + owner + " to wait for it, got: " + caller);
    }
  }
}
