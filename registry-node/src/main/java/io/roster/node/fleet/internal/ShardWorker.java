package io.roster.node.fleet.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ExitHook;
import io.roster.core.server.Follow;
import io.roster.core.server.Init;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.Restart;
import io.roster.core.time.Timers;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.codec.Snapshot;
import io.roster.net.internal.mail.MailMessage;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.shard.Cue;
import io.roster.node.fleet.internal.shard.Parcel;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.names.internal.WorkerNames;
import io.roster.node.quorum.internal.protocol.LeaseTiming;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process of a worker on a shard. It does what its {@link Slot} says. */
final class ShardWorker<S, M, A> extends ServerHost<S, M, A> implements Slot.Body, ExitHook {

  private static final Logger LOG = LoggerFactory.getLogger(ShardWorker.class);

  private static final Duration RELOAD_DELAY = Duration.ofSeconds(1);

  /** How long a move waits for the old process. A call with the default timeout outlasts it. */
  private static final Duration MOVE_EXIT_MAX = Duration.ofSeconds(3);

  private enum Control {
    NUDGE,
    /** The idle timeout may have passed. */
    IDLE,
    /** The heap is tight. */
    EVICT,
    /** A lost state may be back. */
    RELOAD,
    /** Follows all messages that the slot has delivered. */
    LAST
  }

  private record StopRequest(ExitReason reason) {}

  private final ShardHost host;
  private final Slot slot;
  private ByteString args = ByteString.EMPTY;
  private long startMicros;

  /** Whether the store had no state for it. */
  private boolean isNew;

  /** Whether the store had a state or the remains of one, so that the id is counted. */
  private boolean hadRow;

  /** Whether it refuses all messages, because its state is lost. */
  private boolean isUnreachable;

  /** Whether {@code init} has succeeded. */
  private boolean isPublished;

  /** Whether the slot knows that it runs. That waits for the continuation of {@code init}. */
  private boolean isStarted;

  /** Whether it was loaded only to expire. Its server starts if a message comes first. */
  private boolean isExpiring;

  private Set<String> mergedIds = Set.of();
  private @Nullable ExitReason stopRequest;

  /** After a failed start: what the callers hear whose messages it holds. */
  private @Nullable String refusal;

  /** The exit or move that follows {@link Control#LAST}. */
  private @Nullable Cue last;

  /** Why it cannot start. Empty if {@code init} has returned "ignore". */
  private volatile @Nullable String startFailure;

  private volatile List<Parcel> unhandled = List.of();
  private volatile Timers.@Nullable Scheduled idleTimer;
  private volatile boolean isNameReleased;
  private volatile boolean isExited;
  private volatile boolean isNudged;
  private volatile boolean isFlushSet;
  private volatile boolean hasIdSlot;
  private volatile long usedNanos;
  private volatile long weight;

  ShardWorker(ShardHost host, Slot slot, WorkerType<S, M, A> type) {
    super(host.runtime, host.office, slot.name(), type);
    this.host = host;
    this.slot = slot;
    usedNanos = system.ticker().nowNanos();
  }

  long usedNanos() {
    return usedNanos;
  }

  private boolean isDeclared() {
    return slot.lease().shard().isDeclared();
  }

  // The slot's body

  @Override
  public void nudge() {
    if (!isNudged) {
      isNudged = true;
      send(Control.NUDGE);
    }
  }

  @Override
  public void requestStop(ExitReason reason) {
    send(new StopRequest(reason));
  }

  /** Passivates a worker with an id, unless it has messages. */
  void evict() {
    send(Control.EVICT);
  }

  @Override
  public void release(long count) {
    output.release(count);
  }

  /** Between a process and its heir, messages are forwarded. */
  @Override
  public boolean isAlive() {
    Pid process = pid();
    return system.isAlive(process) || isInheriting || !process.equals(pid());
  }

  /** After a split, its name could otherwise hide that of a process with a lower term. */
  @Override
  public void onReplaced() {
    host.names.remove(name, pid());
  }

  @Override
  public void onQuorumLost() {
    onReplaced();
    Runnable end = () -> SignalGateway.of(system).terminate(pid(), Slot.QUORUM_LOST);
    var _ = fleet.part.after(LeaseTiming.GRACE, end);
  }

  @Override
  public void onCreated() {
    if (hasIdSlot) {
      hasIdSlot = false;
      host.idLimits.release(type);
    }
  }

