package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.Backlog;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/*
 * Safety rests on the record alone: only the process of the latest epoch can write or confirm, and with
 * Durability.EachAnswer nothing leaves a process before a write or a confirmation has succeeded. Names,
 * moves and time-outs decide only how soon a worker runs again. So every doubt has the same answer: ask
 * the record, and make way if a later epoch has it.
 */

/**
 * The life of one worker on one node, from opening its record to the end of its process. Not
 * thread-safe; its host calls {@link #handle} for everything that happens, and carries out the
 * effects in order. {@code docs/FLEET.md} has the table of phases and inputs.
 */
public final class WorkerMachine {

  /** Between two attempts to take the name or find its owner, and two sends of one message. */
  private static final long AGAIN_NANOS = 250_000_000;

  /** Messages that were sent before their senders knew the new process arrive within this time. */
  private static final long LATE_NANOS = 20_000_000;

  private final WorkerSetup setup;
  private final RecordKeeper keeper;
  private List<WorkerEffect> out = new ArrayList<>();
  private Phase phase = Phase.OPENING;
  private long now;

  /** When the phase began, or last made progress. */
  private long sinceNanos;

  /** When to repeat what the phase repeats. */
  private long againNanos = RecordKeeper.NEVER;

  private boolean isEncoding;

  /** The move that brings the worker here; empty once it handles messages. */
  private Optional<Offer> arrival;

  /** The part of the old process's backlog that is expected next. */
  private int expected;

  /** The move that takes the worker away. Set from SEALING on. */
  private @Nullable NodeId target;

  private BacklogFrames backlog = new BacklogFrames();

  /** The new process. Set from HANDING_OVER on. */
  private @Nullable Pid successor;

  private String whyStayed = "";

  /** How it ends. Set from STOPPING on. */
  private WorkerInput.@Nullable Stop stop;

  /** A worker that has not begun. */
  public WorkerMachine(WorkerSetup setup) {
    this.setup = setup;
    this.keeper = new RecordKeeper(setup.durability());
    this.arrival = setup.offer();
  }

  /** Where it stands. */
  public Phase phase() {
    return phase;
  }

  /** When {@link WorkerInput.Tick} is due at the latest; {@link Long#MAX_VALUE} if it is not. */
  public long wakeNanos() {
    if (phase == Phase.OVER) {
      return RecordKeeper.NEVER;
    }
    boolean mayWriteNow = mayWrite() && !keeper.isWaiting();
    long writeNanos = mayWriteNow ? keeper.dueNanos() : RecordKeeper.NEVER;
    long phaseNanos = Math.min(againNanos, phase.deadlineNanos(sinceNanos));
    return Math.min(phaseNanos, Math.min(writeNanos, keeper.repeatNanos()));
  }

  /** Reacts to {@code input}; the effects are to be carried out in order. */
  public List<WorkerEffect> handle(WorkerInput input, long nowNanos) {
    now = nowNanos;
    out = new ArrayList<>();
    if (phase != Phase.OVER) {
      take(input);
      advance();
    }
    return out;
  }

  private void take(WorkerInput input) {
    switch (input) {
      case WorkerInput.Begin() -> open(setup.offer().map(Offer::epoch));
      case WorkerInput.Answered(var answer) ->
          keeper.answered().ifPresent(operation -> answered(operation, answer));
      case WorkerInput.Loaded(var state) -> loaded(state);
      case WorkerInput.Ignored() -> {
        report(new Event.Ignored());
        stop(new WorkerInput.Stop(new ExitReason.Shutdown("init chose not to run"), true));
      }
      case WorkerInput.Named() -> named();
      case WorkerInput.NotNamed _, WorkerInput.NameLost _ -> notNamed();
      case WorkerInput.Handled(long count) -> handled(count);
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
      case WorkerInput.Heard(NodeId from, MoveMessage message) -> heard(from, message);
      case WorkerInput.Waiting(var messages) -> {
        backlog.fill(messages);
        sendBacklog();
      }
      case WorkerInput.Stop asked -> stop(asked);
      case WorkerInput.OwnerFound(Pid owner) -> ownerFound(owner);
      case WorkerInput.NodeDown(NodeId node) -> nodeDown(node);
      case WorkerInput.Repaired() -> {
        keeper.doubt();
        if (phase == Phase.OFFERING) {
          // The target would open a record that may lack the latest state.
          enter(Phase.SEALING);
        }
      }
      case WorkerInput.Tick() -> tick();
    }
  }

  /** Does what comes next as soon as no operation on the record is under way. */
  private void advance() {
    if (isEncoding || keeper.isWaiting()) {
      return;
    }
    if (mayWrite() && now >= keeper.dueNanos()) {
      store();
    } else if (phase == Phase.SEALING || phase == Phase.STOPPING) {
      if (keeper.isBehind() || keeper.isInDoubt()) {
        store();
      } else if (phase == Phase.SEALING) {
        enter(Phase.OFFERING);
        offer();
      } else if (keeper.isOpen()) {
        close();
      } else {
        finish("stopped");
      }
    }
  }

