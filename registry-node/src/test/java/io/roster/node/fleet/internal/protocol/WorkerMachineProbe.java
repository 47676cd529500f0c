package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordAnswer.Opened;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Feeds inputs to a worker machine and records its effects. */
abstract class WorkerMachineProbe {

  static final ProcessName NAME = new ProcessName("lobby");
  static final NodeId HERE = new NodeId(new NodeName("here"), 1);
  static final NodeId THERE = new NodeId(new NodeName("there"), 1);
  static final NodeId GONE = new NodeId(new NodeName("gone"), 1);
  static final DesiredWorker STARTED =
      new DesiredWorker(
          NAME, 1, DesiredWorker.Status.STARTED, HERE.name(), "", ByteString.EMPTY, 0);
  static final Pid SELF = new Pid(HERE, 7);
  static final Pid OTHER = new Pid(THERE, 8);
  static final Epoch EARLIER = new Epoch(50, THERE, 1);
  static final Epoch LATER = new Epoch(900, THERE, 1);
  static final ByteString STATE = ByteString.copyFromUtf8("state");
  static final ByteString CHANGED = ByteString.copyFromUtf8("changed");
  static final HeldMessage MESSAGE = new HeldMessage(ByteString.copyFromUtf8("m"), 0);

  Durability durability = new Durability.EachAnswer();
  Optional<Duration> idleTimeout = Optional.empty();
  Optional<Offer> offer = Optional.empty();
  boolean acceptsRanges = true;
  WorkerMachine machine = machine();
  long attempts;
  long nowNanos;

  /** The effects of the last step. */
  List<WorkerEffect> effects = List.of();

  WorkerMachine machine() {
    return new WorkerMachine(
        new WorkerSetup(
            STARTED,
            SELF,
            durability,
            idleTimeout,
            this::next,
            Set.of(THERE)::contains,
            () -> acceptsRanges,
            offer));
  }

  Epoch next(Optional<Epoch> previous) {
    return new Epoch(previous.map(Epoch::number).orElse(99L) + 1, HERE, ++attempts);
  }

  Epoch epoch() {
    return new Epoch(100, HERE, attempts);
  }

  /** A record with one write. */
  WorkerRecord record(ByteString state) {
    return WorkerRecord.blank(NAME, 1, epoch()).written(state, List.of(), List.of());
  }

  void run() {
    machine = machine();
    feed(new WorkerInput.Start());
    feed(answer(new Opened(record(STATE))));
    feed(new WorkerInput.Loaded(Optional.of(STATE)), new WorkerInput.NameRegistered());
    assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
  }

  void feed(WorkerInput... inputs) {
    var all = new ArrayList<WorkerEffect>();
    for (WorkerInput input : inputs) {
      all.addAll(machine.handle(input, nowNanos));
    }
    effects = all;
  }

  void advance(Duration time) {
    nowNanos += time.toNanos();
    assertThat(machine.wakeNanos()).isLessThanOrEqualTo(nowNanos);
    effects = machine.tick(nowNanos);
  }

  static WorkerInput answer(RecordAnswer answer) {
    return new WorkerInput.Answered(answer);
  }

  RecordOperation operation() {
    return effects.stream()
        .filter(WorkerEffect.Submit.class::isInstance)
        .map(effect -> ((WorkerEffect.Submit) effect).operation())
        .reduce((_, last) -> last)
        .orElseThrow();
  }

  List<Event> events() {
    return effects.stream().filter(Event.class::isInstance).map(Event.class::cast).toList();
  }

  List<MoveMessage> sent() {
    return effects.stream()
        .filter(WorkerEffect.Send.class::isInstance)
        .map(effect -> ((WorkerEffect.Send) effect).message())
        .toList();
  }
}