  @Override
  public void onRejected(Change.Result result) {
    LOG.warn(
        result == Change.Result.CONFLICT
            ? "worker {}: its stored version has gone back, as after a restore; it starts again"
            : "worker {}: the store has refused its state; it starts again with the last one",
        name);
  }

  @Override
  public void onRemoved(boolean isDeleted) {
    onCreated();
    if (isDeleted) {
      host.running.forget(name);
    }
    String failure = startFailure;
    if (isDeleted && failure != null && isDeclared()) {
      host.names.reportStart(new ShardTraffic.FirstStart(name, generation(), 0, failure));
    }
  }

  private long generation() {
    return slot.lease().generation();
  }

  /** A declared worker stays only for its messages: callers would start it again and again. */
  @Override
  public Optional<ByteString> remainsOf(Snapshot last) {
    try {
      Mail mail =
          last instanceof RowSnapshot known
              ? known.mail
              : Mail.decode(RowBytes.decode(last.bytes()).mail());
      return mail.remains(fleet.ports.clock().millis())
          .filter(rest -> !isDeclared() || rest.hasMessages())
          .map(RowSnapshot::remainsOf);
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // a damaged row can be deleted
    }
  }

  @Override
  public Kept unsaved(ByteString state, long baseHash) {
    String id = Hashing.murmur3_32_fixed().hashString(pid().toString(), UTF_8).toString();
    return new Kept(type.alias(), name, id, fleet.self, startMicros / 1_000, baseHash, state);
  }

  // The process

  @Override
  void watch(Pid process) {
    if (!system.onExit(process, this)) {
      fleet.part.execute(() -> onExit(process, ExitReason.killed()));
    }
  }

  @Override
  public Optional<String> refuseChange(int bytesBefore, int bytesAfter) {
    return host.changes.refusal(bytesBefore, bytesAfter);
  }

  @Override
  boolean isControl(Object message) {
    return message instanceof Control
        || message instanceof StopRequest
        || message instanceof WorkerMail.Chore;
  }

  @Override
  void proceed(Object item) {
    switch (item) {
      case Control.NUDGE -> {
        isNudged = false;
        host.outage.reason().ifPresent(this::failDueCalls);
      }
      case Control.IDLE -> onIdleTimer();
      case Control.EVICT -> passivate();
      case Control.RELOAD -> slot.load();
      case Control.LAST -> leave(requireNonNull(last));
      case StopRequest(ExitReason reason) -> stopRequest = reason;
      case WorkerMail.Chore(Runnable task) -> task.run();
      default -> {}
    }
    if (last == null && !isInheriting && work(item) && held.size() > 0) {
      meter.hold(item);
    }
  }

  /** Takes steps until the slot says wait. Returns whether that is why it has returned. */
  private boolean work(Object item) {
    while (!hasCrashed() && !isExited) {
      if (isUnencoded && slot.wantsState()) {
        encodeState();
      }
      boolean needsRestart = isStarted && !server.isStarted() && !row.isDeleted && !isExpiring;
      WorkerMail mail = isStarted ? row.mailIfAny() : null;
      if (stopRequest != null && held.size() == 0 && !needsRestart) {
        stopOnRequest(stopRequest);
      }
      switch (slot.next(needsRestart || held.size() > 0 || (mail != null && mail.hasWork()))) {
        case Cue.Wait() when Slot.STOPPED.equals(stopRequest) -> stopOnRequest(Slot.STOPPED);
        case Cue.Wait() when isUnreachable -> {
          held.drain().forEach(call -> self.refuse(call, new ExitReason.StateUnreachable(name)));
          if (!passivate()) {
            return false;
          }
          isUnreachable = false;
        }
        case Cue.Wait() -> {
          if (mail != null && held.size() == 0) {
            endIfOver(mail);
          }
          return true;
        }
        case Cue.Start(Row stored) -> start(stored);
        case Cue.Serve() when needsRestart -> onStart(restartServer(args));
        case Cue.Serve() -> serveNext(item);
        case Cue.Merge(List<Kept> states) -> merge(states);
        case Cue end -> {
          last = end;
          send(Control.LAST);
          return false;
        }
      }
    }
    return false;
  }

  private void stopOnRequest(ExitReason reason) {
    stopRequest = null;
    slot.stop(reason, false);
  }

