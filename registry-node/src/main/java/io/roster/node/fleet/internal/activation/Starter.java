package io.roster.node.fleet.internal.activation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.internal.log.Loggers;
import io.roster.core.server.CallFailure.NotSent;
import io.roster.core.server.Follow;
import io.roster.core.server.Init;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.Restart;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.node.fleet.internal.activation.CodeRun.Origin;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts the server of an activation from its row, and holds the worker's name while it runs.
 * Confined to the process, except for the methods that release something or report its end.
 */
final class Starter<S> {
  private static final Logger LOG = Loggers.of(Starter.class);

  /** What there has been of the worker. */
  private enum Past {
    NOTHING,
    /** It was deleted, but its row is left, so its id is counted. */
    REMAINS,
    /** This activation has created it. */
    CREATED,
    STORED
  }

  /** How a start has ended. */
  sealed interface Outcome {
    record Started(Follow follow, boolean isRestart) implements Outcome {}

    /** It needs no server yet. */
    record Dormant() implements Outcome {}

    /** The store has lost its state. */
    record Unreachable() implements Outcome {}

    /** It is temporary, and has had its one run. */
    record Spent() implements Outcome {}

    record Killed() implements Outcome {}

    /**
     * @param refusal what the callers get
     * @param report what a declarer gets; it has no text for "ignore", and is absent for a limit
     */
    record Failed(Ending ending, NotSent refusal, Optional<String> report) implements Outcome {}
  }

  private final Activation activation;
  private final WorkerType<S, ?, ?> type;
  private final ActivationPorts ports;
  private final ProcessPort process;
  private final HeldMessages held;
  private final UserServer<S, ?, ?> server;
  private final WorkerRow<S> row;
  private final Handlers<S> handlers;
  private Past past = Past.NOTHING;
  private ByteString args = ByteString.EMPTY;
  private long startMicros;
  private Set<String> mergedIds = Set.of();
  private volatile Outcome.@Nullable Failed failure;

  /** The process that has the worker's name. Guarded by this. */
  private @Nullable Pid named;

  /** Whether it has reserved a place among the limited ids of its type. */
  private volatile boolean hasReservedId;

  Starter(
      Activation activation,
      WorkerType<S, ?, ?> type,
      ActivationPorts ports,
      ProcessPort process,
      HeldMessages held,
      UserServer<S, ?, ?> server,
      WorkerRow<S> row,
      Handlers<S> handlers) {
    this.activation = activation;
    this.type = type;
    this.ports = ports;
    this.process = process;
    this.held = held;
    this.server = server;
    this.row = row;
    this.handlers = handlers;
  }

  Outcome start(NextStep.Start step) {
    Row loaded = step.row();
    args = activation.isDeclared() ? loaded.args() : ports.codec().noArgs();
    past = loaded.state().isPresent() || loaded.isLost() ? Past.STORED : Past.NOTHING;
    startMicros = ports.clocks().micros().getAsLong();
    boolean isLost = loaded.isLost() || loaded.state().equals(Optional.of(Row.LOST_STATE));
    if (isLost && (type.isMovable() || loaded.equals(Row.LOST_WITH_ARGS))) {
      return awaitState(step.isRetry());
    }
    var bytes =
        loaded.state().filter(it -> type.isMovable() && !isLost && !it.equals(Row.NO_STATE));
    boolean wasDeleted = bytes.filter(RowBytes::isDeleted).isPresent();
    if (past == Past.STORED
        && !wasDeleted
        && !activation.hasMoved()
        && type.restart() == Restart.TEMPORARY) {
      return new Outcome.Spent();
    }
    try {
      StateSnapshot state = bytes.flatMap(row::load).orElse(null);
      if (state != null && state.version(type) > type.traits().version()) {
        activation.onNewerState(state.version(type));
      }
      server.revertTo(state);
    } catch (IllegalArgumentException e) {
      return fail(new ExitReason.Crashed(e.toString()), String.valueOf(e.getMessage()));
    }
    past = wasDeleted ? Past.REMAINS : past;
    if (activation.hasMoved()) {
      // Their callers have followed the move, with monitors that do not look like those of calls.
      CallerPort callers = process.callers();
      held.messages().forEach(message -> callers.callerOf(message).ifPresent(callers::onRestored));
    }
    return launchIfNeeded(loaded);
  }

  /** A declared worker takes its name meanwhile, so that its callers learn the reason. */
  private Outcome awaitState(boolean isRetry) {
    if (!isRetry && activation.isDeclared()) {
      LOG.warn("worker {}: its state cannot be reached", activation.name());
      takeName(0);
    }
    return new Outcome.Unreachable();
  }

