package io.roster.node.names.internal.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.node.names.internal.history.HistoryReport.Owner;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryReportTest {
  private static final Pid OWNER = new Pid(new NodeId(new NodeName("b"), 1), 7);
  private static final long FROM_MS = 100;

  private static OwnerNote note(boolean isLease, long atMs, OwnerEnd cause) {
    var grant = new OwnerNote.Grant(OWNER, 1, isLease, "web", "", "", 1, FROM_MS);
    return new OwnerNote("one", grant, atMs, cause, "", false);
  }

  private static List<Owner> owners(OwnerNote... notes) {
    var recalled = new NameHistory.Recalled("a", List.of(notes), 0, false);
    return HistoryReport.of(List.of(recalled), List.of()).owners();
  }

  @Test
  void a_lease_and_its_process_are_one_owner() {
    assertThat(owners(note(true, 200, OwnerEnd.CONFLICT), note(false, 300, OwnerEnd.CONFLICT)))
        .map(Owner::owner)
        .containsExactly("lease web");
  }

  @Test
  void one_node_that_knows_where_a_holder_runs_is_enough_and_its_silence_is_told() {
    var recalled =
        Stream.of(
                new OwnerNote.Grant(OWNER, 0, true, "web", "", "", 0, 0),
                new OwnerNote.Grant(OWNER, 0, true, "web", "c", "", 0, 0))
            .map(it -> new OwnerNote("one", it, 200, OwnerEnd.NONE, "", false))
            .map(
                it ->
                    new NameHistory.Recalled(
                        it.grant().holderNode().isEmpty() ? "b" : "a", List.of(it), 0, false))
            .toList();

    assertThat(HistoryReport.of(recalled, List.of("c")).owners())
        .singleElement()
        .returns("b", Owner::node)
        .returns("c", Owner::place)
        .returns("still the owner while its lease lasts; its node does not reply", Owner::reason);
  }

  @Test
  void an_unreachable_host_is_not_given_as_the_end_of_a_lease() {
    assertThat(owners(note(true, 200, OwnerEnd.UNREACHABLE)))
        .map(Owner::reason)
        .containsExactly("no longer listed, but no node has reported that its lease has lost it");
  }

  @Test
  void a_reason_counts_although_the_name_disappeared_in_the_same_millisecond() {
    assertThat(owners(note(false, 200, OwnerEnd.UNREACHABLE), note(false, 200, OwnerEnd.UNKNOWN)))
        .map(Owner::cause)
        .containsExactly(OwnerEnd.UNREACHABLE);
  }

  @Test
  void an_owner_does_not_end_before_it_begins_if_a_clock_is_behind() {
    assertThat(owners(note(false, 50, OwnerEnd.RELEASED)))
        .map(Owner::untilMs)
        .containsExactly(FROM_MS);
  }
}