  @SuppressWarnings("ReferenceEquality") // two messages may be equal
  private void serveNext(Object arrived) {
    WorkerMail mail = row.mailIfAny();
    Object due = mail == null ? null : mail.takeDue();
    Object next = due == null ? held.next() : due;
    if (next == null) {
      if (mail != null && mail.takeChores()) {
        output.begin(handled + 1);
        endStep(null);
      }
      onHandled(null);
    } else if (WorkerMail.isMail(next) && !admit((Signal.Message) next)) {
      onHandled(null);
    } else if (row.isDeleted || isExpiring) {
      revive(next, due != null);
    } else {
      usedNanos = system.ticker().nowNanos();
      serve(next, next == arrived);
    }
  }

  /** Returns whether the server handles the message. */
  private boolean admit(Signal.Message message) {
    output.begin(handled + 1);
    WorkerMail.Verdict verdict = row.mail().admit(message.body());
    if (verdict == WorkerMail.Verdict.ANSWERED) {
      endStep(message);
    } else if (verdict == WorkerMail.Verdict.NOTED) {
      output.begin(handled); // what other threads send must not wait for a step that never ends
    }
    return verdict == WorkerMail.Verdict.RUN;
  }

  /** A message starts the server of a deleted or expiring id, and is then its first. */
  private void revive(Object item, boolean isDue) {
    Optional<String> refusal =
        isDeclared()
            ? Optional.of("worker " + name + " has ended")
            : isExpiring ? Optional.empty() : refuseNewId();
    output.begin(handled + 1);
    if (refusal.isEmpty()) {
      var _ = row.mail().desk.undo();
      if (!isDue) {
        held.putBack(item);
      }
      launch(Optional.ofNullable(isExpiring ? server.good() : null));
    } else if (isDeclared() && item instanceof Signal.Message(MailMessage.Post post, _, _, _)) {
      var _ = row.mail().desk.undo();
      row.mail().answer(post.replyTo().alias(), MailMessage.Answer.MISSING);
      endStep(item);
      onHandled(null);
    } else {
      refuse(item, refusal.get());
    }
  }

  /** Deletes a state that has expired, and ends the process of a deleted worker that is done. */
  private void endIfOver(WorkerMail mail) {
    boolean hasEnded =
        isDeclared() ? row.isDeleted && !mail.desk.mail().hasMessages() : mail.hasEnded();
    boolean isDone =
        hasEnded || ((row.isDeleted || isExpiring) && !isDeclared() && !mail.isDueSoon());
    if (isDone && (isFrozen() || !end(hasEnded))) {
      mail.poll();
    }
  }

  /** A handler can outlast its killed process, so two threads may call it. */
  private void weigh(long bytes) {
    if (bytes != weight || bytes == 0) {
      synchronized (runs) {
        long next = isExited ? 0 : bytes;
        host.heap.add(next - weight);
        weight = next;
      }
    }
  }

  private Snapshot state() {
    return row.snapshot();
  }

  @Override
  void onHandled(@Nullable ExitReason stop) {
    weigh(HeapWatch.bytesOf(state()));
    if (!type.durability().holdsAnswers()) {
      output.release(handled);
    }
    if (stop != null) {
      slot.handledLast(handled, state(), stop, isFinal(stop));
    } else if (isStarted) {
      slot.handled(handled, state());
    } else {
      isStarted = true;
      slot.started(handled, state());
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null) {
      mail.setAlarm();
    }
    if (type.durability() instanceof Durability.Interval(Duration interval) && !isFlushSet) {
      isFlushSet = true;
      var _ =
          system
              .timers()
              .after(
                  interval,
                  () -> {
                    isFlushSet = false;
                    slot.flush();
                  });
    }
  }

  @Override
  void onUnencoded() {
    slot.fallBehind();
  }

  @Override
  void onEncoded() {
    slot.caughtUp(state());
  }

  @Override
  void onStop(ExitReason reason) {
    if (hasFailedToStart) {
      failStart(reason, WorkerFailures.describe(reason));
    } else {
      slot.stop(reason, isFinal(reason));
    }
  }

  // Starts

