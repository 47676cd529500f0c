package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.machine.Machine;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.Backlog;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.RecordOperation.Open;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.internal.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of one worker process. {@code docs/FLEET.md} lists the phases and transitions.
 *
 * <p>Safety depends only on the record: only the latest epoch can write or confirm, and with {@code
 * EachAnswer} all output waits for that. Names, moves and timeouts affect only how soon a worker
 * runs again. In any uncertain case the machine confirms its epoch, and exits if there is a later
 * one.
 */
public final class WorkerMachine implements Machine<WorkerInput, WorkerEffect> {

  /** The exit reason of an idle worker. Its state stays stored. */
  public static final ExitReason PASSIVATED = new ExitReason.Shutdown("passivated");

  private static final long RETRY_NANOS = 250_000_000;

  /** Messages that are already in transit to the old process arrive within this time. */
  private static final long IN_TRANSIT_NANOS = 20_000_000;

  private final WorkerSetup setup;
  private final RecordKeeper keeper;
  private final Arrival arrival;
  private final Departure departure;
  private List<WorkerEffect> out = new ArrayList<>();
  private Phase phase = Phase.OPENING;
  private long now;

  /** When the phase began, or last made progress. */
  private long sinceNanos;

  private long retryNanos = NEVER;

  private boolean isEncoding;

  private String abortReason = "";

  private WorkerInput.@Nullable Stop stop;

  public WorkerMachine(WorkerSetup setup) {
    this.setup = setup;
    this.keeper = new RecordKeeper(setup);
    this.arrival = new Arrival(setup);
    this.departure = new Departure(setup);
  }

  public Phase phase() {
    return phase;
  }

  @Override
  public long wakeNanos() {
    if (phase == Phase.EXITED) {
      return NEVER;
    }
    boolean mayWriteNow = phase.mayWrite() && !keeper.isWaiting();
    long writeNanos = mayWriteNow ? keeper.dueNanos() : NEVER;
    long phaseNanos = Math.min(retryNanos, setup.deadlineNanos(phase, sinceNanos));
    return Math.min(phaseNanos, Math.min(writeNanos, keeper.retryNanos()));
  }

  @Override
  public List<WorkerEffect> handle(WorkerInput input, long nowNanos) {
    now = nowNanos;
    out = new ArrayList<>();
    if (phase != Phase.EXITED) {
      dispatch(input);
      advance();
    }
    return out;
  }

  private void dispatch(WorkerInput input) {
    switch (input) {
      case WorkerInput.Start() -> {
        open(arrival.offer().map(Offer::epoch), arrival.offer().map(Offer::version).orElse(0L));
        if (!setup
            .desired()
            .isDesired()) { // it starts only to end its record, and has no arguments
          stop(new WorkerInput.Stop(new ExitReason.Shutdown("no longer desired"), true));
        }
      }
      case WorkerInput.Answered(var answer) ->
          keeper.answered().ifPresent(operation -> onAnswered(operation, answer));
      case WorkerInput.Loaded(var state) -> onLoaded(state);
      case WorkerInput.Ignored() -> {
        out.add(new Event.Ignored());
        stop(new WorkerInput.Stop(new ExitReason.Shutdown("init returned ignore"), true));
      }
      case WorkerInput.NameRegistered() -> onNameRegistered();
      case WorkerInput.NameLost() -> onNameLost();
      case WorkerInput.Handled(long count) -> onHandled(count);
      case WorkerInput.Restarted() -> {
        if (phase.isServing()) {
          enter(Phase.RUNNING);
          registerName();
        }
      }
      case WorkerInput.Encoded(var state) -> {
        isEncoding = false;
        if (phase == Phase.REPLACED) {
          keeper.branch(state).ifPresent(this::submit);
        } else {
          submit(keeper.write(state, now));
        }
      }
      case WorkerInput.Merged(var merged, var kept) -> keeper.merged(merged, kept);
      case WorkerInput.MoveTo(NodeId to) -> moveTo(to);
      case WorkerInput.FromPeer(NodeId from, MoveMessage message) -> onPeerMessage(from, message);
      case WorkerInput.BacklogEncoded(var messages) -> {
        departure.fill(messages);
        sendBacklog();
      }
      case WorkerInput.Stop request -> stop(request);
      case WorkerInput.OwnerFound(Pid owner) -> onOwnerFound(owner);
      case WorkerInput.Called() -> onActivity();
      case WorkerInput.NodeDown(NodeId node) -> onNodeDown(node);
      case WorkerInput.Repaired() -> {
        keeper.requestCheck();
        if (phase == Phase.OFFERING) {
          // The record may lack the latest state. Restore it before the next offer.
          enter(Phase.FLUSHING);
        }
      }
    }
  }

