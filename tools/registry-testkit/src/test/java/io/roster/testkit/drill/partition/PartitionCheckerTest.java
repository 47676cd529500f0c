package io.roster.testkit.drill.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.partition.Event.Agreed;
import io.roster.testkit.drill.partition.Event.Cut;
import io.roster.testkit.drill.partition.Event.Exited;
import io.roster.testkit.drill.partition.Event.Granted;
import io.roster.testkit.drill.partition.Event.Healed;
import io.roster.testkit.drill.partition.Event.Lost;
import io.roster.testkit.drill.partition.Event.Removed;
import io.roster.testkit.drill.partition.Event.SawDown;
import io.roster.testkit.drill.partition.Event.Undecided;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Each test corrupts one detail of a passing drill with three sides of one node. Node 1 owns {@code
 * kept} and wins {@code fought}. Node 2 releases {@code gone}.
 */
class PartitionCheckerTest {

  private static final Split SPLIT = Split.parse("1,1,1", 3);
  private static final long SECOND = 1_000_000_000L;

  private static final ObservedClaim KEPT = new ObservedClaim(1, "kept", 1);
  private static final ObservedClaim GONE = new ObservedClaim(2, "gone", 2);
  private static final ObservedClaim FOUGHT_1 = new ObservedClaim(3, "fought", 1);
  private static final ObservedClaim FOUGHT_2 = new ObservedClaim(4, "fought", 2);
  private static final ObservedClaim FOUGHT_3 = new ObservedClaim(5, "fought", 3);

  private final List<History.Entry> history = new ArrayList<>();
  private final Map<Integer, Map<String, String>> replicas = new TreeMap<>();
  private final Set<Integer> alive = new TreeSet<>();

  @BeforeEach
  void arrange_a_drill_that_passes() {
    at(1, new Granted(KEPT, "p1"));
    at(1, new Granted(GONE, "p2"));
    at(10, new Cut());
    for (int observer = 1; observer <= 3; observer++) {
      for (int subject = 1; subject <= 3; subject++) {
        if (observer != subject) {
          at(10 + observer, new SawDown(observer, subject));
        }
      }
    }
    at(14, new Granted(FOUGHT_1, "p3"));
    at(14, new Granted(FOUGHT_2, "p4"));
    at(14, new Granted(FOUGHT_3, "p5"));
    at(15, new Removed(GONE));
    at(15, new Exited(GONE, "normal"));
    at(20, new Healed());
    at(21, new Lost(FOUGHT_2, "p3"));
    at(21, new Lost(FOUGHT_3, "p3"));
    at(21, new Exited(FOUGHT_2, "conflict"));
    at(22, new Agreed());
    for (int node = 1; node <= 3; node++) {
      replicas.put(node, new HashMap<>(Map.of("kept", "p1", "fought", "p3")));
    }
    alive.addAll(Set.of(1, 3));
  }

  @Test
  void a_correct_drill_passes() {
    assertThat(check().complaints()).isEmpty();
    assertThat(check().toJson())
        .isEqualTo(
            "{\"verdict\":\"pass\",\"nodes\":3,\"names\":2,\"conflicts\":1,\"losers\":2,"
                + "\"losersTold\":2,\"one\":2,\"none\":0,\"many\":0,\"removedBack\":0,"
                + "\"replicasEqual\":true,\"detectMs\":3000,\"healMs\":2000}");
  }

  @Test
  void fails_if_a_loser_is_not_notified() {
    forget(new Lost(FOUGHT_3, "p3"));

    assertThat(check().losersTold()).isOne();
    assertComplaint("2 claims lost, 1 were notified once");
  }

  @Test
  void fails_if_a_loser_is_notified_twice() {
    at(23, new Lost(FOUGHT_3, "p3"));

    assertComplaint("1 name whose loser was notified more than once: fought");
  }

  @Test
  void fails_if_an_owner_gets_a_loss_notification() {
    at(23, new Lost(FOUGHT_1, "p4"));

    assertComplaint("1 name whose owner got a loss notification: fought");
  }

  @Test
  void fails_if_a_loser_stays_alive() {
    alive.add(FOUGHT_2.id());

    assertThat(check().many()).isOne();
    assertComplaint("1 name with more than one owner: fought");
  }

  @Test
  void fails_if_replicas_list_different_owners() {
    replicas.put(3, Map.of("kept", "p1", "fought", "p5"));

    assertThat(check().many()).isOne();
    assertThat(check().replicasEqual()).isFalse();
    assertComplaint("replicas differ");
  }