  private void start(Row loaded) {
    args = isDeclared() ? loaded.args() : host.types.emptyArgs();
    hadRow = loaded.state().isPresent() || loaded.isLost();
    isNew = !hadRow;
    startMicros = ShardLoop.nowMicros();
    boolean isLost = loaded.isLost() || loaded.state().equals(Optional.of(Row.LOST_STATE));
    if (isLost && (needsState() || loaded.equals(Row.LOST_WITH_ARGS))) {
      awaitState();
      return;
    }
    isUnreachable = false;
    var bytes =
        loaded.state().filter(it -> type.isMovable() && !isLost && !it.equals(Row.NO_STATE));
    boolean wasDeleted = bytes.filter(RowBytes::isDeleted).isPresent();
    if (hadRow && !wasDeleted && !slot.hasMoved() && type.restart() == Restart.TEMPORARY) {
      slot.stop(Slot.STOPPED, true); // it has had its one run
      return;
    }
    Optional<StateSnapshot> stored;
    try {
      stored = bytes.flatMap(row::load);
    } catch (IllegalArgumentException e) {
      failStart(new ExitReason.Crashed(e.toString()), String.valueOf(e.getMessage()));
      return;
    }
    isNew |= wasDeleted;
    if (slot.hasMoved()) {
      // Their callers have followed the move, with monitors that do not look like those of calls.
      held.messages().forEach(message -> calls.callerOf(message).ifPresent(calls));
    }
    // The wake after a split is for the merge, which creates the id if the other side has a state.
    if (staysDeleted(wasDeleted) || (wasDeleted && !loaded.kept().isEmpty())) {
      row.isDeleted = true;
      var _ = row.mail();
      onHandled(null);
      return;
    }
    if (stored.isPresent() && isOnlyDueToExpire()) {
      isExpiring = true;
      server.revertTo(stored.get());
      if (!isFrozen()) {
        row.mail().desk.touch(false); // a deploy may have changed the expiry
      }
      onHandled(null);
      return;
    }
    Optional<String> excess = isNew && !isDeclared() ? refuseNewId() : Optional.empty();
    if (excess.isPresent()) {
      refuseStart(new ExitReason.Shutdown(excess.get()), excess.get(), false);
    } else {
      launch(stored);
    }
  }

  private boolean isOnlyDueToExpire() {
    WorkerMail mail = row.mailIfAny();
    return mail != null
        && !mail.desk.mail().hasMessages()
        && mail.isDueSoon()
        && !isDeclared()
        && !slot.hasWake();
  }

  /** Mail creates an id only once its desk has admitted it: it may be a late copy. */
  private boolean staysDeleted(boolean wasDeleted) {
    if (isDeclared()) {
      return wasDeleted;
    }
    return isNew && !slot.hasWake() && held.messages().allMatch(WorkerMail::isMail);
  }

  private Optional<String> refuseNewId() {
    Optional<String> excess = refuseChange(0, 1);
    if (excess.isEmpty() && type.hasIdsMax() && !hadRow) {
      excess = host.idLimits.acquire(type);
      hasIdSlot = excess.isEmpty();
    }
    return excess;
  }

  private void launch(Optional<StateSnapshot> stored) {
    row.isDeleted = false;
    isExpiring = false;
    Init<S> init = startServer(args, stored);
    if (!system.isAlive(pid())) {
      isExited = true; // killed meanwhile
      return;
    }
    if (init instanceof Init.Ok<S>) {
      publish();
      host.running.onStarted(slot, !isNew);
      if (isNew && isDeclared()) {
        host.names.reportStart(new ShardTraffic.FirstStart(name, generation(), pid().serial(), ""));
      }
      type.idleTimeout().filter(_ -> !isDeclared()).ifPresent(this::setIdleTimer);
    }
    onStart(init);
  }

  /** The others start without their latest state after a crash anyway. */
  private boolean needsState() {
    return type.durability().holdsAnswers() || type.durability() instanceof Durability.Interval;
  }

  /** A declared worker takes its name meanwhile, so that its callers learn the reason. */
  private void awaitState() {
    if (!isUnreachable && isDeclared()) {
      LOG.warn("worker {}: its state cannot be reached", name);
      host.names.add(new WorkerNames.Update(name, pid().serial(), 0, startMicros));
    }
    isUnreachable = true;
    idleTimer = system.timers().after(RELOAD_DELAY, () -> send(Control.RELOAD));
    slot.unreachable();
  }

  private void onStart(Init<S> init) {
    switch (init) {
      case Init.Ok<S>(S _, Follow.Continue _) -> serve(requireNonNull(held.next()), true);
      case Init.Ok<S> _ -> onHandled(null);
      case Init.Ignore<S>() -> {
        startFailure = "";
        refuseStart(ExitReason.normal(), "its init returned ignore", !isNew || isDeclared());
      }
      case Init.Stop<S>(ExitReason reason) -> failStart(reason, WorkerFailures.describe(reason));
      case Init.Fail<S>(ExitReason reason) -> failStart(reason, WorkerFailures.describe(reason));
    }
  }

