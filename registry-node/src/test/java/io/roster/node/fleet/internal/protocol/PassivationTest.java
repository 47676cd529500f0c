package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.machine.Machine;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An idle worker releases its name, serves late messages, and then exits with its state stored. */
final class PassivationTest extends WorkerMachineProbe {

  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final Duration LINGER = Duration.ofSeconds(2);
  private static final WorkerInput STORED = answer(new RecordAnswer.Stored(2, List.of()));

  PassivationTest() {
    idleTimeout = Optional.of(IDLE);
  }

  @Test
  void an_idle_worker_releases_its_name_and_later_closes_its_record() {
    run();

    advance(IDLE);
    assertThat(effects).containsExactly(new WorkerEffect.ReleaseName());
    feed(new WorkerInput.NameLost());
    assertThat(effects).isEmpty();

    advance(LINGER);
    assertThat(operation()).isEqualTo(new RecordOperation.Close(NAME, epoch(), false));
    feed(STORED);
    assertThat(effects).containsExactly(new WorkerEffect.Exit(WorkerMachine.PASSIVATED));
  }

  @Test
  void a_worker_without_an_idle_timeout_needs_no_timer() {
    idleTimeout = Optional.empty();
    run();

    assertThat(machine.wakeNanos()).isEqualTo(Machine.NEVER);
  }

  @Test
  void a_message_restarts_the_idle_timeout() {
    run();
    nowNanos += IDLE.toNanos() - 1;

    feed(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), STORED);

    assertThat(machine.wakeNanos()).isEqualTo(nowNanos + IDLE.toNanos());
  }

  @Test
  void a_late_message_or_a_waiting_sender_keeps_the_process() {
    for (var input : List.of(new WorkerInput.Handled(1), new WorkerInput.Called())) {
      run();
      advance(IDLE);

      feed(input);

      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
      assertThat(effects).contains(new WorkerEffect.RegisterName(epoch()));
      attempts = 0;
    }
  }

  @Test
  void a_worker_is_not_passivated_before_its_state_is_stored() {
    durability = new Durability.OnMove();
    run();
    feed(new WorkerInput.Handled(1));

    advance(IDLE);
    assertThat(effects).contains(new WorkerEffect.Encode());
    feed(new WorkerInput.Encoded(CHANGED));
    advance(LINGER);
    assertThat(machine.phase()).isEqualTo(Phase.IDLE);

    feed(STORED);
    advance(LINGER);
    assertThat(machine.phase()).isEqualTo(Phase.STOPPING);
  }

  @Test
  void an_idle_process_can_still_move() {
    run();
    advance(IDLE);

    feed(new WorkerInput.MoveTo(THERE));

    assertThat(machine.phase()).isEqualTo(Phase.OFFERING);
  }
}
