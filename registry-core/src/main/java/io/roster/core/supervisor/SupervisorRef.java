package io.roster.core.supervisor;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A reference to a local {@link Supervisor}. Thread-safe. Names are resolved at each use.
 *
 * <p>Requests block. They throw {@code CallException} if the supervisor has exited, and {@code
 * IllegalStateException} if it is waiting for the caller to start.
 */
public final class SupervisorRef {

  private final ProcessSystem system;
  private final ServerRef<Op> server;

  SupervisorRef(ProcessSystem system, ServerRef<Op> server) {
    this.system = system;
    this.server = server;
  }

  public static SupervisorRef of(ProcessSystem system, Pid pid) {
    return new SupervisorRef(system, ServerRef.of(system, pid));
  }

  public static SupervisorRef of(ProcessSystem system, String name) {
    return new SupervisorRef(system, ServerRef.of(system, name));
  }

  public static SupervisorRef of(ProcessSystem system, Named name) {
    return new SupervisorRef(system, ServerRef.of(system, name));
  }

  public static SupervisorRef of(ProcessSystem system, Via via) {
    return new SupervisorRef(system, ServerRef.of(system, via));
  }

  /**
   * Adds a child and starts it.
   *
   * @return {@code Started}, {@code Ignored}, {@code Failed}, {@code AlreadyStarted}, {@code
   *     AlreadyPresent} or {@code BadSpec}
   */
  public ChildResult startChild(ChildSpec spec) {
    return ask(replyTo -> new Op.StartChild(spec, replyTo));
  }

  /**
   * Starts a child and returns its handle, for example {@code ServerRef<M> counter =
   * supervisor.startChild("counter", Counter::new)}. A child that is a supervisor gets the defaults
   * of supervisors.
   *
   * @throws IllegalStateException if the child was not started
   */
  public <H> H startChild(String id, Supplier<? extends Startable<H>> start) {
    return startChild(id, start, child -> child);
  }

  /**
   * Starts a child and returns its handle.
   *
   * @param change changes the specification, for example {@code child -> child.named("counter")}
   * @throws IllegalStateException if the child was not started
   */
  public <H> H startChild(
      String id, Supplier<? extends Startable<H>> start, UnaryOperator<ChildSpec> change) {
    return ChildSpec.WithHandle.start(this::startChild, id, start, change);
  }

  /**
   * Stops a child. Its specification stays, unless it is temporary.
   *
   * @return {@code Done} or {@code NotFound}
   */
  public ChildResult terminateChild(String id) {
    return ask(replyTo -> new Op.TerminateChild(id, replyTo));
  }

  /**
   * Starts a child that is down.
   *
   * @return {@code Started}, {@code Ignored}, {@code Failed}, {@code Running}, {@code Restarting}
   *     or {@code NotFound}
   */
  public ChildResult restartChild(String id) {
    return ask(replyTo -> new Op.RestartChild(id, replyTo));
  }

  /**
   * Removes the specification of a child that is down.
   *
   * @return {@code Done}, {@code Running}, {@code Restarting} or {@code NotFound}
   */
  public ChildResult deleteChild(String id) {
    return ask(replyTo -> new Op.DeleteChild(id, replyTo));
  }

  /** The children in start order. */
  public List<ChildInfo> children() {
    return ask(Op.ListChildren::new);
  }

  public Optional<ChildInfo> child(String id) {
    return ask(replyTo -> new Op.FindChild(id, replyTo));
  }

  public ChildCounts counts() {
    return ask(Op.CountChildren::new);
  }

  /** The specifications that the supervisor was started with. */
  public List<ChildSpec> initialChildren() {
    return ask(Op.InitialChildren::new);
  }

  public Optional<Pid> pid() {
    return server.pid();
  }

  /**
   * Stops the children in reverse order, then exits normally. Returns the exit reason, or empty on
   * timeout.
   */
  public Optional<ExitReason> stop(Duration timeout) {
    return server.stop(ExitReason.normal(), timeout);
  }

  private <R> R ask(Function<ReplyTo<R>, Op> request) {
    if (pid().filter(system::isAwaitedBy).isPresent()) {
      throw new IllegalStateException(
          "expected no call to a supervisor that waits for the caller to start, got: " + this);
    }
    return server.call(request, StartOptions.UNLIMITED).orElseThrow();
  }

  @Override
  public String toString() {
    return "supervisor " + server;
  }
}
