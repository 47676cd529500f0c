package io.roster.core.process;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The processes of one node. Thread-safe. A JVM can run many systems.
 *
 * <p>Methods act on behalf of the calling process. For other threads, the sender is {@link
 * Pid#outside}. A method blocks only if its description says that it waits.
 *
 * @see <a href="https://www.erlang.org/doc/system/ref_man_processes.html">Erlang's processes</a>
 */
public interface ProcessSystem extends AutoCloseable {

  /** Creates a standalone system that is not part of a cluster. */
  static ProcessSystem local(String name) {
    return builder(new NodeId(new NodeName(name), 1)).build();
  }

  static Builder builder(NodeId node) {
    // A service, so that this package does not depend on its implementation.
    return ServiceLoader.load(Builder.class, Builder.class.getClassLoader())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("missing META-INF/services of registry-core"))
        .node(node);
  }

  /** Configures a system. Not thread-safe. */
  interface Builder {

    Builder node(NodeId node);

    /** Default: {@link Ticker#SYSTEM}. */
    Builder ticker(Ticker ticker);

    /** Default: a thread that the system owns. The system does not close custom timers. */
    Builder timers(Timers timers);

    /** Must be thread-safe and must not block. Default: logs to {@code io.roster.reports}. */
    Builder reporter(Consumer<Report> reporter);

    Builder tracing(Tracing tracing);

    Builder limits(Limits limits);

    ProcessSystem build();
  }

  NodeId node();

  Ticker ticker();

  Timers timers();

  Tracing tracing();

  /** The registry of local names. */
  NameRegistry names();

  default Optional<Pid> whereis(ProcessName name) {
    return names().whereis(name);
  }

  /** Same as {@link #whereis(ProcessName)}. */
  default Optional<Pid> whereis(String name) {
    return whereis(new ProcessName(name));
  }

  /** Starts a plain process. The calling process, if any, becomes its parent. */
  Pid spawn(ProcessBody body);

  /** Starts a plain process. The start completes when the process has registered its name. */
  PendingStart<Pid> startAsync(ProcessBody body, StartOptions options);

  default <H> H start(Startable<H> startable) {
    return start(startable, StartOptions.DEFAULT);
  }

  /** Like {@link #tryStart}, but returns the handle or throws {@link StartException}. */
  default <H> H start(Startable<H> startable, StartOptions options) {
    return tryStart(startable, options).orElseThrow();
  }

  /** Starts a process and waits for its {@code init}. */
  default <H> StartResult<H> tryStart(Startable<H> startable, StartOptions options) {
    return startable.begin(this, options.awaited()).await();
  }

  SendResult send(Destination to, Object message);

  /** The calling process, or {@link Pid#outside}. Throws {@link ProcessExited} in a dead one. */
  Pid self();

  /** The context of the calling process, if it belongs to this system. */
  Optional<ProcessContext> current();

  /**
   * Sends an exit signal. {@code Killed} cannot be trapped. Other processes ignore {@code Normal}
   * unless they trap exits.
   */
  void exit(Pid to, ExitReason reason);

  /**
   * Sends {@link Signal.Stop} to a local or remote process and waits for its exit. Follows a
   * process that moves.
   *
   * @return the exit reason, {@code NoProcess} or {@code NoConnection}; empty on timeout
   * @throws IllegalStateException if the target is the caller or is waiting for the caller to start
   */
  Optional<ExitReason> stop(Destination to, ExitReason reason, Duration timeout);

  ExitWatch watchExit(Pid pid);

  /** Calls {@code action} once when the process exits. It must not block. */
  default void whenExited(Pid pid, Consumer<ExitReason> action) {
    watchExit(pid).whenExited(action);
  }

  /** Waits for an exit. Returns {@code NoProcess} for a dead process, and empty on timeout. */
  default Optional<ExitReason> awaitExit(Pid pid, Duration timeout) {
    ExitWatch watch = watchExit(pid);
    Optional<ExitReason> reason = watch.await(timeout);
    watch.cancel();
    return reason;
  }

  /** Kills all processes and stops the system's threads. Idempotent. */
  @Override
  void close();

  // Inspecting local processes

  boolean isAlive(Pid pid);

  /** The live processes, in start order. */
  List<Pid> processes();

  Optional<ProcessInfo> info(Pid pid);

  /** The value that the process passed to {@link ProcessContext#setLabel}. */
  Optional<Object> label(Pid pid);

  /** Waits for a server to return its state between two messages. Empty on any failure. */
  Optional<Object> state(Pid pid, Duration timeout);

  SystemStats stats();

  /** Scans all processes, so that sending a message does not have to count it. */
  SystemStats.Mailboxes mailboxes();

  /** Scans for leaks, such as dangling links. Starting or exiting processes cause false reports. */
  List<String> audit();

  /** Sets the only tracer of a process, which must not block. Returns false for a dead process. */
  boolean trace(Pid pid, Consumer<TraceEvent> tracer);

  void stopTrace(Pid pid);

  /** Stops a process from receiving messages until {@link #resume}. It can still be killed. */
  void suspend(Pid pid);

  void resume(Pid pid);

  // Building libraries, such as registries, on processes

  /** Returns this system's instance of {@code type}, creating it on first use. */
  <T> T extension(Class<T> type, Supplier<T> factory);

  /** Adds a hook if it is absent. Returns false, and never runs it, if the process is dead. */
  boolean onExit(Pid pid, ExitHook hook);

  void removeOnExit(Pid pid, ExitHook hook);

  /** Sends an event to a local subscriber, even if its mailbox is full. */
  void inform(Pid to, Object event);

  /** The calling process's {@link ProcessContext#sendThrough} executor. */
  Optional<Executor> sendsThrough();

  /** Returns true, and counts the call as expired, if its caller has stopped waiting. */
  boolean dropIfExpired(Signal.Message call);

  /**
   * Whether {@code other} is blocked until the calling process or one of its ancestors has started.
   * Calling it would deadlock.
   */
  boolean isAwaitedBy(Pid other);

  /**
   * Returns the exception to throw after an interrupted wait. In a process, it kills the process.
   * Elsewhere it is an {@link IllegalStateException}, and the interrupt flag is restored.
   */
  RuntimeException interrupted(String activity);

  /** Runs a callback as if outside any process, and reports its exception instead of throwing. */
  void guarded(String description, Runnable callback);

  void report(Report report);

  default void requireHere(Pid pid) {
    if (!pid.node().equals(node())) {
      throw new IllegalArgumentException("expected a process of " + node() + ", got: " + pid);
    }
  }
}
