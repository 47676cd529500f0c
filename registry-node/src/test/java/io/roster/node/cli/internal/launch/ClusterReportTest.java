package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.cli.internal.launch.NodeHoldings.Leased;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.OwnerEnd;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterReportTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final Duration TTL = Duration.ofSeconds(15);

  @Test
  void a_report_has_the_best_reason_and_shows_workers_of_both_sides_as_merged_or_kept() {
    var before =
        Map.of(
            "a",
            owning(Map.of("one", "1", "cart", "2", "same", "3", "away", "6")),
            "b",
            owning(Map.of("cart", "4", "same", "5")));
    var after = Map.of("b", owning(Map.of("cart", "4", "same", "5", "away", "7")));
    var ends =
        List.of(
            end("one", OwnerEnd.UNREACHABLE, ""),
            end("one", OwnerEnd.QUORUM_LOST, "stand by"),
            end("cart", OwnerEnd.MERGED, ""),
            end("away", OwnerEnd.MERGED, ""),
            end("idle", OwnerEnd.KEPT, "merge it"));

    assertThat(NameOutcome.explained(NameOutcome.between(before, after, Set.of()), ends))
        .map(it -> it.name() + it.from() + " " + it.describe())
        .containsExactly(
            "idle[a] KEPT; merge it",
            "cart[a, b] MERGED",
            "one[a] ended on a (QUORUM_LOST); stand by",
            "away[a] moved from a to b (MERGED)",
            "same[a, b] ran on a and b, and continues on b");
  }

  private static HistoryReport.Owner end(String name, OwnerEnd cause, String remedy) {
    return new HistoryReport.Owner(
        name, false, "a", "", 1, 1, 2, cause, cause.name(), remedy, "", "a", "");
  }

  @Test
  void nodes_that_a_split_leaves_out_form_another_side() {
    assertThat(ClusterFault.parse("split", List.of("c,a"), NODES).headline())
        .isEqualTo("split a,c from b");
  }

  @ParameterizedTest
  @CsvSource({
    "split,'a,b,c',two or more",
    "split,'a,b b',b twice",
    "split,'a, c',one of the nodes",
    "kill,d,one of the nodes"
  })
  void a_fault_must_fit_the_nodes(String verb, String arguments, String error) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClusterFault.parse(verb, List.of(arguments.split(" ", -1)), NODES))
        .withMessageContaining(error);
  }

  @Test
  void each_name_whose_owner_has_changed_is_told() {
    var ofDeadNode = new Leased(new ClaimHolder("", "c", "", "6"), false, TTL);
    var before =
        Map.of(
            "a", owning(Map.of("same", "1", "again", "2", "twice", "3")),
            "c",
                owning(
                    Map.of(
                        "gone", "4", "leader", "5", "web", "6", Claim.LOCK_PREFIX + "gone", "7")),
            "d", owning(Map.of("frozen", "8")));
    var after =
        Map.of(
            "a",
            owning(Map.of("same", "1", "again", "9", "twice", "3", "leader", "10")),
            "b",
            new NodeHoldings(
                0, Map.of("twice", "11", "new", "12"), Map.of("web", ofDeadNode), List.of()));

    assertThat(NameOutcome.between(before, after, Set.of("d")))
        .map(it -> (it.lock() ? "lock " : "") + it.name() + " " + it.describe())
        .containsExactlyInAnyOrder(
            "gone ended on c",
            "lock gone ended on c",
            "twice has owners on a and b",
            "frozen is out of reach on d",
            "web stays with c while its lease lasts",
            "leader moved from c to a",
            "again has a new owner on a",
            "new registered on b");
  }

  @Test
  void a_lease_of_a_client_is_one_owner_whichever_nodes_list_it() {
    var listing = leasing("web", new Leased(new ClaimHolder("shop", "", "::1", "k"), false, TTL));

    assertThat(between(Map.of("c", listing), Map.of("a", listing, "b", listing))).isEmpty();
    assertThat(between(Map.of("c", listing), Map.of()))
        .containsExactly("ended on client 'shop at ::1'");
  }

  @Test
  void an_election_moves_only_when_another_node_leads() {
    var before = Map.of("a", election("a", true), "b", election("a", false));

    assertThat(between(before, Map.of("a", election("a", true)))).isEmpty();
    assertThat(between(before, Map.of("b", election("a", false))))
        .containsExactly("stays with a while its lease lasts");
    assertThat(between(before, Map.of("b", election("c", false), "c", election("c", true))))
        .containsExactly("moved from a to c");
  }

  @Test
  void a_conflict_of_leases_names_their_holders_instead_of_their_hosts() {
    var before = Map.of("a", election("a", true), "b", election("b", true));
    var hosts = List.of(conflict("leader", "c", "d"));
    var after = new NodeHoldings(0, Map.of(), election("a", true).leased(), hosts);

    assertThat(between(before, Map.of("a", after))).containsExactly("conflict: a won, b lost");
  }

  @Test
  void a_report_waits_only_for_a_short_lease_of_a_node_on_another_side() {
    NodeHoldings holdings = election("a", false);

    assertThat(holdings.awaitsExpiry(List.of("b"), TTL)).isTrue();
    assertThat(holdings.awaitsExpiry(List.of("a", "b"), TTL)).isFalse();
    assertThat(holdings.awaitsExpiry(List.of("b"), TTL.minusSeconds(1))).isFalse();
  }

  @Test
  void a_side_counts_a_name_that_was_registered_after_its_first_node_was_read() {
    var later = new NodeHoldings(1, Map.of("greeter", "1"), Map.of(), List.of());
    var holdings = Map.of("a", NodeHoldings.NONE, "b", later);

    assertThat(NodeHoldings.visibleOn(List.of("a", "b"), holdings)).isOne();
    assertThat(NodeHoldings.visibleOn(List.of("a", "c"), holdings)).isZero();
  }

  private static List<String> between(
      Map<String, NodeHoldings> before, Map<String, NodeHoldings> after) {
    return NameOutcome.between(before, after, Set.of()).stream()
        .map(NameOutcome::describe)
        .toList();
  }

  private static NodeHoldings election(String leader, boolean isHere) {
    return leasing(
        "leader", new Leased(new ClaimHolder("", leader, "", "of " + leader), isHere, TTL));
  }

  private static NodeHoldings leasing(String name, Leased lease) {
    return new NodeHoldings(0, Map.of(), Map.of(name, lease), List.of());
  }

  @Test
  void a_new_conflict_is_told_once_with_its_final_winner() {
    var old = conflict("old", "a", "b");
    var first = conflict("x", "b", "c");
    var after =
        Map.of(
            "a",
            owning(Map.of(), old, first),
            "b",
            owning(Map.of(), old, first, conflict("x", "a", "b")));

    assertThat(NameOutcome.between(Map.of("a", owning(Map.of(), old)), after, Set.of()))
        .map(NameOutcome::describe)
        .containsExactly("conflict: a won, b and c lost");
  }

  @Test
  void the_text_cuts_a_long_list_and_keeps_names_from_controlling_the_terminal() {
    var ended =
        new NameOutcome("x\033", false, NameOutcome.Kind.ENDED, List.of("c"), List.of(), "", "");
    var names = Collections.nCopies(ClusterReport.ROWS_MAX + 2, ended);

    String text = new ClusterReport("kill", "killed c", List.of(), names, "a sees a,c").text();

    assertThat(text.lines().filter(it -> it.contains("x?"))).hasSize(ClusterReport.ROWS_MAX);
    assertThat(text).contains("and 2 more", "not settled: a sees a,c");
  }

  private static NodeHoldings owning(Map<String, String> owned, ConflictRow... conflicts) {
    return new NodeHoldings(0, owned, Map.of(), List.of(conflicts));
  }

  private static ConflictRow conflict(String name, String winner, String loser) {
    return new ConflictRow(name, "<" + winner + "#1.1>", List.of("<" + loser + "#1.1>"), "", 1, 0);
  }
}