  @Test
  void fails_if_a_replica_lacks_a_name() {
    replicas.put(2, Map.of("fought", "p3"));

    assertThat(check().none()).isOne();
    assertComplaint("1 name without a live owner on every node: kept");
  }

  @Test
  void fails_if_an_owner_is_dead() {
    alive.remove(KEPT.id());
    at(23, new Exited(KEPT, "killed"));

    assertThat(check().none()).isOne();
    assertComplaint("1 name whose owner exited without a notification: kept (killed)");
  }

  @Test
  void fails_if_all_claims_lose() {
    alive.remove(FOUGHT_1.id());
    at(23, new Lost(FOUGHT_1, "p4"));

    assertThat(check().none()).isOne();
    assertComplaint("2 claims lost, 3 were notified once");
  }

  @Test
  void fails_if_replicas_agree_on_a_dead_owner() {
    replicas.values().forEach(replica -> replica.put("fought", "p4"));

    assertThat(check().none()).isOne();
  }

  @Test
  void fails_if_a_released_name_reappears() {
    replicas.values().forEach(replica -> replica.put("gone", "p2"));

    assertThat(check().removedBack()).isOne();
    assertComplaint("1 name registered again after release: gone");
  }

  @Test
  void another_side_may_take_a_released_name() {
    var again = new ObservedClaim(6, "gone", 3);
    at(16, new Granted(again, "p6"));
    replicas.values().forEach(replica -> replica.put("gone", "p6"));
    alive.add(again.id());

    assertThat(check().isPass()).isTrue();
    assertThat(check().names()).isEqualTo(3);
  }

  @Test
  void fails_if_one_side_grants_a_name_twice() {
    var rival = new ObservedClaim(6, "fought", 1);
    at(14, new Granted(rival, "p6"));
    at(21, new Lost(rival, "p3"));

    assertComplaint("1 name granted twice on one side: fought");
  }

  @Test
  void fails_if_a_claim_gets_no_reply() {
    at(16, new Undecided(new ObservedClaim(6, "late", 1), "timed out"));

    assertComplaint("1 name with a claim that got no reply: late");
  }

  @Test
  void fails_if_a_node_does_not_detect_a_long_cut() {
    forget(new SawDown(2, 3));

    assertThat(check().detectMs()).isEmpty();
    assertComplaint("while the network was cut node 2 did not report node 3 as down");
  }

  @Test
  void detection_after_the_heal_does_not_count() {
    forget(new SawDown(2, 3));
    at(21, new SawDown(2, 3));

    assertThat(check().detectMs()).isEmpty();
  }

  @Test
  void a_short_cut_need_not_be_detected() {
    history.removeIf(entry -> entry.event() instanceof SawDown);
    history.removeIf(entry -> entry.event() instanceof Healed);
    at(12, new Healed());

    assertThat(check().isPass()).isTrue();
    assertThat(check().toJson()).contains("\"detectMs\":null");
  }

  @Test
  void fails_if_replicas_never_agree() {
    forget(new Agreed());

    assertThat(check().healMs()).isEmpty();
    assertComplaint("the replicas never agreed on one owner each");
  }

  @Test
  void fails_with_too_few_conflicts() {
    var verdict =
        PartitionChecker.check(
            SPLIT, history, new FinalState(replicas, alive), 2, DrillTraffic.Result.NONE);

    assertThat(verdict.complaints()).contains("1 contested names, expected at least 2");
    assertThat(verdict.toJson()).startsWith("{\"verdict\":\"fail\"");
  }

  @Test
  void agreement_requires_equal_and_correct_replicas() {
    assertThat(PartitionChecker.agree(history, replicas)).isTrue();

    replicas.values().forEach(replica -> replica.put("gone", "p2"));
    assertThat(PartitionChecker.agree(history, replicas)).isFalse();

    replicas.values().forEach(replica -> replica.remove("gone"));
    replicas.values().forEach(replica -> replica.remove("kept"));
    assertThat(PartitionChecker.agree(history, replicas)).isFalse();
  }

  private PartitionVerdict check() {
    return PartitionChecker.check(
        SPLIT, history, new FinalState(replicas, alive), 1, DrillTraffic.Result.NONE);
  }

  private void assertComplaint(String complaint) {
    assertThat(check().isPass()).isFalse();
    assertThat(check().complaints()).contains(complaint);
  }

  private void at(long seconds, Event event) {
    history.add(new History.Entry(seconds * SECOND, event));
  }

  private void forget(Event event) {
    assertThat(history.removeIf(entry -> entry.event().equals(event))).isTrue();
  }
}
