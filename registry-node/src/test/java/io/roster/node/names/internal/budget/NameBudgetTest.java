package io.roster.node.names.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameBudgetTest {
  private static final NodeId SELF = node("a");
  private static final ProcessName NEW = new ProcessName("new");
  private static final long MIB = 1 << 20;

  private long nowNanos;
  private final NameBudget budget = new NameBudget(SELF, () -> nowNanos, 256 * MIB);
  private final ClaimTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0).table();

  @BeforeEach
  void watch() {
    budget.watch(table);
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }

  private static void add(NameBudget budget, int names) {
    add(budget, names, Map.of());
  }

  private static void add(NameBudget budget, int names, Map<String, String> metadata) {
    var name = new ProcessName("n".repeat(20));
    var claim = Claim.first(name, 1, new Pid(SELF, 1), new RegistrationId(SELF, 1), metadata);
    ClaimRow row = ClaimRow.of(List.of(claim), Optional.of(claim), List.of());
    IntStream.range(0, names).forEach(_ -> budget.changing(name.value(), null, row));
  }

  @Test
  void names_may_take_two_thirds_of_a_heap_but_not_all() {
    add(budget, 390_000);
    assertThat(budget.isTight()).isTrue();
    assertThat(budget.admits(NEW, 400)).isTrue();

    add(budget, 60_000);
    assertThat(budget.admits(NEW, 400)).isFalse();
    assertThat(budget.admits(NEW, 0)).isTrue();
  }

  @Test
  void a_million_names_fit_the_heap_of_the_benchmark() {
    var large = new NameBudget(SELF, () -> 0, 1536 * MIB);
    add(large, 1_000_000);

    assertThat(large.isTight()).isFalse();
  }

  @Test
  void the_store_counts_as_after_the_loss_of_a_node() {
    add(budget, 1_000);
    long withAllCopies = budget.usedBytes();

    table.complete.addAll(List.of(node("b"), node("c"), node("d")));
    assertThat(budget.usedBytes()).isEqualTo(withAllCopies);
    table.complete.add(node("e"));
    assertThat(budget.usedBytes()).isLessThan(withAllCopies);
  }

  @Test
  void large_metadata_lowers_no_limit_of_a_voter_in_a_small_cluster() {
    long usual = budget.limitBytes();
    add(budget, 55_000, Map.of("k", "v".repeat(1_000)));
    budget.reserveForVoter(55_000);

    assertThat(budget.limitBytes()).isEqualTo(usual);
  }

  @ParameterizedTest
  @CsvSource({
    "8, 20, 0, false",
    "4, 255, 0, false",
    "4, 20, 60, false",
    "16, 20, 1000, false",
    "100, 20, 0, true",
    "100, 20, 1000, true"
  })
  void a_voter_takes_as_many_names_as_another_node(
      int nodes, int length, int labelBytes, boolean isLeased) {
    Map<String, String> metadata = labelBytes == 0 ? Map.of() : Map.of("k", "v".repeat(labelBytes));
    var name =
        Footprint.of("n".repeat(length), SELF, Claim.checkedMetadata(NEW, metadata), isLeased);

    assertThat(name.logged()).isLessThanOrEqualTo(name.onOneOf(nodes - 1));
  }

  @ParameterizedTest
  @CsvSource({
    "4, 1, 1, 1, 1.4",
    "8, 1, 1, 1.3, 1.8",
    "16, 1, 1.3, 1.6, 2.2",
    "100, 1.1, 1.6, 1.8, 2.7"
  })
  void the_factors_of_the_upgrade_guide_are_enough_for_a_voter(
      int nodes, double leased, double plain, double labelled, double ownProcess) {
    for (int bytes = 0; bytes <= 1_000; bytes++) {
      var metadata =
          Claim.checkedMetadata(NEW, bytes == 0 ? Map.of() : Map.of("k", "v".repeat(bytes)));
      var ofLease = Footprint.of("n".repeat(20), SELF, metadata, true);
      var name = Footprint.of("n".repeat(20), SELF, metadata, false);
      double before = name.onOneOf(nodes - 1);

      assertThat((double) ofLease.logged() / ofLease.onOneOf(nodes - 1)).isLessThan(leased);
      assertThat(name.logged() / before).isLessThan(bytes == 0 ? plain : labelled);
      assertThat((name.logged() + Footprint.OWNER_BYTES) / before).isLessThan(ownProcess);
    }
  }

  @Test
  void a_voter_lowers_its_limit_while_its_tables_exceed_their_weight() {
    IntStream.range(0, 99).forEach(i -> table.complete.add(node("n" + i)));
    add(budget, 560_000);
    budget.reserveForVoter(100_000);
    assertThat(budget.ownLimitBytes()).isBetween(1L, budget.usedBytes());

    budget.reserveForVoter(1);
    assertThat(budget.admits(NEW, 400)).isTrue();

    add(budget, 100_000);
    budget.reserveForVoter(1);
    assertThat(budget.admits(NEW, 400)).isFalse();
  }

  @Test
  void the_smallest_limit_counts_until_its_node_has_been_silent_for_a_minute() {
    for (int i = 0; i < 3; i++) {
      budget.onLimit(new NodeName("small"), MIB);
      nowNanos += Duration.ofSeconds(59).toNanos();
      assertThat(budget.limitBytes()).isEqualTo(MIB);
    }

    nowNanos += Duration.ofSeconds(2).toNanos();
    assertThat(budget.limitBytes()).isEqualTo(budget.ownLimitBytes());
  }

  @Test
  void a_burst_leaves_room_for_those_of_the_other_nodes() {
    budget.countPending(budget.limitBytes() / 3);

    assertThat(budget.refusal(NEW, 400).orElseThrow()).contains("pending");
  }
}