  private void failStart(ExitReason reason, String why) {
    boolean hasNeverRun = isNew && !isPublished;
    hasFailedToStart = true;
    startFailure = reason.toString();
    LOG.warn("worker {}: cannot start: {}", name, why);
    host.running.onFailedStart(slot, why, hasNeverRun);
    if (hasNeverRun && isDeclared()) {
      var failed = new ShardTraffic.StartFailed(name, generation(), reason.toString());
      host.links.announce(failed);
    }
    refuseStart(reason, why, isDeclared() && !hasNeverRun && type.restart() == Restart.TEMPORARY);
  }

  private void refuseStart(ExitReason reason, String why, boolean isFinal) {
    var failure = Shard.cannotStart(name, why);
    refusal = failure.detail();
    slot.failStart(reason, isFinal, failure);
  }

  private void publish() {
    isPublished = true;
    Pid process = pid();
    host.names.add(
        new WorkerNames.Update(name, process.serial(), slot.lease().term(), startMicros));
    if (!system.isAlive(process)) {
      host.names.remove(name, process); // it was killed before it had the name
    }
  }

  @Override
  void onRestart(ExitReason reason) {
    startMicros = Math.max(startMicros + 1, ShardLoop.nowMicros());
    publish();
    host.running.onRestarted(slot, reason);
  }