  private Outcome launchIfNeeded(Row loaded) {
    if (past == Past.STORED ? needsNoServer() : staysDeleted(loaded)) {
      DurableMailbox mailbox = row.mail().mailbox;
      if (past == Past.STORED && !ports.limits().isFrozen()) {
        mailbox.touch(false); // a deploy may have changed the expiry
      }
      return new Outcome.Dormant();
    }
    return refuseNewId()
        .map(excess -> refuse(new ExitReason.Shutdown(excess), excess, Optional.empty(), false))
        .orElseGet(this::launch);
  }

  /** Whether it has started only to expire, or to refresh its row. */
  private boolean needsNoServer() {
    WorkerMail mail = row.mailIfAny();
    boolean isChore =
        (mail != null && mail.isDueSoon())
            ? !mail.mailbox.mail().hasMessages()
            : held.size() > 0
                && held.messages().allMatch(it -> it.body() instanceof MailMessage.FillView);
    return isChore && !activation.isDeclared() && !activation.hasWake() && !hasRunBeforeMove();
  }

  /** It may have held a subscription, which only its start can renew. */
  private boolean hasRunBeforeMove() {
    return activation.hasMoved() && ports.listener().isNamed(activation);
  }

  /** Mail creates an id only once it has been admitted, because it may be a late copy. */
  private boolean staysDeleted(Row loaded) {
    if (activation.isDeclared()) {
      return past == Past.REMAINS;
    }
    // The wake after a split is for the merge, which creates the id if the other side has a state.
    return (past == Past.REMAINS && !loaded.kept().isEmpty())
        || (!activation.hasCreatingWake() && held.hasOnlyMail() && !hasRunBeforeMove());
  }

  private Optional<String> refuseNewId() {
    if (past == Past.STORED || activation.isDeclared()) {
      return Optional.empty();
    }
    Optional<String> excess = ports.limits().refuseChange(0, 1);
    if (excess.isEmpty() && type.hasIdsMax() && past == Past.NOTHING) {
      excess = ports.limits().acquireId(type);
      hasReservedId = excess.isEmpty();
    }
    return excess;
  }

  /** Whether a dormant id starts for a message, which is then its first. Otherwise refuses it. */
  boolean wakesFor(Object item, boolean isDue) {
    boolean hasEnded = activation.isDeclared();
    Optional<String> refusal =
        hasEnded ? Optional.of("worker " + activation.name() + " has ended") : refuseNewId();
    WorkerMail mail = row.mail();
    handlers.beginOutput();
    if (refusal.isEmpty()) {
      var _ = mail.mailbox.undo();
      if (!isDue) {
        held.putBack(item);
      }
    } else if (hasEnded && item instanceof Signal.Message(MailMessage.Post post, _, _, _)) {
      var _ = mail.mailbox.undo();
      mail.answer(post.replyTo().alias(), MailMessage.Answer.MISSING);
      handlers.endOutput(item);
    } else {
      handlers.refuse(item, Origin.OTHERS, refusal.get());
    }
    return refusal.isEmpty();
  }

  Outcome launch() {
    Init<S> init = handlers.runStart(args);
    if (process.isKilled()) {
      return new Outcome.Killed();
    }
    if (init instanceof Init.Ok<S>) {
      past = past == Past.STORED ? past : Past.CREATED;
      takeName(activation.ownership().term());
      ports.listener().onStarted(activation, past == Past.CREATED);
    }
    return outcomeOf(init, false);
  }

  /** Starts the server in the process that has replaced a crashed one. */
  Outcome restart() {
    process.callers().forgetRestored();
    return outcomeOf(handlers.runStart(args), true);
  }

  private Outcome outcomeOf(Init<S> init, boolean isRestart) {
    return switch (init) {
      case Init.Ok<S>(S _, Follow follow) -> new Outcome.Started(follow, isRestart);
      case Init.Ignore<S>() ->
          refuse(
              ExitReason.normal(),
              "its init returned ignore",
              Optional.of(""),
              past == Past.STORED || activation.isDeclared());
      case Init.Stop<S>(ExitReason reason) -> fail(reason);
      case Init.Fail<S>(ExitReason reason) -> fail(reason);
    };
  }

  /** The start has failed, or what it has set off. */
  Outcome fail(ExitReason reason) {
    return fail(reason, Ending.describe(reason));
  }

  private Outcome fail(ExitReason reason, String why) {
    boolean hasNeverRun = past == Past.NOTHING || past == Past.REMAINS;
    boolean deletes =
        activation.isDeclared() && !hasNeverRun && type.restart() == Restart.TEMPORARY;
    ports.listener().onFailedStart(activation, reason, why, hasNeverRun);
    return refuse(reason, why, Optional.of(reason.toString()), deletes);
  }

