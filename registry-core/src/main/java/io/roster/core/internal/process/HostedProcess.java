package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.hook.LingeringHook;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the host of a worker can do with its process, beyond {@link ProcessContext}. Confined to the
 * process, except for {@link #stack}, {@link #fail}, {@link #unlink} and {@link #abandon}.
 */
public final class HostedProcess {

  private final ProcessCell cell;
  private final ProcessRuntime system;

  public HostedProcess(ProcessContext self) {
    cell = ((LocalContext) self).cell();
    system = cell.system();
  }

  /** Call it before any sender knows the pid, or its first messages are not copied. */
  public static void setBoundary(ProcessSystem system, Pid pid, Boundary boundary) {
    ProcessRuntime.of(system).find(pid).ifPresent(cell -> cell.setBoundary(boundary));
  }

  /** Removes a link at once. Returns whether there was one. */
  public boolean unlink(Pid other) {
    boolean wasLinked = cell.isLinkedTo(other);
    system.linker.unlink(cell, other);
    return wasLinked;
  }

  /** Ends the process, but does not interrupt the code that it runs. */
  public void abandon(ExitReason reason) {
    cell.leave();
    system.exits.terminate(cell, reason);
  }

  /** The stack of the process's code; empty if none runs. */
  public StackTraceElement[] stack() {
    return cell.thread().map(Thread::getStackTrace).orElseGet(() -> new StackTraceElement[0]);
  }

  public boolean isAlive() {
    return cell.isAlive();
  }

  public boolean isMailboxEmpty() {
    return cell.mailbox().isEmpty();
  }

  /**
   * The charge of the current message, if any. The caller or the exit of the process releases it.
   */
  public @Nullable Charge takeCharge() {
    return cell.mailbox().takeCharge();
  }

  /** Blocks while the node has too much output of earlier handlers. */
  public void awaitRoomForOutput() {
    MailboxBacklog backlog = cell.mailbox().backlog;
    system.outputPace.await(backlog != null && backlog.hasHadLargeOutput);
  }

  /** Whether this call waits in the mailbox. */
  public boolean hasQueued(Ref call) {
    return cell.mailbox()
        .contains(
            item ->
                (item instanceof Request request && request.isCall(call))
                    || (item instanceof Signal.Message message && call.equals(message.monitor())));
  }

  /** Visits the items of the mailbox. Call it only after the process has exited. */
  public void forEachUnread(Consumer<Object> action) {
    cell.mailbox().peekClosed(action);
  }

  /** Whether the caller still waits for a reply, as far as this node knows. */
  public boolean isAwaited(Ref call) {
    return system.isWaiting(call);
  }

  /** The messages of the pending timers that end with the process. */
  public List<Object> timerMessages() {
    return system.timedSends.messagesFor(cell.pid());
  }

  /**
   * Whether the exit would end a timer, a subscription, a monitor, a link, a name or anything else
   * that the process holds.
   *
   * @param host the one exit hook that the process always has
   */
  public boolean holdsResources(ExitHook host) {
    if (cell.withRelations(it -> !it.hasResources() && it.hooks().size() <= 1)) {
      return false;
    }
    return cell.withRelations(Relations::hasResources)
        || cell.withRelations(it -> it.hooks().keys()).stream()
            .filter(hook -> !hook.equals(host))
            .anyMatch(hook -> !(hook instanceof LingeringHook it) || it.hasWorkFor(cell.pid()));
  }

  /** Converts an exception of the process's code to its exit reason, and reports a crash. */
  public ExitReason reasonFor(Throwable thrown) {
    // Only a kill interrupts on purpose, and that has marked the process dead.
    return thrown instanceof InterruptedException && cell.isAlive()
        ? Exits.crash(cell, thrown)
        : Exits.reasonFor(cell, thrown);
  }

  /**
   * Fails the call with this reply address as if the process had exited with {@code reason}.
   * Returns false for a remote caller that monitors no process of this node.
   */
  public boolean fail(Alias call, ExitReason reason) {
    if (!system.isHere(call)) {
      return system.gateway.failCall(new Ref(call.node(), call.id()), reason);
    }
    system.aliases.request(call).ifPresent(request -> request.serverEnded(cell.pid(), reason));
    return true;
  }

  /**
   * Exits with {@code reason} and leaves the mailbox and the pending calls to a new process. Links,
   * monitors and names end as in any exit. For a minute, later messages to this pid go to the
   * successor.
   *
   * @param start starts the successor, which must not take a message before this method returns
   * @param isCall recognises further monitors of remote callers, which followed a move
   * @param onInherited runs when the successor has the mailbox, before any monitor fires. It does
   *     not run if the process has been killed
   */
  public void exitToSuccessor(
      ExitReason reason, Supplier<Pid> start, Predicate<Ref> isCall, Consumer<Pid> onInherited) {
    // Outside the process: each restart would add an ancestor, and a dead process can do nothing.
    ThreadContext.runOutsideProcess(() -> exitTo(start.get(), reason, isCall, onInherited));
  }

  private void exitTo(
      Pid pid, ExitReason reason, Predicate<Ref> isCall, Consumer<Pid> onInherited) {
    system
        .find(pid)
        .ifPresentOrElse(
            successor ->
                system.exits.succeed(
                    cell, reason, new Exits.Successor(successor, isCall), onInherited),
            () -> system.exits.terminate(cell, reason));
  }
}
