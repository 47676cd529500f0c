package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.history.OwnerEnd;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A lease with 4,000 names has just ended. */
class LeaseInputsTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);

  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final List<NamesInput> table = new ArrayList<>();
  private final LeaseInputs reservations = new LeaseInputs(thread::add, table::add);
  private final List<NamesInput.Unreserve> ends =
      IntStream.range(0, 4_000).mapToObj(it -> end("n" + it, OwnerEnd.EXPIRED)).toList();

  private static NamesInput.Unreserve end(String name, OwnerEnd cause) {
    var id = new RegistrationId(NODE, 1);
    return new NamesInput.Unreserve(
        new Claim(new ProcessName(name), 1, 1, new Pid(NODE, 1), id, Optional.empty(), Map.of()),
        cause,
        "");
  }

  @BeforeEach
  void endLease() {
    ends.forEach(reservations::handle);
  }

  @Test
  void other_tasks_pass_between_the_steps_and_a_close_waits_for_the_last() {
    var sizes = new ArrayList<Integer>();
    thread.add(() -> sizes.add(table.size()));
    reservations.afterRemoval(() -> sizes.add(table.size()));

    runTasks();

    assertThat(sizes).containsExactly(1_000, 4_000);
    assertThat(table).isEqualTo(ends);
  }

  @Test
  void a_release_and_a_requested_name_do_not_wait() {
    var release = end("other", OwnerEnd.RELEASED);

    reservations.handle(release);
    reservations.hurry(ends.getLast().reservation().name());

    assertThat(table).endsWith(release, ends.getLast());
  }

  @Test
  void a_close_does_not_wait_for_leases_that_end_after_it() {
    var sizes = new ArrayList<Integer>();
    reservations.afterRemoval(() -> sizes.add(table.size()));
    IntStream.range(0, 4_000).forEach(it -> reservations.handle(end("m" + it, OwnerEnd.EXPIRED)));

    runTasks();

    assertThat(sizes).containsExactly(4_000);
  }

  @Test
  void ended_locks_go_first_and_in_steps_too() {
    for (int i = 0; i < 4_000; i++) {
      reservations.handle(end(Claim.LOCK_PREFIX + i, OwnerEnd.EXPIRED));
    }

    thread.remove().run();

    assertThat(table).hasSize(1_000);
    assertThat(table.subList(500, 1_000)).doesNotContainAnyElementsOf(ends);
  }

  private void runTasks() {
    while (!thread.isEmpty()) {
      thread.remove().run();
    }
  }

  @Test
  void a_new_reservation_follows_the_end_of_the_former() {
    var again = new NamesInput.Reserve(ends.getLast().reservation());

    reservations.handle(again);

    assertThat(table).endsWith(ends.getLast(), again);
  }

  @Test
  void no_ended_reservation_takes_part_in_the_conflicts_of_a_heal() {
    var merged = new NamesInput.Merged(NODE, true);

    reservations.handle(merged);

    assertThat(table).containsAll(ends).endsWith(merged);
  }
}