  private Outcome refuse(ExitReason reason, String why, Optional<String> report, boolean deletes) {
    var notSent = Activation.cannotStart(activation.name(), why);
    failure = new Outcome.Failed(Ending.of(reason).deletingIf(deletes), notSent, report);
    return failure;
  }

  /** After a start without success: what the callers of its held messages get. */
  @Nullable String refusal() {
    return failure == null ? null : failure.refusal().detail();
  }

  private Optional<String> report() {
    return Optional.ofNullable(failure).flatMap(Outcome.Failed::report);
  }

  private boolean hasFailed() {
    return report().filter(text -> !text.isEmpty()).isPresent();
  }

  // States from the other side of a split

  /** Returns the ids of the merged states; empty if {@code wake} has failed to start the server. */
  Optional<List<String>> merge(List<Kept> states, Runnable wake) {
    row.encodeState();
    if (!server.isStarted() && !server.isTerminated() && !server.isDeleted()) {
      wake.run();
    }
    var merged = new ArrayList<String>();
    for (Kept other : states) {
      if (mergedIds.contains(other.id())) {
        continue; // read before the write that deletes it
      }
      try {
        if (other.state().equals(Row.NO_STATE) || merge(other, merged.isEmpty(), wake)) {
          merged.add(other.id());
        }
      } catch (CodecException | RuntimeException e) {
        LOG.warn(
            "worker {}: cannot merge the unsaved state of node {}", other.name(), other.node(), e);
      }
      ports.listener().onMergeTried(other, merged.contains(other.id()));
    }
    mergedIds = Set.copyOf(Sets.union(mergedIds, Set.copyOf(merged)));
    return hasFailed() ? Optional.empty() : Optional.of(merged);
  }

  /** Returns whether this worker now has all that the other row had. */
  private boolean merge(Kept other, boolean isFirst, Runnable wake) throws CodecException {
    RowBytes theirs = RowBytes.decode(other.state());
    Mail mail = Mail.decode(theirs.mail());
    StateSnapshot state = StateSnapshot.of(theirs).orElse(null);
    if (state != null && server.isDeleted()) {
      server.revertTo(state); // a write wins against a deletion
      wake.run();
    } else if (state != null) {
      // If this worker has not changed since, the other state simply continues it.
      if (isFirst && server.isStarted() && other.baseHash() == activation.rowHash()) {
        server.adopt(state);
      } else if (!server.merge(state)) {
        return false;
      }
      row.onStarted(false);
    }
    if (mail.hasMessages() || !mail.lives().isEmpty()) {
      row.mail().mailbox.merge(mail);
      row.mail().setAlarm();
    }
    return !hasFailed();
  }

  Kept kept(ByteString unsaved, long baseHash) {
    Pid pid = process.pid();
    String id = Hashing.murmur3_32_fixed().hashString(pid.toString(), UTF_8).toString();
    return new Kept(
        type.alias(),
        activation.name(),
        id,
        pid.nodeName(),
        startMicros / 1_000,
        baseHash,
        unsaved);
  }

  // The name and the id

  private synchronized void takeName(long term) {
    Pid pid = process.pid();
    ports.listener().onNamed(activation, pid, term, startMicros);
    named = pid;
    if (activation.life().hasExited()) {
      releaseName();
    }
  }

  /** Passes the name to the process that has replaced a crashed one. */
  void onReplaced(ExitReason reason) {
    startMicros = Math.max(startMicros + 1, ports.clocks().micros().getAsLong());
    takeName(activation.ownership().term());
    ports.listener().onRestarted(activation, reason);
  }

  void releaseName() {
    releaseName(Optional.empty());
  }

  private synchronized void releaseName(Optional<Pid> successor) {
    Pid pid = named;
    if (pid != null) {
      named = null;
      ports.listener().onUnnamed(activation, pid, successor);
    }
  }

  void releaseId() {
    if (hasReservedId) {
      hasReservedId = false;
      ports.limits().releaseId(type);
    }
  }

  void onExit(Ending.Cause cause, ExitReason reason) {
    releaseName(reason instanceof ExitReason.Moved(Pid to) ? Optional.of(to) : Optional.empty());
    if (!hasFailed()) {
      ports.listener().onExited(activation, cause, reason, handlers.hasServed());
    }
  }

  void onGone(boolean isDeleted) {
    releaseName(); // a process that was killed in its start may have taken it late
    releaseId();
    if (isDeleted) {
      ports.listener().onDeleted(activation, report());
    }
  }
}