  /** If this worker has not changed since, the other state simply continues it. */
  private void merge(List<Kept> states) {
    encodeState();
    if (isExpiring) {
      launch(Optional.ofNullable(server.good()));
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
        LOG.warn("worker {}: cannot merge the unsaved state of node {}", name, other.node(), e);
      }
    }
    mergedIds = Set.copyOf(Sets.union(mergedIds, Set.copyOf(merged)));
    if (!hasFailedToStart) {
      slot.merged(merged, state());
    }
  }

  /** Returns whether this worker now has all that the other row had. */
  private boolean merge(Kept other, boolean isFirst) throws CodecException {
    RowBytes theirs = RowBytes.decode(other.state());
    Mail mail = Mail.decode(theirs.mail());
    StateSnapshot state = StateSnapshot.of(theirs).orElse(null);
    if (state != null && row.isDeleted) {
      launch(Optional.of(state)); // a write wins against a deletion
    } else if (state != null) {
      if (isFirst && server.isStarted() && other.baseHash() == slot.stateHash()) {
        server.adopt(state);
      } else if (!server.merge(state)) {
        return false;
      }
      row.onStarted(false);
    }
    if (mail.hasMessages()) {
      row.mail().desk.merge(mail);
      row.mail().setAlarm();
    }
    return !hasFailedToStart;
  }

  // Passivation

  private void setIdleTimer(Duration delay) {
    idleTimer = system.timers().after(delay, () -> send(Control.IDLE));
  }

  private void onIdleTimer() {
    Duration timeout = type.idleTimeout().orElseThrow();
    Duration rest = timeout.minusNanos(system.ticker().nowNanos() - usedNanos);
    if (rest.isPositive()) {
      setIdleTimer(rest);
    } else if (row.mailIfAny() != null && row.mail().isDueSoon()) {
      setIdleTimer(Comparators.max(timeout, Duration.ofMillis(Alarms.AHEAD_MILLIS)));
    } else if (!passivate()) {
      setIdleTimer(Comparators.min(timeout, Duration.ofSeconds(1)));
    }
  }

  private boolean passivate() {
    if (isDeclared() || !end(false)) {
      return false;
    }
    if (!hosted.timerMessages().isEmpty()) {
      office.onFleetingTimer(type);
    }
    if (PublicationTap.of(system).isSubscriber(pid())) {
      office.onFleetingSubscription(type);
    }
    return true;
  }

  /** Exits, unless it has messages. */
  private boolean end(boolean deletes) {
    if (!slot.passivate(() -> held.size() == 0 && hosted.isMailboxEmpty(), deletes)) {
      return false;
    }
    host.names.remove(name, pid()); // early, because a message to its pid could be lost
    isNameReleased = true;
    return true;
  }

  /** While the store is away, callers learn that just before their timeouts. */
  private void failDueCalls(String outage) {
    for (Signal.Message call : held.remove(ShardWorker::isDueCall)) {
      fleet.probes.refuse(OpenCalls.addressOf(requireNonNull(call.monitor())), outage);
    }
    for (Signal.Message call : output.messages()) {
      Ref monitor = call.monitor();
      if (monitor != null && isDueCall(call) && hosted.isAwaited(monitor)) {
        var reason = new ExitReason.Crashed("the call may have run: " + outage);
        calls.fail(hosted, OpenCalls.addressOf(monitor), reason);
      }
    }
    if (!isStarted && !slot.hasMoved()) {
      var _ = passivate(); // otherwise an outage would collect a process for every id
    }
  }

  private static boolean isDueCall(Signal.Message message) {
    return message.monitor() != null && Parcels.isDue(message.deadlineNanos());
  }

  // The exit

  private void leave(Cue end) {
    if (end instanceof Cue.Move(Pid to)) {
      held.drain().forEach(message -> host.parcels.forward(slot.lease(), to, message));
      exitReason = new ExitReason.Moved(to);
      awaitExit(new ExitReason.Moved(to));
    } else if (end instanceof Cue.Exit exit) {
      output.forget(exit.uncertain()).forEach(call -> self.refuse(call, WRITE_UNCERTAIN));
      var parcels = new ArrayList<Parcel>();
      for (Signal.Message done : output.drop(0)) {
        boolean isCall = done.monitor() != null || done.hasDeadline();
        if (isCall && (done.monitor() == null || slot.takesParcels())) {
          self.refuse(done, WRITE_UNCERTAIN);
        } else {
          passOn(done, exit, true).ifPresent(parcels::add);
        }
      }
      var _ = held.keepOnlyOthers();
      held.drain().forEach(message -> passOn(message, exit, false).ifPresent(parcels::add));
      unhandled = parcels;
      exitReason = exit.reason();
    }
  }

  /** The successor starts when the slot ends. A watch fires after the names are released. */
  private void awaitExit(ExitReason.Moved reason) {
    Timers.Scheduled limit = fleet.part.after(MOVE_EXIT_MAX, () -> abandon(reason));
    system
        .watchExit(pid())
        .whenExited(
            _ -> {
              var _ = limit.cancel();
              killChildren();
              slot.exited(reason, false, List.of());
            });
  }

  private void abandon(ExitReason.Moved reason) {
    fleet.warnings.warnOnce(
        type.alias(),
        "slow exit",
        () ->
            "worker %s moved, and its terminate or its children took more than %d s. Its successor starts meanwhile"
                .formatted(name, MOVE_EXIT_MAX.toSeconds()));
    killChildren();
    hosted.abandon(reason);
  }

  private void killChildren() {
    StartChildren begun = children;
    if (begun != null) {
      begun.kill();
    }
  }

  @Override
  public void terminate(ExitReason reason, Object unused) throws Exception {
    try {
      super.terminate(reason, unused);
    } finally {
      StartChildren begun = children;
      if (begun != null && last instanceof Cue.Move) {
        begun.stop(MOVE_EXIT_MAX);
      }
    }
  }

  /** As in OTP, a process that has stopped itself loses its casts. */
  private Optional<Parcel> passOn(Signal.Message message, Cue.Exit exit, boolean wasHandled) {
    String why = refusal;
    if (why != null && (message.monitor() != null || message.hasDeadline())) {
      calls.callerOf(message).ifPresent(call -> fleet.probes.refuse(call, why));
      return Optional.empty();
    }
    boolean keepsCasts = exit.isReplaced() || exit.reason().equals(Slot.PASSIVATED);
    return message.monitor() != null || keepsCasts
        ? host.parcels.takeBack(slot, message, wasHandled)
        : Optional.empty();
  }

  /** Another process may run already, and this one may have a state that was not stored. */
  @Override
  boolean maySendAtExit(ExitReason reason) {
    return last == null || (last instanceof Cue.Exit exit && !exit.isReplaced());
  }

  @Override
  public void onExit(Pid process, ExitReason reason) {
    if (!process.equals(pid())) {
      return;
    }
    isExited = true;
    weigh(0);
    Timers.Scheduled timer = idleTimer;
    if (timer != null) {
      var _ = timer.cancel();
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null) {
      mail.cancelAlarm();
    }
    if (!isNameReleased) {
      switch (reason) {
        case ExitReason.Moved(Pid successor) -> host.names.removeMoved(name, process, successor);
        default -> host.names.remove(name, process);
      }
    }
    if (!hasFailedToStart) {
      host.running.onExited(slot, reason, hasServed);
    }
    if (!(exitReason instanceof ExitReason.Moved && last instanceof Cue.Move)) {
      slot.exited(reason, isFinal(reason), unhandled);
    }
  }
}