  /** Takes the next step if no operation on the record is pending. */
  private void advance() {
    if (isEncoding || keeper.isWaiting()) {
      return;
    }
    if (phase.mayWrite()
        && (now >= keeper.dueNanos() || (phase == Phase.IDLE && keeper.isDirty()))) {
      store();
    } else if (phase == Phase.FLUSHING || phase == Phase.STOPPING) {
      if (keeper.isDirty() || keeper.needsCheck()) {
        store();
      } else if (phase == Phase.FLUSHING) {
        enter(Phase.OFFERING);
        offer();
      } else if (keeper.isOpen()) {
        close();
      } else {
        finish("stopped");
      }
    }
  }

  private void store() {
    if (keeper.isDirty()) {
      isEncoding = true;
      out.add(new WorkerEffect.Encode());
    } else {
      submit(keeper.confirm(now));
    }
  }

  // The record

  private void reopen() {
    open(Optional.of(keeper.record().epoch()), keeper.record().version());
  }

  private void open(Optional<Epoch> over, long version) {
    Epoch epoch = setup.epochs().next(over);
    boolean isNew = setup.mayStartEmpty() && !keeper.isOpen();
    submit(keeper.begin(new Open(setup.name(), setup.generation(), isNew, over, version, epoch)));
  }

  private void submit(RecordOperation operation) {
    out.add(new WorkerEffect.Submit(operation));
  }

  private void onAnswered(RecordOperation operation, RecordAnswer answer) {
    switch (answer) {
      case RecordAnswer.Opened(WorkerRecord record) -> onOpened(record);
      case RecordAnswer.Held held -> onHeld(held);
      case RecordAnswer.Stored stored -> onStored(operation, stored);
      case RecordAnswer.Superseded(Epoch by, boolean isIncluded) -> {
        // Replies to reads stay held: the later epoch may have made them stale.
        if (isIncluded && keeper.isWrite()) {
          out.add(new WorkerEffect.Release(keeper.covered()));
          keeper.stored(List.of());
        }
        // If the target already has the record, keep offering until it replies.
        if (phase != Phase.FLUSHING || !isIncluded || !departure.isTo(by.node())) {
          onReplaced();
        }
      }
      case RecordAnswer.Lost() -> {
        if (keeper.isOpen()) {
          submit(keeper.restore());
        } else if (phase == Phase.STOPPING || arrival.offer().isPresent()) {
          finish("the stored state cannot be reached");
        } else {
          onUnreachable();
        }
      }
      case RecordAnswer.Outdated() -> onReplaced();
      case RecordAnswer.Unavailable _, RecordAnswer.Indeterminate _ ->
          keeper.retryLater(operation, answer, now);
    }
  }

  /**
   * Registers the name with the lowest epoch, so that callers get an error instead of a timeout.
   */
  private void onUnreachable() {
    if (phase != Phase.UNREACHABLE) {
      enter(Phase.UNREACHABLE);
      out.add(new Event.StateLost());
      out.add(new WorkerEffect.Refuse());
    }
    retryNanos = now + 4 * RETRY_NANOS;
    out.add(new WorkerEffect.RegisterName(Epoch.lowest(setup.self().node())));
  }

  private void onOpened(WorkerRecord record) {
    boolean isChanged = keeper.isOpen() && record.version() != keeper.record().version();
    keeper.opened(record, now);
    if (phase == Phase.OPENING || phase == Phase.UNREACHABLE) {
      enter(Phase.LOADING);
      out.add(new WorkerEffect.Load(record.state()));
    } else if (phase == Phase.RESUMING && isChanged) {
      onReplaced();
    } else if (phase == Phase.RESUMING) {
      stay();
    }
  }

