package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.protocol.MoveMessage.Refused;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A worker that has run before, and whose record the store does not have. */
class LostRecordTest {

  private static final ProcessName NAME = new ProcessName("lobby");
  private static final NodeId HERE = new NodeId(new NodeName("here"), 1);
  private static final NodeId THERE = new NodeId(new NodeName("there"), 1);
  private static final Epoch EPOCH = new Epoch(9, HERE, 1);
  private static final ByteString STATE = ByteString.copyFromUtf8("state");
  private static final RecordAnswer OPENED =
      new RecordAnswer.Opened(
          WorkerRecord.blank(NAME, 1, EPOCH).written(STATE, List.of(), List.of()));
  private static final RecordAnswer LOST = new RecordAnswer.Lost();

  private final WorkerInput.Stop stop = new WorkerInput.Stop(ExitReason.shutdown(), true);
  private WorkerMachine machine = machine(Optional.empty());
  private long nowNanos;

  private static WorkerMachine machine(Optional<Offer> offer) {
    return new WorkerMachine(
        new WorkerSetup(
            WorkerMachineProbe.STARTED,
            new Pid(HERE, 7),
            new Durability.EachAnswer(),
            Optional.empty(),
            _ -> EPOCH,
            THERE::equals,
            () -> true,
            offer));
  }

  private List<WorkerEffect> begin(RecordAnswer answer) {
    var effects = new ArrayList<>(machine.handle(new WorkerInput.Start(), nowNanos));
    effects.addAll(answer(answer));
    return effects;
  }

  private List<WorkerEffect> answer(RecordAnswer answer) {
    return machine.handle(new WorkerInput.Answered(answer), nowNanos);
  }

  /** Advances the clock until the worker tries to open the record again. */
  private void passTime() {
    nowNanos += Duration.ofSeconds(1).toNanos();
    assertThat(machine.wakeNanos()).isEqualTo(nowNanos);
    assertThat(machine.tick(nowNanos)).filteredOn(WorkerEffect.Submit.class::isInstance).hasSize(1);
  }

  @Test
  void the_worker_refuses_calls_under_its_name_and_does_not_start() {
    assertThat(begin(LOST))
        .contains(
            new Event.StateLost(),
            new WorkerEffect.Refuse(),
            new WorkerEffect.RegisterName(Epoch.lowest(HERE)))
        .noneMatch(WorkerEffect.Load.class::isInstance);
  }

  @Test
  void it_starts_with_its_state_once_the_record_is_there() {
    begin(LOST);
    passTime();
    assertThat(answer(LOST)).containsExactly(new WorkerEffect.RegisterName(Epoch.lowest(HERE)));
    passTime();

    assertThat(answer(OPENED)).containsExactly(new WorkerEffect.Load(Optional.of(STATE)));
  }

  @Test
  void it_exits_when_a_process_of_another_node_has_the_record() {
    begin(LOST);
    passTime();

    answer(new RecordAnswer.Held(new Epoch(50, THERE, 1), 1, WorkerRecord.Status.OPEN));

    assertThat(machine.phase()).isEqualTo(Phase.EXITED);
  }

  @Test
  void it_exits_at_once_when_it_is_stopped() {
    begin(LOST);

    assertThat(machine.handle(stop, nowNanos)).contains(new WorkerEffect.Exit(stop.reason()));
  }

  @Test
  void a_record_that_is_found_while_it_stops_is_closed() {
    begin(LOST);
    passTime();
    machine.handle(stop, nowNanos);

    assertThat(answer(OPENED))
        .containsExactly(new WorkerEffect.Submit(new RecordOperation.Close(NAME, EPOCH, true)));
  }

  @Test
  void a_target_without_the_record_refuses_the_move() {
    machine = machine(Optional.of(new Offer(NAME, EPOCH, 1, 1, new Pid(THERE, 8))));

    assertThat(begin(LOST))
        .filteredOn(WorkerEffect.Send.class::isInstance)
        .extracting(effect -> ((WorkerEffect.Send) effect).message())
        .hasOnlyElementsOfType(Refused.class);
    assertThat(machine.phase()).isEqualTo(Phase.EXITED);
  }
}
