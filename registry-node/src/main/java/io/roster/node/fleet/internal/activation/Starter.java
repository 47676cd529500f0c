package io.roster.node.fleet.internal.activation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.server.Follow;
import io.roster.core.server.Init;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.Restart;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the server of an activation from its row, and holds the worker's name while it runs.
 * Confined to the process, except for the methods that release something or report its end.
 */
final class Starter<S> {
  private static final Logger LOG = LoggerFactory.getLogger(Starter.class);
  private static final Duration RELOAD_DELAY = Duration.ofSeconds(1);

  /** What there has been of the worker. */
  private enum Past {
    NOTHING,
    /** It was deleted, but its row is left, so its id is counted. */
    REMAINS,
    /** This activation has created it. */
    CREATED,
    STORED
  }

  /**
   * A start that has not succeeded.
   *
   * @param refusal what the callers get
   * @param report what a declarer gets; it has no text for "ignore", and is absent for a limit
   */
  private record Failure(String refusal, Optional<String> report) {}

  private final WorkerLoop<S> loop;
  private Past past = Past.NOTHING;
  private ByteString args = ByteString.EMPTY;
  private long startMicros;
  private Set<String> mergedIds = Set.of();
  private volatile @Nullable Failure failure;

  /** The process that has the worker's name. Guarded by this. */
  private @Nullable Pid named;

  /** Whether it has reserved a place among the limited ids of its type. */
  private volatile boolean hasReservedId;

  Starter(WorkerLoop<S> loop) {
    this.loop = loop;
  }

  void start(NextStep.Start step) {
    Activation worker = loop.activation;
    Row loaded = step.row();
    args = worker.isDeclared() ? loaded.args() : loop.ports.codec().noArgs();
    past = loaded.state().isPresent() || loaded.isLost() ? Past.STORED : Past.NOTHING;
    startMicros = loop.ports.clocks().micros().getAsLong();
    boolean isLost = loaded.isLost() || loaded.state().equals(Optional.of(Row.LOST_STATE));
    if (isLost && (needsState() || loaded.equals(Row.LOST_WITH_ARGS))) {
      awaitState(step.isRetry());
      return;
    }
    var bytes =
        loaded.state().filter(it -> loop.type.isMovable() && !isLost && !it.equals(Row.NO_STATE));
    boolean wasDeleted = bytes.filter(RowBytes::isDeleted).isPresent();
    if (past == Past.STORED
        && !wasDeleted
        && !worker.hasMoved()
        && loop.type.restart() == Restart.TEMPORARY) {
      worker.stop(Ending.STOPPED, true); // it has had its one run
      return;
    }
    try {
      loop.server.revertTo(bytes.flatMap(loop.row::load).orElse(null));
    } catch (IllegalArgumentException e) {
      fail(new ExitReason.Crashed(e.toString()), String.valueOf(e.getMessage()));
      return;
    }
    past = wasDeleted ? Past.REMAINS : past;
    if (worker.hasMoved()) {
      // Their callers have followed the move, with monitors that do not look like those of calls.
      CallerPort callers = loop.process.callers();
      loop.held
          .messages()
          .forEach(message -> callers.callerOf(message).ifPresent(callers::onRestored));
    }
    launchIfNeeded(loaded);
  }

  /** The others start without their latest state after a crash anyway. */
  private boolean needsState() {
    return loop.type.durability().holdsAnswers()
        || loop.type.durability() instanceof Durability.Interval;
  }

  /** A declared worker takes its name meanwhile, so that its callers learn the reason. */
  private void awaitState(boolean isRetry) {
    if (!isRetry && loop.activation.isDeclared()) {
      LOG.warn("worker {}: its state cannot be reached", loop.activation.name());
      takeName(0);
    }
    loop.setReloadTimer(RELOAD_DELAY);
    loop.activation.onUnreachable();
  }

  private void launchIfNeeded(Row loaded) {
    if (past == Past.STORED ? needsNoServer() : staysDeleted(loaded)) {
      DurableMailbox mailbox = loop.row.mail().mailbox;
      if (past == Past.STORED && !loop.isFrozen()) {
        mailbox.touch(false); // a deploy may have changed the expiry
      }
      loop.activation.enter(Life.DORMANT);
      loop.endStep();
    } else {
      refuseNewId()
          .ifPresentOrElse(
              excess -> refuse(new ExitReason.Shutdown(excess), excess, Optional.empty(), false),
              this::launch);
    }
  }

