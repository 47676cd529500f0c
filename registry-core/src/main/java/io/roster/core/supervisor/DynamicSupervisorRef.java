package io.roster.core.supervisor;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import io.roster.core.server.CallResult;
import io.roster.core.server.PendingReply;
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
 * A reference to a local {@link DynamicSupervisor}. Thread-safe. Names are resolved at each use.
 * Requests block, and throw {@code CallException} if the supervisor has exited.
 */
public final class DynamicSupervisorRef {

  private final ServerRef<Op> server;

  DynamicSupervisorRef(ServerRef<Op> server) {
    this.server = server;
  }

  public static DynamicSupervisorRef of(ProcessSystem system, Pid pid) {
    return new DynamicSupervisorRef(ServerRef.of(system, pid));
  }

  public static DynamicSupervisorRef of(ProcessSystem system, String name) {
    return new DynamicSupervisorRef(ServerRef.of(system, name));
  }

  public static DynamicSupervisorRef of(ProcessSystem system, Named name) {
    return new DynamicSupervisorRef(ServerRef.of(system, name));
  }

  public static DynamicSupervisorRef of(ProcessSystem system, Via via) {
    return new DynamicSupervisorRef(ServerRef.of(system, via));
  }

  /**
   * Starts a child. Its id need not be unique. Of the children that are {@linkplain
   * ChildSpec#standingBy standing by}, the supervisor keeps one for each name.
   *
   * @return {@code Started}, {@code Ignored}, {@code Failed}, {@code AlreadyStarted} (its name is
   *     taken), {@code StandingBy}, {@code MaxChildren} or {@code BadSpec}
   */
  public ChildResult startChild(ChildSpec spec) {
    return ask(replyTo -> new Op.StartChild(spec, replyTo));
  }

  /**
   * Starts a child and returns its handle, for example {@code ServerRef<M> room =
   * rooms.startChild("room", Room::new)}. A child that is a supervisor gets the defaults of
   * supervisors.
   *
   * @throws IllegalStateException if the child was not started
   */
  public <H> H startChild(String id, Supplier<? extends Startable<H>> start) {
    return startChild(id, start, child -> child);
  }

  /**
   * Starts a child and returns its handle.
   *
   * @param change changes the specification, for example {@code child ->
   *     child.withRestart(Restart.TEMPORARY)}
   * @throws IllegalStateException if the child was not started
   */
  public <H> H startChild(
      String id, Supplier<? extends Startable<H>> start, UnaryOperator<ChildSpec> change) {
    return ChildSpec.WithHandle.start(this::startChild, id, start, change);
  }

  /** Starts a child, waiting no longer than {@code timeout}; it may still start afterwards. */
  public CallResult<ChildResult> startChild(ChildSpec spec, Duration timeout) {
    return server.call(replyTo -> new Op.StartChild(spec, replyTo), timeout);
  }

  /** Starts a child without waiting for it. */
  public PendingReply<ChildResult> startChildLater(ChildSpec spec) {
    return server.ask(replyTo -> new Op.StartChild(spec, replyTo));
  }

  /**
   * Stops a child and removes its specification. A child that restarts or stands by is found by its
   * last pid.
   *
   * @return {@code Done} or {@code NotFound}
   */
  public ChildResult terminateChild(Pid pid) {
    return ask(replyTo -> new Op.TerminateProcess(pid, replyTo));
  }

  /** The children in start order. */
  public List<ChildInfo> children() {
    return ask(Op.ListChildren::new);
  }

  public ChildCounts counts() {
    return ask(Op.CountChildren::new);
  }

  public Optional<Pid> pid() {
    return server.pid();
  }

  /**
   * Stops all children concurrently, then exits normally. Returns the exit reason, or empty on
   * timeout.
   */
  public Optional<ExitReason> stop(Duration timeout) {
    return server.stop(ExitReason.normal(), timeout);
  }

  private <R> R ask(Function<ReplyTo<R>, Op> request) {
    return server.call(request, StartOptions.UNLIMITED).orElseThrow();
  }

  @Override
  public String toString() {
    return "dynamic supervisor " + server;
  }
}