  private boolean mayWrite() {
    return phase == Phase.NAMING || phase == Phase.CATCHING_UP || phase == Phase.RUNNING;
  }

  private void store() {
    if (keeper.isBehind()) {
      isEncoding = true;
      out.add(new WorkerEffect.Encode());
    } else {
      submit(keeper.confirm());
    }
  }

  // The record

  private void open(Optional<Epoch> over) {
    Epoch epoch = setup.epochs().next(over);
    boolean isNew = setup.isNew() && setup.offer().isEmpty() && !keeper.isOpen();
    report(new Event.Opening(epoch));
    var open = new RecordOperation.Open(setup.name(), setup.generation(), isNew, over, epoch);
    submit(keeper.begin(open));
  }

  private void submit(RecordOperation operation) {
    out.add(new WorkerEffect.Submit(operation));
  }

  private void answered(RecordOperation operation, RecordAnswer answer) {
    switch (answer) {
      case RecordAnswer.Opened(WorkerRecord record) -> opened(record);
      case RecordAnswer.Held held -> held(held);
      case RecordAnswer.Stored stored -> stored(operation, stored);
      case RecordAnswer.Superseded(Epoch by, boolean isIncluded) -> {
        // An answer to a read is out of date once somebody else may have written.
        if (isIncluded && keeper.isWrite()) {
          out.add(new WorkerEffect.Release(keeper.covered()));
          keeper.stored(List.of());
        }
        // A target that has the record already is offered the worker again, until it says so.
        if (phase != Phase.SEALING || !isIncluded || !by.node().equals(target)) {
          replaced();
        }
      }
      case RecordAnswer.Lost() -> {
        if (keeper.isOpen()) {
          submit(keeper.restore());
        } else if (phase == Phase.STOPPING || arrival.isPresent()) {
          finish("the stored state cannot be reached");
        } else {
          unreachable();
        }
      }
      case RecordAnswer.Outdated() -> replaced();
      case RecordAnswer.Unavailable _, RecordAnswer.Indeterminate _ ->
          keeper.repeatLater(operation, now);
    }
  }

  /** Takes the name, below every process that has the state, to tell callers what is the matter. */
  private void unreachable() {
    if (phase != Phase.UNREACHABLE) {
      enter(Phase.UNREACHABLE);
      report(new Event.StateLost());
      out.add(new WorkerEffect.Refuse());
    }
    againNanos = now + 4 * AGAIN_NANOS;
    out.add(new WorkerEffect.TakeName(Epoch.lowest(setup.self().node())));
  }

  private void opened(WorkerRecord record) {
    boolean isChanged = keeper.isOpen() && record.version() != keeper.record().version();
    keeper.opened(record, now);
    if (phase == Phase.OPENING || phase == Phase.UNREACHABLE) {
      enter(Phase.LOADING);
      out.add(new WorkerEffect.Load(record.state()));
    } else if (phase == Phase.RESUMING && isChanged) {
      replaced();
    } else if (phase == Phase.RESUMING) {
      stay();
    }
  }

  private void held(RecordAnswer.Held held) {
    if ((phase == Phase.RESUMING || (isToOpen() && arrival.isEmpty())) && setup.mayReplace(held)) {
      open(Optional.of(held.epoch()));
    } else if (phase == Phase.RESUMING) {
      replaced();
    } else {
      boolean hasEnded =
          held.generation() >= setup.generation() && held.status() == WorkerRecord.Status.ENDED;
      report(hasEnded ? new Event.Finished() : new Event.Elsewhere(held.epoch()));
      finish("its record is held by " + held.epoch());
    }
  }

  /** A worker that is to end for good opens its record too, to close it. */
  private boolean isToOpen() {
    return phase == Phase.OPENING
        || phase == Phase.UNREACHABLE
        || (phase == Phase.STOPPING && stop != null && stop.isForGood());
  }

  private void stored(RecordOperation operation, RecordAnswer.Stored stored) {
    if (operation instanceof RecordOperation.Close(var _, var _, boolean isForGood)) {
      if (isForGood) {
        report(new Event.Finished());
      }
      finish("stopped");
      return;
    }
    keeper.stored(stored.unmerged());
    out.add(new WorkerEffect.Release(keeper.covered()));
    if (phase == Phase.RESUMING) {
      open(Optional.of(keeper.record().epoch()));
    } else if (mayWrite() && !stored.unmerged().isEmpty()) {
      out.add(new WorkerEffect.Merge(stored.unmerged()));
    }
  }