  /** Whether it has started only to expire, or to fill its view. */
  private boolean needsNoServer() {
    WorkerMail mail = loop.row.mailIfAny();
    boolean isChore =
        (mail != null && mail.isDueSoon())
            ? !mail.mailbox.mail().hasMessages()
            : loop.held.size() == 1
                && loop.held.messages().anyMatch(it -> it.body() instanceof MailMessage.FillView);
    return isChore
        && !loop.activation.isDeclared()
        && !loop.activation.hasWake()
        && !(loop.activation.hasMoved() && loop.ports.listener().isNamed(loop.activation));
  }

  /** Mail creates an id only once it has been admitted, because it may be a late copy. */
  private boolean staysDeleted(Row loaded) {
    if (loop.activation.isDeclared()) {
      return past == Past.REMAINS;
    }
    // The wake after a split is for the merge, which creates the id if the other side has a state.
    return (past == Past.REMAINS && !loaded.kept().isEmpty())
        || (!loop.activation.hasWake() && loop.held.hasOnlyMail());
  }

  private Optional<String> refuseNewId() {
    if (past == Past.STORED || loop.activation.isDeclared()) {
      return Optional.empty();
    }
    Optional<String> excess = loop.ports.limits().refuseChange(0, 1);
    if (excess.isEmpty() && loop.type.hasIdsMax() && past == Past.NOTHING) {
      excess = loop.ports.limits().acquireId(loop.type);
      hasReservedId = excess.isEmpty();
    }
    return excess;
  }

  /** Starts the server of a dormant id for a message, which is then its first. */
  void startFor(Object item, boolean isDue) {
    boolean hasEnded = loop.activation.isDeclared();
    Optional<String> refusal =
        hasEnded ? Optional.of("worker " + loop.activation.name() + " has ended") : refuseNewId();
    WorkerMail mail = loop.row.mail();
    loop.beginOutput();
    if (refusal.isEmpty()) {
      var _ = mail.mailbox.undo();
      if (!isDue) {
        loop.held.putBack(item);
      }
      launchDormant();
    } else if (hasEnded && item instanceof Signal.Message(MailMessage.Post post, _, _, _)) {
      var _ = mail.mailbox.undo();
      mail.answer(post.replyTo().alias(), MailMessage.Answer.MISSING);
      loop.endOutput(item);
      loop.endStep();
    } else {
      loop.handlers.refuse(item, Origin.OTHERS, refusal.get());
    }
  }

  private void launchDormant() {
    loop.activation.enter(Life.STARTING);
    launch();
  }

  private void launch() {
    Init<S> init = loop.handlers.runStart(args);
    if (loop.process.isKilled()) {
      return;
    }
    if (init instanceof Init.Ok<S>) {
      past = past == Past.STORED ? past : Past.CREATED;
      takeName(loop.activation.ownership().term());
      loop.ports.listener().onStarted(loop.activation, past == Past.CREATED);
      loop.type
          .idleTimeout()
          .filter(_ -> !loop.activation.isDeclared())
          .ifPresent(loop::setIdleTimer);
    }
    onResult(init);
  }

  /** Starts the server in the process that has replaced a crashed one. */
  void restart() {
    loop.process.callers().forgetRestored();
    onResult(loop.handlers.runStart(args));
  }

  private void onResult(Init<S> init) {
    switch (init) {
      case Init.Ok<S>(S _, Follow follow) -> {
        loop.activation.enter(Life.SERVING);
        loop.handlers.followStart(follow);
      }
      case Init.Ignore<S>() ->
          refuse(
              ExitReason.normal(),
              "its init returned ignore",
              Optional.of(""),
              past == Past.STORED || loop.activation.isDeclared());
      case Init.Stop<S>(ExitReason reason) -> fail(reason);
      case Init.Fail<S>(ExitReason reason) -> fail(reason);
    }
  }

  /** The start has failed, or what it has set off. */
  void fail(ExitReason reason) {
    fail(reason, Ending.describe(reason));
  }

  private void fail(ExitReason reason, String why) {
    boolean hasNeverRun = past == Past.NOTHING || past == Past.REMAINS;
    boolean deletes =
        loop.activation.isDeclared() && !hasNeverRun && loop.type.restart() == Restart.TEMPORARY;
    loop.ports.listener().onFailedStart(loop.activation, reason, why, hasNeverRun);
    refuse(reason, why, Optional.of(reason.toString()), deletes);
  }