  private void onHeld(RecordAnswer.Held held) {
    if ((phase == Phase.RESUMING || (shouldOpen() && arrival.offer().isEmpty()))
        && setup.mayReplace(held)) {
      open(Optional.of(held.epoch()), 0);
    } else if (phase == Phase.RESUMING) {
      onReplaced();
    } else {
      boolean hasEnded =
          held.generation() >= setup.generation() && held.status() == WorkerRecord.Status.ENDED;
      out.add(hasEnded ? new Event.Finished() : new Event.Elsewhere(held.epoch()));
      finish("its record is held by " + held.epoch());
    }
  }

  /** A final stop also opens the record, in order to end it. */
  private boolean shouldOpen() {
    return phase == Phase.OPENING
        || phase == Phase.UNREACHABLE
        || (phase == Phase.STOPPING && stop != null && stop.isFinal());
  }

  private void onStored(RecordOperation operation, RecordAnswer.Stored stored) {
    if (operation instanceof RecordOperation.Close(var _, var _, boolean isFinal)) {
      if (isFinal) {
        out.add(new Event.Finished());
      }
      finish("stopped");
      return;
    }
    keeper.stored(stored.unmerged());
    out.add(new WorkerEffect.Release(keeper.covered()));
    if (phase == Phase.RESUMING) {
      reopen();
    } else if (phase.mayWrite() && !stored.unmerged().isEmpty()) {
      out.add(new WorkerEffect.Merge(stored.unmerged()));
    }
  }

  private void onReplaced() {
    if (phase != Phase.REPLACED) {
      enter(Phase.REPLACED);
      out.add(new WorkerEffect.Suspend());
      out.add(new Event.Replaced());
      if (keeper.hasUnsaved()) {
        isEncoding = true;
        out.add(new WorkerEffect.Encode());
      }
      findOwner();
    }
  }

  private void findOwner() {
    retryNanos = now + RETRY_NANOS;
    out.add(new WorkerEffect.FindOwner(keeper.record().epoch()));
  }

  private void onOwnerFound(Pid owner) {
    boolean isUp = owner.node().equals(setup.self().node()) || setup.isUp().test(owner.node());
    if (isUp && isStalled()) {
      onReplaced();
    } else if (isUp && phase == Phase.REPLACED && (!keeper.isWaiting() || keeper.isStalled(now))) {
      forward(owner);
    }
  }

  /** The process stays while the store may still confirm a write, in order to send its output. */
  private void forward(Pid to) {
    out.add(new WorkerEffect.Forward(to, departure.sent(), keeper.uncertain()));
    if (keeper.uncertain() == 0 || !keeper.isWaiting()) {
      finish(departure.exitReason(to));
    }
  }

  // Running

  private void onLoaded(Optional<ByteString> state) {
    if (phase == Phase.LOADING) {
      keeper.loaded(state);
      enter(Phase.NAMING);
      registerName();
    }
  }

  private void registerName() {
    out.add(new WorkerEffect.RegisterName(keeper.record().epoch()));
  }

  private void onNameRegistered() {
    if (phase != Phase.NAMING) {
      return;
    }
    if (arrival.isFrom(setup.isUp())) {
      enter(Phase.CATCHING_UP);
      out.add(arrival.taken());
    } else {
      run();
    }
  }

  /** A later epoch may own the name. */
  private void onNameLost() {
    if (phase == Phase.NAMING || phase == Phase.RUNNING) {
      keeper.requestCheck();
      retryNanos = Math.min(retryNanos, now + RETRY_NANOS);
    }
    // A node that the store has expelled learns of a later epoch from the name only.
    if (isStalled()) {
      out.add(new WorkerEffect.FindOwner(keeper.record().epoch()));
    }
  }

  /** After an offer, the later epoch may be the target's, which waits for the backlog. */
  private boolean isStalled() {
    boolean isBeforeOffer = phase == Phase.FLUSHING && !departure.hasOffered();
    return (phase == Phase.RUNNING || isBeforeOffer) && keeper.isStalled(now);
  }

