package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.record.WorkerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The store loses an acknowledged write, and the worker offers a move before it learns that. */
class LostWriteTest extends WorkerMachineProbe {

  private Optional<WorkerRecord> stored = Optional.empty();

  @BeforeEach
  void loseWriteAndOfferMove() {
    run();
    stored = Optional.of(record(STATE));
    feed(new WorkerInput.Handled(1));
    feedWithStore(machine, new WorkerInput.Encoded(CHANGED));
    assertThat(effects).contains(new WorkerEffect.Release(1));
    stored = Optional.of(record(STATE));
    feedWithStore(machine, new WorkerInput.MoveTo(THERE));
  }

  @Test
  void the_target_refuses_the_older_record_and_the_next_move_has_the_write() {
    startTarget();
    assertThat(effects).noneMatch(WorkerEffect.Load.class::isInstance);

    feedWithStore(machine, new WorkerInput.FromPeer(THERE, sent().getFirst()));
    assertThat(machine.phase()).isEqualTo(Phase.RUNNING);

    feedWithStore(machine, new WorkerInput.MoveTo(THERE));
    startTarget();
    assertThat(effects).contains(new WorkerEffect.Load(Optional.of(CHANGED)));
  }

  @Test
  void the_source_restores_the_write_if_the_target_fails() {
    feedWithStore(machine, new WorkerInput.NodeDown(THERE));

    assertThat(stored.flatMap(WorkerRecord::state)).contains(CHANGED);
    assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
  }

  private void startTarget() {
    var offered = Optional.of((Offer) sent().getFirst());
    var setup =
        new WorkerSetup(
            STARTED,
            OTHER,
            durability,
            Optional.empty(),
            _ -> LATER,
            HERE::equals,
            () -> true,
            offered);
    feedWithStore(new WorkerMachine(setup), new WorkerInput.Start());
  }

  /** Applies each operation of the worker to {@link #stored} and feeds the result back. */
  private void feedWithStore(WorkerMachine worker, WorkerInput input) {
    List<WorkerEffect> all = new ArrayList<>(worker.handle(input, nowNanos));
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i) instanceof WorkerEffect.Submit(var operation)) {
        var applied = operation.apply(stored);
        stored = applied.next().or(() -> stored);
        all.addAll(worker.handle(answer(applied.answer()), nowNanos));
      }
    }
    effects = all;
  }
}