  private void refuse(ExitReason reason, String why, Optional<String> report, boolean deletes) {
    var notSent = Activation.cannotStart(loop.activation.name(), why);
    failure = new Failure(notSent.detail(), report);
    loop.activation.failStart(reason, deletes, notSent);
  }

  /** After a start without success: what the callers of its held messages get. */
  Optional<String> refusal() {
    return Optional.ofNullable(failure).map(Failure::refusal);
  }

  private Optional<String> report() {
    return Optional.ofNullable(failure).flatMap(Failure::report);
  }

  private boolean hasFailed() {
    return report().filter(text -> !text.isEmpty()).isPresent();
  }

  // States from the other side of a split

  void merge(List<Kept> states) {
    loop.row.encodeState();
    if (!loop.server.isStarted() && !loop.server.isTerminated() && !loop.row.isDeleted()) {
      launchDormant();
    }
    var merged = new ArrayList<String>();
    for (Kept other : states) {
      if (mergedIds.contains(other.id())) {
        continue; // read before the write that deletes it
      }
      try {
        if (other.state().equals(Row.NO_STATE) || merge(other, merged.isEmpty())) {
          merged.add(other.id());
        }
      } catch (CodecException | RuntimeException e) {
        LOG.warn(
            "worker {}: cannot merge the unsaved state of node {}", other.name(), other.node(), e);
      }
    }
    mergedIds = Set.copyOf(Sets.union(mergedIds, Set.copyOf(merged)));
    if (!hasFailed()) {
      loop.activation.onMerged(merged, loop.row.snapshot());
    }
  }

  /** Returns whether this worker now has all that the other row had. */
  private boolean merge(Kept other, boolean isFirst) throws CodecException {
    RowBytes theirs = RowBytes.decode(other.state());
    Mail mail = Mail.decode(theirs.mail());
    StateSnapshot state = StateSnapshot.of(theirs).orElse(null);
    if (state != null && loop.row.isDeleted()) {
      loop.server.revertTo(state); // a write wins against a deletion
      launchDormant();
    } else if (state != null) {
      // If this worker has not changed since, the other state simply continues it.
      if (isFirst && loop.server.isStarted() && other.baseHash() == loop.activation.rowHash()) {
        loop.server.adopt(state);
      } else if (!loop.server.merge(state)) {
        return false;
      }
      loop.row.onStarted(false);
    }
    if (mail.hasMessages() || !mail.lives().isEmpty()) {
      loop.row.mail().mailbox.merge(mail);
      loop.row.mail().setAlarm();
    }
    return !hasFailed();
  }

  /** Describes an unsaved row, for the next owner to merge. */
  Kept kept(ByteString row, long baseHash) {
    Pid pid = loop.process.pid();
    String id = Hashing.murmur3_32_fixed().hashString(pid.toString(), UTF_8).toString();
    return new Kept(
        loop.type.alias(),
        loop.activation.name(),
        id,
        pid.nodeName(),
        startMicros / 1_000,
        baseHash,
        row);
  }

  // The name and the id

  private synchronized void takeName(long term) {
    Pid pid = loop.process.pid();
    loop.ports.listener().onNamed(loop.activation, pid, term, startMicros);
    named = pid;
    if (loop.activation.life().hasExited()) {
      releaseName();
    }
  }

  /** Passes the name to the process that has replaced a crashed one. */
  void onReplaced(ExitReason reason) {
    startMicros = Math.max(startMicros + 1, loop.ports.clocks().micros().getAsLong());
    takeName(loop.activation.ownership().term());
    loop.ports.listener().onRestarted(loop.activation, reason);
  }

  void releaseName() {
    releaseName(Optional.empty());
  }

  private synchronized void releaseName(Optional<Pid> successor) {
    Pid pid = named;
    if (pid != null) {
      named = null;
      loop.ports.listener().onUnnamed(loop.activation, pid, successor);
    }
  }

  void releaseId() {
    if (hasReservedId) {
      hasReservedId = false;
      loop.ports.limits().releaseId(loop.type);
    }
  }

  void onExit(ExitReason reason) {
    releaseName(reason instanceof ExitReason.Moved(Pid to) ? Optional.of(to) : Optional.empty());
    if (!hasFailed()) {
      loop.ports.listener().onExited(loop.activation, reason, loop.handlers.hasServed());
    }
  }

  void onGone(boolean isDeleted) {
    releaseName(); // a process that was killed in its start may have taken it late
    releaseId();
    if (isDeleted) {
      loop.ports.listener().onDeleted(loop.activation, report());
    }
  }
}