  /** Another process has changed the state, or can: whoever opens the record next continues. */
  private void replaced() {
    if (phase != Phase.REPLACED) {
      enter(Phase.REPLACED);
      out.add(new WorkerEffect.Hold());
      report(new Event.Replaced());
      if (keeper.hasUnsaved()) {
        isEncoding = true;
        out.add(new WorkerEffect.Encode());
      }
      findOwner();
    }
  }

  private void findOwner() {
    againNanos = now + AGAIN_NANOS;
    out.add(new WorkerEffect.FindOwner(keeper.record().epoch()));
  }

  private void ownerFound(Pid owner) {
    boolean isUp = owner.node().equals(setup.self().node()) || setup.isUp().test(owner.node());
    if (phase == Phase.REPLACED && isUp && !keeper.isWaiting()) {
      passOn(owner);
    }
  }

  private void passOn(Pid to) {
    out.add(new WorkerEffect.PassOn(to, backlog.sent()));
    NodeId failed = to.equals(successor) ? null : target;
    if (failed != null && backlog.sent() > 0) {
      // Nobody may ever answer the messages that it was sent: their callers must not wait.
      finish(new ExitReason.NoConnection(failed.name()));
    } else {
      finish(new ExitReason.Moved(to));
    }
  }

  // Running

  private void loaded(Optional<ByteString> state) {
    if (phase == Phase.LOADING) {
      keeper.began(state);
      enter(Phase.NAMING);
      takeName();
    }
  }

  private void takeName() {
    out.add(new WorkerEffect.TakeName(keeper.record().epoch()));
  }

  private void named() {
    if (phase != Phase.NAMING) {
      return;
    }
    Optional<Offer> offer = arrival.filter(known -> setup.isUp().test(known.from().node()));
    if (offer.isPresent()) {
      enter(Phase.CATCHING_UP);
      tellTaken(offer.get());
    } else {
      run();
    }
  }

  /** The name may lead to the process of a later epoch. */
  private void notNamed() {
    if (phase == Phase.NAMING || phase == Phase.RUNNING) {
      keeper.doubt();
      againNanos = now + AGAIN_NANOS;
    }
  }

  private void run() {
    arrival = Optional.empty();
    enter(Phase.RUNNING);
    out.add(new WorkerEffect.Act());
    report(new Event.Running());
  }

  private void handled(long count) {
    keeper.handled(count);
    if (!setup.durability().holdsAnswers()) {
      out.add(new WorkerEffect.Release(count));
    }
  }

  // A move, at the source

  private void moveTo(NodeId to) {
    if (phase == Phase.RUNNING) {
      target = to;
      backlog = new BacklogFrames();
      enter(Phase.SEALING);
      out.add(new WorkerEffect.Hold());
    }
  }

  private void offer() {
    tellTarget(new Offer(setup.name(), keeper.record().epoch(), setup.generation(), setup.self()));
  }

  /** Sends what is repeated until the target answers. */
  private void tellTarget(MoveMessage message) {
    againNanos = now + AGAIN_NANOS;
    if (target != null) {
      tell(target, message);
    }
  }

  private void heard(NodeId from, MoveMessage message) {
    switch (message) {
      case Offer offer -> {
        // Our answer was lost.
        boolean hasTaken = phase == Phase.CATCHING_UP || phase == Phase.RUNNING;
        if (hasTaken && setup.offer().equals(Optional.of(offer))) {
          tellTaken(offer);
        } else if (keeper.isOpen() && offer.epoch().compareTo(keeper.record().epoch()) > 0) {
          // This process has been replaced, and must end before the worker can move here.
          keeper.doubt();
        }
      }
      case Backlog part -> takeBacklog(from, part);
      case MoveMessage.ToSource answer -> {
        if (target != null && answer.epoch().equals(keeper.record().epoch())) {
          targetAnswered(answer);
        }
      }
    }
  }

  private void targetAnswered(MoveMessage.ToSource answer) {
    switch (answer) {
      case MoveMessage.Taken(var _, var _, Pid by) -> {
        if (phase == Phase.OFFERING) {
          successor = by;
          enter(Phase.HANDING_OVER);
          againNanos = now + LATE_NANOS;
        }
      }
      case MoveMessage.Refused(var _, var _, String reason) -> callOff(reason);
      case MoveMessage.Received(var _, var _, int next) -> received(next);
    }
  }

  private void received(int next) {
    if (phase == Phase.HANDING_OVER && backlog.received(next)) {
      sinceNanos = now;
      if (backlog.isDone() && target != null && successor != null) {
        report(new Event.Moved(target));
        passOn(successor);
      } else {
        sendBacklog();
      }
    }
  }

  private void sendBacklog() {
    if (phase == Phase.HANDING_OVER) {
      tellTarget(backlog.present(setup.name(), keeper.record().epoch()));
    }
  }