  private void run() {
    arrival.finish();
    enter(Phase.RUNNING);
    out.add(new WorkerEffect.Resume());
    out.add(new Event.Running());
  }

  private void onHandled(long count) {
    keeper.handled(count);
    onActivity();
    if (!setup.durability().holdsAnswers()) {
      out.add(new WorkerEffect.Release(count));
    }
  }

  private void onActivity() {
    if (phase == Phase.IDLE) {
      enter(Phase.RUNNING);
      registerName();
    } else if (phase == Phase.RUNNING) {
      sinceNanos = now;
    }
  }

  // A move, at the source

  private void moveTo(NodeId to) {
    if (phase.isServing()) {
      departure.begin(to);
      enter(Phase.FLUSHING);
      retryNanos = now + RETRY_NANOS;
      out.add(new WorkerEffect.Suspend());
    }
  }

  private void offer() {
    retryNanos = now + RETRY_NANOS;
    out.add(departure.offer(keeper.record()));
  }

  private void onPeerMessage(NodeId from, MoveMessage message) {
    switch (message) {
      case Offer offer -> onOffer(offer);
      case Backlog part when setup.isStartedBy(part) -> onBacklog(part);
      case Backlog part -> out.add(new WorkerEffect.Send(from, part.refused(Backlog.NO_PROCESS)));
      case MoveMessage.ToSource answer -> {
        if (keeper.isOpen() && answer.epoch().equals(keeper.record().epoch())) {
          onTargetReply(answer);
        }
      }
    }
  }

  private void onTargetReply(MoveMessage.ToSource answer) {
    switch (answer) {
      case MoveMessage.Taken(var _, var _, Pid by) -> {
        if (phase == Phase.OFFERING) {
          departure.taken(by);
          enter(Phase.HANDING_OVER);
          retryNanos = now + IN_TRANSIT_NANOS;
        }
      }
      case MoveMessage.Refused(var _, var _, String reason) -> abortMove(reason);
      case MoveMessage.Received(var _, var _, int next) -> onReceived(next);
    }
  }

  private void onReceived(int next) {
    if (phase == Phase.HANDING_OVER && departure.received(next)) {
      sinceNanos = now;
      if (departure.isDone()) {
        out.add(new Event.Moved(departure.target()));
        forward(departure.successor());
      } else {
        sendBacklog();
      }
    }
  }

  private void sendBacklog() {
    if (phase == Phase.HANDING_OVER) {
      retryNanos = now + RETRY_NANOS;
      out.add(departure.backlog(keeper.record().epoch()));
    }
  }

  /** The target may have handled the backlog that was sent, so this process must not handle it. */
  private void abortMove(String reason) {
    if (phase == Phase.FLUSHING) {
      abortReason = reason;
      stay();
    } else if (phase == Phase.OFFERING || (phase == Phase.HANDING_OVER && departure.sent() == 0)) {
      resume(reason);
    } else if (phase == Phase.HANDING_OVER) {
      onReplaced();
    }
  }

  /** Reopens the record, which prevents the target from opening it later. */
  private void resume(String reason) {
    abortReason = reason;
    enter(Phase.RESUMING);
    reopen();
  }

  private void stay() {
    enter(Phase.RUNNING);
    out.add(new WorkerEffect.Resume());
    registerName();
    out.add(new Event.Stayed(abortReason));
  }

  // A move, at the target

  private void onOffer(Offer offer) {
    if (setup.isStartedBy(offer)) {
      // The source repeats the offer if the reply was lost.
      if (phase == Phase.CATCHING_UP || phase.isServing()) {
        out.add(arrival.taken());
      }
    } else if (keeper.isOpen() && offer.epoch().compareTo(keeper.record().epoch()) > 0) {
      // This process has been replaced, and must exit before the worker can move here.
      keeper.requestCheck();
    } else if (keeper.isOpen()) {
      // The source has been replaced, and would hold its messages until its offer times out.
      out.add(Arrival.refused(offer, "it already runs there"));
    }
  }

  /** Also accepts a backlog that arrives after the timeout. */
  private void onBacklog(Backlog part) {
    if (arrival.accept(part)) {
      sinceNanos = now;
      out.add(new WorkerEffect.AddBacklog(part.messages()));
      if (part.isLast() && phase == Phase.CATCHING_UP) {
        run();
      }
    }
    out.add(arrival.received());
  }

