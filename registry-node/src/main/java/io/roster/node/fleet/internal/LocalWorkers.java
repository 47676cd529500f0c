package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.internal.LocalWorker.Phase;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.RecordOperation;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workers' processes of this node: starts them, tells them what concerns them, and notes in the
 * table of wishes what becomes of them. Confined to the fleet's thread, but for {@link #receive},
 * {@link #joined} and {@link #nameTaken}.
 */
final class LocalWorkers {

  private static final Logger LOG = LoggerFactory.getLogger(LocalWorkers.class);

  private static final Duration CLOSE_AGAIN = Duration.ofSeconds(1);

  /** Merging the stores takes seconds after a split. */
  private static final Duration BRANCHES_MAX = Duration.ofSeconds(10);

  /** Within this time a node that was away has heard what others wish. */
  private static final Duration NEWS_MAX = Duration.ofSeconds(3);

  private final FleetContext parts;
  private final Moves moves;

  /** Has a worker's wish compared with its facts soon. */
  private final Consumer<ProcessName> wake;

  private final WorkerProcess.Home home;
  private final Epochs epochs;

  /** Changed by the fleet's thread alone. */
  private final ConcurrentHashMap<ProcessName, LocalWorker> byName = new ConcurrentHashMap<>();

  private long started;
  private int leftBehind;

  LocalWorkers(FleetContext parts, Moves moves, Consumer<ProcessName> wake) {
    this.parts = parts;
    this.moves = moves;
    this.wake = wake;
    this.home = new WorkerProcess.Home(parts.ports(), parts.links(), this::isDesired, this::told);
    this.epochs = new Epochs(parts.self());
  }

  Optional<LocalWorker> find(ProcessName name) {
    return Optional.ofNullable(byName.get(name));
  }

  Collection<LocalWorker> all() {
    return List.copyOf(byName.values());
  }

  /** How many workers have begun to act here without having moved. */
  long started() {
    return started;
  }

  /** How many workers ended because this node leaves. */
  int leftBehind() {
    return leftBehind;
  }

  void tell(LocalWorker worker, WorkerInput input) {
    WorkerProcess.tell(parts.ports().processes(), worker.pid, input);
  }

  // Starts

  /** Starts a worker, which acts once its record is open and its name leads to it. */
  void start(DesiredWorker wish) {
    WorkerType<?, ?, ?> type = parts.types().get(wish.workerType());
    if (type != null) {
      byName.put(wish.name(), spawn(wish, type, Optional.empty()));
    }
  }

  private <S, M, A> LocalWorker spawn(
      DesiredWorker wish, WorkerType<S, M, A> type, Optional<MoveMessage.Offer> offer) {
    var process = new WorkerProcess<>(wish, type, pid -> setup(wish, type, pid, offer), home);
    var options = StartOptions.DEFAULT.withMailboxMax(type.mailboxMax());
    // No supervisor: the fleet itself decides where a worker that ended starts again.
    Pid pid = process.begin(parts.ports().processes(), options).pid();
    parts
        .ports()
        .processes()
        .whenExited(
            pid,
            reason -> parts.post(() -> find(wish.name(), pid).ifPresent(w -> exited(w, reason))));
    return new LocalWorker(wish, type, process, pid, Phase.STARTING);
  }

  private WorkerSetup setup(
      DesiredWorker wish, WorkerType<?, ?, ?> type, Pid pid, Optional<MoveMessage.Offer> offer) {
    boolean keepsState =
        type.durability() instanceof Durability.EachAnswer
            || type.durability() instanceof Durability.Interval;
    return new WorkerSetup(
        wish.name(),
        pid,
        wish.generation(),
        wish.isNew() || !keepsState,
        type.durability(),
        epochs,
        this::canOtherStore,
        offer);
  }

  /** Any thread may ask. */
  private boolean isDesired(DesiredWorker worker) {
    return parts
        .table()
        .find(worker.name())
        .filter(wish -> wish.isDesired() && wish.generation() == worker.generation())
        .isPresent();
  }

  /** Any thread may ask. */
  private boolean canOtherStore(NodeId node) {
    return !node.equals(parts.self()) && parts.canStore(node);
  }

  private Optional<LocalWorker> find(ProcessName name, Pid pid) {
    return find(name).filter(worker -> worker.pid.equals(pid));
  }

  // Moves

  /** Has a worker move. */
  void move(LocalWorker worker, NodeId to) {
    if (worker.phase == Phase.UNREACHABLE) {
      // It has nothing to hand over.
      stop(worker, new ExitReason.Shutdown("belongs on node " + to), false);
      return;
    }
    worker.phase = Phase.LEAVING;
    worker.whyHere = "its move to " + to + " was not over";
    moves.leaves(worker, to.name(), parts.now());
    tell(worker, new WorkerInput.MoveTo(to));
  }

  /** Takes what the other node of a move says. Any thread may call. */
  void receive(NodeId from, MoveMessage message) {
    if (message instanceof MoveMessage.Offer offer) {
      parts.post(() -> offered(from, offer));
    } else {
      find(message.name()).ifPresent(worker -> tell(worker, new WorkerInput.Heard(from, message)));
    }
  }

  private void offered(NodeId from, MoveMessage.Offer offer) {
    Optional<LocalWorker> present = find(offer.name());
    if (present.isPresent()) {
      // Either it comes by this very offer, or it is about to end: the offer is repeated.
      tell(present.get(), new WorkerInput.Heard(from, offer));
      return;
    }
    Optional<DesiredWorker> wish =
        parts.table().find(offer.name()).filter(w -> w.continues(offer.generation()));
    WorkerType<?, ?, ?> type = wish.map(w -> parts.types().get(w.workerType())).orElse(null);
    if (type == null || parts.view().isLeaving()) {
      String reason = "node " + parts.selfName() + " cannot run it now";
      var refusal = new MoveMessage.Refused(offer.name(), offer.epoch(), reason);
      var _ = parts.links().send(from.name(), refusal);
      return;
    }
    LocalWorker worker = spawn(wish.get(), type, Optional.of(offer));
    worker.phase = Phase.ARRIVING;
    moves.arrives(worker, from.name(), parts.now());
    byName.put(worker.name(), worker);
  }

  void nodeDown(NodeId node) {
    for (LocalWorker worker : moves.underWay()) {
      if (worker.other.equals(node.name())) {
        tell(worker, new WorkerInput.NodeDown(node));
      }
    }
  }

  /** The store may have lost records. */
  void repaired(Predicate<ProcessName> affected) {
    byName.values().stream()
        .filter(worker -> affected.test(worker.name()))
        .forEach(worker -> tell(worker, new WorkerInput.Repaired()));
  }

  /** The record was joined with that of another part of the cluster. Any thread may call. */
  void joined(ProcessName name) {
    find(name).ifPresent(worker -> tell(worker, new WorkerInput.Repaired()));
  }

  /**
   * Another node is connected again, to this one or to the store: its processes that were replaced
   * now add their states to the records.
   */
  void lookForBranches() {
    parts.after(
        BRANCHES_MAX,
        () ->
            all().stream()
                .filter(worker -> !worker.type.durability().holdsAnswers())
                .forEach(worker -> tell(worker, new WorkerInput.Repaired())));
  }

  /** A name leads to {@code owner} now, or to nobody. Any thread may call. */
  void nameTaken(ProcessName name, Optional<Pid> owner) {
    find(name)
        .filter(worker -> !owner.equals(Optional.of(worker.pid)))
        .ifPresent(worker -> tell(worker, new WorkerInput.NameLost()));
  }

  // What becomes of them

  /** On the worker's thread. */
  private void told(ProcessName name, Pid pid, Event event) {
    parts.post(() -> find(name, pid).ifPresent(worker -> event(worker, event)));
  }

  private void event(LocalWorker worker, Event event) {
    switch (event) {
      case Event.Running() -> running(worker);
      case Event.Ignored() -> cannotRun(worker, new FleetMessage.Outcome.Ignored());
      case Event.StateLost() -> {
        // One that was stopped opens its record only to close it.
        if (worker.phase == Phase.STARTING && worker.wish.isDesired()) {
          LOG.warn("worker {}: its state cannot be reached, so it does not start", worker.name());
          worker.phase = Phase.UNREACHABLE;
        }
      }
      case Event.Elsewhere _ -> refused(worker);
      case Event.Finished() -> finished(worker);
      case Event.Replaced() -> {
        byName.remove(worker.name(), worker);
        close(worker, false);
        countIfLeftBehind(worker);
        moves.over(worker, "replaced", false, parts.now());
      }
      case Event.Moved _ -> {
        worker.isResident = false;
        worker.phase = Phase.STOPPING;
        parts.backOff().succeeded(worker.name());
        moves.over(worker, "moved", true, parts.now());
      }
      case Event.Stayed(String reason) -> {
        worker.phase = Phase.RUNNING;
        worker.whyHere = reason;
        backOff(worker);
        moves.over(worker, "stayed: " + reason, false, parts.now());
      }
      case Event.Opening _ ->
          throw new IllegalStateException("invariant: kept by the process: " + event);
    }
    wake.accept(worker.name());
  }

  private void running(LocalWorker worker) {
    worker.isResident = true;
    if (worker.phase == Phase.STARTING || worker.phase == Phase.UNREACHABLE) {
      started++;
    }
    if (worker.phase != Phase.STOPPING) {
      worker.phase = Phase.RUNNING;
    }
    moves.over(worker, "moved", true, parts.now());
    var _ = mark(worker, Status.STARTED);
  }

  /**
   * Its generation has ended. If it has never been started, either this node has not heard that it
   * was stopped, or the wish that was stopped is forgotten. Then this one is of a later generation.
   */
  private void finished(LocalWorker worker) {
    if (worker.phase == Phase.STARTING && worker.wish.isNew()) {
      refused(worker);
      parts.after(NEWS_MAX, () -> beginAgain(worker.wish));
    } else {
      worker.phase = Phase.STOPPING;
      var _ = mark(worker, Status.STOPPED);
    }
  }

  private void beginAgain(DesiredWorker wish) {
    if (parts.table().find(wish.name()).equals(Optional.of(wish))
        && parts.wishes().put(wish.later())) {
      parts.backOff().succeeded(wish.name());
      wake.accept(wish.name());
    }
  }

  private void refused(LocalWorker worker) {
    worker.phase = Phase.STOPPING;
    backOff(worker);
  }

  private void cannotRun(LocalWorker worker, FleetMessage.Outcome outcome) {
    worker.phase = Phase.STOPPING;
    if (mark(worker, Status.STOPPED)) {
      // Who hears of it may wish for the worker again at once, on any node.
      parts.wishes().flush();
      parts.firstStarts().tell(worker.wish, outcome);
    }
  }

  /** Notes how it stands with the generation of {@code worker}; returns whether that is news. */
  private boolean mark(LocalWorker worker, Status status) {
    return parts.wishes().put(worker.wish.with(status));
  }

  private void exited(LocalWorker worker, ExitReason heard) {
    // A process that ended before anybody watched it has no reason any more.
    ExitReason reason =
        heard instanceof ExitReason.NoProcess ? worker.process.end().orElse(heard) : heard;
    byName.remove(worker.name(), worker);
    boolean hasNeverRun =
        worker.phase == Phase.STARTING
            && worker.wish.status() == Status.WANTED
            && !reason.isRelinquished();
    boolean isForGood = hasNeverRun || worker.process.isFinal(reason);
    if (!(reason instanceof ExitReason.Moved)) {
      close(worker, isForGood);
    }
    if (reason instanceof ExitReason.NodeLeaving) {
      leftBehind++;
      parts.view().leave(parts.now());
    } else {
      countIfLeftBehind(worker);
    }
    moves.over(worker, reason.toString(), false, parts.now());
    switch (worker.phase) {
      case STARTING, UNREACHABLE -> {
        LOG.warn("worker {}: cannot start: {}", worker.name(), reason);
        backOff(worker);
        if (hasNeverRun) {
          cannotRun(worker, new FleetMessage.Outcome.Failed(reason.toString()));
        }
      }
      case RUNNING, LEAVING -> ended(worker, reason, isForGood);
      case ARRIVING, STOPPING -> {}
    }
    wake.accept(worker.name());
  }

  /**
   * Makes sure that the record of a process that has ended or makes way is closed: while this node
   * is up, nobody else could open it.
   */
  private void close(LocalWorker worker, boolean isForGood) {
    worker
        .process
        .epoch()
        .map(epoch -> new RecordOperation.Close(worker.name(), epoch, isForGood))
        .ifPresent(operation -> close(operation, parts.now()));
  }

  private void close(RecordOperation.Close operation, long endedNanos) {
    parts
        .ports()
        .records()
        .submit(
            operation,
            answer -> {
              if (operation.isToRepeat(answer, Duration.ofNanos(parts.now() - endedNanos))) {
                parts.after(CLOSE_AGAIN, () -> close(operation, endedNanos));
              }
            });
  }

  private void ended(LocalWorker worker, ExitReason reason, boolean isForGood) {
    if (isForGood) {
      var _ = mark(worker, Status.STOPPED);
    } else if (!reason.isRelinquished()) {
      backOff(worker);
    }
  }

  private void countIfLeftBehind(LocalWorker worker) {
    if (worker.isResident && parts.view().isLeaving()) {
      leftBehind++;
    }
  }

  private void backOff(LocalWorker worker) {
    Duration pause = parts.backOff().failed(worker.name(), parts.now());
    parts.after(pause, () -> wake.accept(worker.name()));
  }

  /** Ends a worker. */
  void stop(LocalWorker worker, ExitReason reason, boolean isForGood) {
    worker.phase = Phase.STOPPING;
    tell(worker, new WorkerInput.Stop(reason, isForGood));
  }
}
