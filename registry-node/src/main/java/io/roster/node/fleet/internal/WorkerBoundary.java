package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.Boundary;
import io.roster.core.process.SendResult;
import io.roster.net.codec.CodecException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** What a worker's process does when its code sends, calls and waits. */
final class WorkerBoundary implements Boundary {

  /**
   * A message of a worker to itself.
   *
   * @param from the process that sent it
   * @param isUndone set if the handler that sent it has failed or was refused
   */
  record OwnMessage(Object body, Pid from, AtomicBoolean isUndone, Origin origin) implements Own {}

  private final WorkerRuntime fleet;
  private final ServerHost<?, ?, ?> process;
  private final HeldOutput output;

  /** Whether output waits only for the end of the handler, and not for a write. */
  private final boolean holdsBriefly;

  // Confined to the process.
  private CallProbes.@Nullable Wait wait;
  private @Nullable String excess;

  /** Shared by the messages that the running handler has sent to its own process. */
  private @Nullable AtomicBoolean isUndone;

  /** Why a call of the running handler was kept from leaving. */
  private @Nullable String refusal;

  private volatile boolean hasEffects;

  WorkerBoundary(
      WorkerRuntime fleet, ServerHost<?, ?, ?> process, HeldOutput output, boolean holdsBriefly) {
    this.fleet = fleet;
    this.process = process;
    this.output = output;
    this.holdsBriefly = holdsBriefly;
  }

  @Override
  public Object isolate(Object value) {
    return fleet.ports.messages().isolate(value);
  }

  @Override
  public Own wrapOwn(Object message, boolean isTimer) {
    Pid pid = process.pid();
    boolean isHandler = fleet.system.self().equals(pid);
    boolean endsWithProcess = isTimer || (isHandler && process.origin() != Origin.OTHERS);
    if (isHandler && isUndone == null) {
      isUndone = new AtomicBoolean();
    }
    return new OwnMessage(
        message,
        pid,
        isHandler ? requireNonNull(isUndone) : new AtomicBoolean(),
        endsWithProcess ? Origin.PROCESS : Origin.OTHERS);
  }

  /** Forgets what earlier code of the server has done. */
  void beginRun() {
    isUndone = null;
    refusal = null;
    if (hasEffects) {
      hasEffects = false;
    }
  }

  /** Makes the process drop the messages and timers that the last handler has sent to it. */
  void undoOwnMessages() {
    if (isUndone != null) {
      isUndone.set(true);
      isUndone = null;
    }
  }

  /** Whether the last handler has done something through Roster that cannot be undone. */
  boolean hasEffects() {
    return hasEffects;
  }

  /** If present, the last handler must be refused, whatever it has made of its failed call. */
  Optional<String> refusal() {
    return Optional.ofNullable(refusal);
  }

  @Override
  public void onEffect() {
    hasEffects = true;
  }

  @Override
  public void onSpawn(Pid child) {
    onEffect();
    process.onSpawn(child);
  }

  @Override
  public boolean checksReceivers() {
    return holdsBriefly;
  }

  @Override
  public Optional<SendResult> checkEncodable(Object message) {
    return fleet.ports.messages().refusalOf(message, fleet.messageBytesMax, _ -> true);
  }

  /** Otherwise a handler that hands over its data and then deletes it would lose that data. */
  @Override
  public void beforeReply(Alias call, Object reply) {
    WorkerMail mail = process.row.mailIfAny();
    if (mail != null && process.isInHandler()) {
      mail.desk.onReply(call, reply);
    }
    if (process.canUndo(call)) {
      fleet
          .ports
          .messages()
          .refusalOf(reply, fleet.messageBytesMax, CodecException.Kind.LIMIT::equals)
          .ifPresent(
              it ->
                  excess = it + (it instanceof SendResult.TooLarge ? " (roster.message-max)" : ""));
    }
  }

  /** Why the running handler's reply exceeds a limit, if it does. Confined to the process. */
  Optional<String> takeExcess() {
    var found = Optional.ofNullable(excess);
    excess = null;
    return found;
  }

  /** The call must not overtake an earlier cast to the same server. */
  @Override
  public Optional<String> beforeCall() {
    if (refusal == null && !hasEffects) {
      refusal = process.certainRefusal().orElse(null);
    }
    if (refusal == null) {
      onEffect();
      if (holdsBriefly && !process.mayRefuse()) {
        output.flush();
      }
    }
    return refusal();
  }

  @Override
  public long firstWaitNanos() {
    return CallProbes.FIRST_PROBE.toNanos();
  }

  @Override
  public long whileWaiting(Ref call, Pid server) {
    if (wait == null) {
      wait = fleet.probes.begin(process.name(), process.pid(), process::positionOf);
    }
    return wait.poll(call, server);
  }

  @Override
  public void afterWaiting() {
    if (wait != null) {
      wait.end();
      wait = null;
    }
  }
}