  /** The target will not continue. What it was sent, it may have handled: that is not repeated. */
  private void callOff(String reason) {
    if (phase == Phase.SEALING) {
      whyStayed = reason;
      stay();
    } else if (phase == Phase.OFFERING || (phase == Phase.HANDING_OVER && backlog.sent() == 0)) {
      resume(reason);
    } else if (phase == Phase.HANDING_OVER) {
      replaced();
    }
  }

  /** Opens the record again, which also makes it impossible for the target to open it later. */
  private void resume(String reason) {
    whyStayed = reason;
    enter(Phase.RESUMING);
    open(Optional.of(keeper.record().epoch()));
  }

  private void stay() {
    enter(Phase.RUNNING);
    out.add(new WorkerEffect.Act());
    takeName();
    report(new Event.Stayed(whyStayed));
  }

  // A move, at the target

  private void tellTaken(Offer offer) {
    tell(offer.from().node(), new MoveMessage.Taken(setup.name(), offer.epoch(), setup.self()));
  }

  /** Takes messages of the old process, even if they come so late that this one already runs. */
  private void takeBacklog(NodeId from, Backlog part) {
    if (setup.offer().filter(offer -> offer.epoch().equals(part.epoch())).isEmpty()) {
      return;
    }
    if (part.index() == expected) {
      expected++;
      sinceNanos = now;
      out.add(new WorkerEffect.TakeBacklog(part.messages()));
      if (part.isLast() && phase == Phase.CATCHING_UP) {
        run();
      }
    }
    tell(from, new MoveMessage.Received(setup.name(), part.epoch(), expected));
  }

  private void tell(NodeId to, MoveMessage message) {
    out.add(new WorkerEffect.Tell(to, message));
  }

  // The end

  private void stop(WorkerInput.Stop asked) {
    if (isEncoding) {
      isEncoding = false;
      keeper.dropUnwritten();
    }
    if (phase == Phase.REPLACED && asked.isForGood()) {
      finish(asked.reason());
    } else if (stop == null && phase != Phase.HANDING_OVER && phase != Phase.REPLACED) {
      stop = asked;
      enter(Phase.STOPPING);
      out.add(new WorkerEffect.Hold());
    }
  }

  private void close() {
    boolean isForGood = stop != null && stop.isForGood();
    var close = new RecordOperation.Close(setup.name(), keeper.record().epoch(), isForGood);
    submit(keeper.begin(close));
  }

  /** Ends as it was asked to, or else for {@code reason}. */
  private void finish(String reason) {
    finish(stop == null ? new ExitReason.Shutdown(reason) : stop.reason());
  }

  private void finish(ExitReason reason) {
    arrival.ifPresent(
        offer ->
            tell(
                offer.from().node(),
                new MoveMessage.Refused(setup.name(), offer.epoch(), reason.toString())));
    enter(Phase.OVER);
    out.add(new WorkerEffect.End(reason));
  }

  private void nodeDown(NodeId node) {
    boolean isSource = arrival.filter(offer -> offer.from().node().equals(node)).isPresent();
    if (phase == Phase.CATCHING_UP && isSource) {
      run();
    } else if (node.equals(target)) {
      callOff("node " + node + " has failed");
    }
  }

  // Time

  private void tick() {
    keeper.repeat(now).ifPresent(this::submit);
    if (now >= phase.deadlineNanos(sinceNanos)) {
      overdue();
    } else if (now >= againNanos) {
      againNanos = RecordKeeper.NEVER;
      again();
    }
  }

  private void overdue() {
    switch (phase) {
      case CATCHING_UP -> run();
      case SEALING -> callOff("its state could not be stored in time");
      case OFFERING, HANDING_OVER -> callOff("node " + target + " does not answer");
      case STOPPING -> finish("stopped");
      case REPLACED -> finish("replaced by a process that is not known");
      case OPENING, UNREACHABLE, LOADING, NAMING, RUNNING, RESUMING, OVER -> {}
    }
  }

  private void again() {
    switch (phase) {
      case UNREACHABLE -> open(Optional.empty());
      case NAMING, RUNNING -> takeName();
      case OFFERING -> offer();
      case HANDING_OVER -> {
        if (backlog.isFilled()) {
          sendBacklog();
        } else {
          out.add(new WorkerEffect.GiveBacklog());
        }
      }
      case REPLACED -> findOwner();
      case OPENING, LOADING, CATCHING_UP, SEALING, RESUMING, STOPPING, OVER -> {}
    }
  }

  private void enter(Phase next) {
    phase = next;
    sinceNanos = now;
    againNanos = RecordKeeper.NEVER;
  }

  private void report(Event event) {
    out.add(new WorkerEffect.Report(event));
  }
}