  // Stopping

  private void stop(WorkerInput.Stop request) {
    if (phase == Phase.REPLACED && request.isFinal()) {
      finish(request.reason());
    } else if (stop == null && phase != Phase.HANDING_OVER && phase != Phase.REPLACED) {
      stop = request;
      enter(Phase.STOPPING);
      out.add(new WorkerEffect.Suspend());
    }
  }

  private void close() {
    boolean isFinal = stop != null && stop.isFinal();
    var close = new RecordOperation.Close(setup.name(), keeper.record().epoch(), isFinal);
    submit(keeper.begin(close));
  }

  private void finish(String reason) {
    finish(stop == null ? new ExitReason.Shutdown(reason) : stop.reason());
  }

  private void finish(ExitReason reason) {
    arrival.offer().ifPresent(offer -> out.add(Arrival.refused(offer, Words.of(reason))));
    enter(Phase.EXITED);
    out.add(new WorkerEffect.Exit(reason));
  }

  private void onNodeDown(NodeId node) {
    if (phase == Phase.CATCHING_UP && arrival.isFrom(node::equals)) {
      run();
    } else if (departure.isTo(node)) {
      abortMove("node " + node + " has failed");
    }
  }

  // Timers

  @Override
  public List<WorkerEffect> tick(long nowNanos) {
    if (phase == Phase.EXITED) {
      return List.of();
    }
    now = nowNanos;
    out = new ArrayList<>();
    keeper.dueRetry(now).ifPresent(this::submit);
    if (now >= setup.deadlineNanos(phase, sinceNanos)) {
      onTimeout();
    } else if (now >= retryNanos) {
      retryNanos = NEVER;
      retry();
    }
    advance();
    return out;
  }

  /**
   * Whether {@code input} may be passed while the server handles a message. Such an input changes
   * no phase, and its effects are only {@code Release}, {@code Encode} and {@code Submit}.
   */
  public boolean allowsDuringHandler(WorkerInput input) {
    return phase == Phase.RUNNING
        && input instanceof WorkerInput.Answered(var answer)
        && switch (answer) {
          case RecordAnswer.Stored stored -> stored.unmerged().isEmpty();
          case RecordAnswer.Unavailable _, RecordAnswer.Indeterminate _, RecordAnswer.Lost _ ->
              true;
          default -> false;
        };
  }

  /** The part of {@link #tick} that may run while the server handles a message: writes. */
  public List<WorkerEffect> tickDuringHandler(long nowNanos) {
    now = nowNanos;
    out = new ArrayList<>();
    if (phase == Phase.RUNNING) {
      keeper.dueRetry(now).ifPresent(this::submit);
      advance();
    }
    return out;
  }

  private void onTimeout() {
    switch (phase) {
      case CATCHING_UP -> run();
      case RUNNING -> {
        enter(Phase.IDLE);
        out.add(new WorkerEffect.ReleaseName());
      }
      case IDLE -> {
        sinceNanos = now; // a worker is not passivated before its state is stored
        if (!keeper.isWaiting()) {
          stop(new WorkerInput.Stop(PASSIVATED, false));
        }
      }
      case FLUSHING -> abortMove("its state could not be stored in time");
      case OFFERING, HANDING_OVER -> abortMove("node " + departure.target() + " did not reply");
      case STOPPING -> finish("stopped");
      case REPLACED -> finish("replaced by an unknown process");
      case OPENING, UNREACHABLE, LOADING, NAMING, RESUMING, EXITED -> {}
    }
  }

  private void retry() {
    switch (phase) {
      case UNREACHABLE -> open(Optional.empty(), 0);
      case NAMING, RUNNING -> registerName();
      case OFFERING -> offer();
      case HANDING_OVER -> sendBacklog();
      case FLUSHING, REPLACED -> findOwner();
      case OPENING, LOADING, CATCHING_UP, IDLE, RESUMING, STOPPING, EXITED -> {}
    }
  }

  private void enter(Phase next) {
    phase = next;
    sinceNanos = now;
    retryNanos = NEVER;
  }
}
