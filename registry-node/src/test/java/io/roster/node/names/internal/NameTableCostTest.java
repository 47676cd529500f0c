package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tests with a timeout take about a second at linear cost and minutes at quadratic cost. */
class NameTableCostTest {
  private static final NodeId SELF = SampleClaims.node("a");
  private static final NodeId PEER = SampleClaims.node("b");
  private static final int MANY = 100_000;

  private final NameTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0);

  private List<NamesEffect> register(int i) {
    return table.handle(
        new NamesInput.Register(
            i,
            new ProcessName("n" + i),
            new Pid(SELF, i),
            Map.of(),
            new NamesInput.Mode.Unique(),
            1,
            Long.MAX_VALUE),
        0);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void an_exit_does_not_scan_all_pending_registrations() {
    for (int i = 1; i <= MANY; i++) {
      register(i);
    }
    for (int i = 1; i <= MANY; i++) {
      table.handle(new NamesInput.Exited(new Pid(SELF, i)), 0);
    }

    assertThat(table.isIdle()).isTrue();
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void a_node_failure_does_not_sort_the_members_for_each_name() {
    var claims = new ArrayList<Claim>();
    for (int i = 1; i <= MANY / 2; i++) {
      table.handle(new NamesInput.MemberUp(SampleClaims.node("m" + i)), 0);
      claims.add(
          Claim.first(
              new ProcessName("n" + i),
              1,
              new Pid(PEER, i),
              new RegistrationId(PEER, i),
              Map.of()));
    }
    table.handle(new NamesInput.MemberUp(PEER), 0);
    table.handle(new NamesInput.Received(PEER, new NamesMessage.Snapshot(1, 0, 1, claims)), 0);

    var effects = new ArrayList<>(table.handle(new NamesInput.MemberDown(PEER), 0));
    assertThat(effects).as("the first step").hasSizeLessThan(claims.size() / 2);
    assertThat(table.table().count("")).as("names that lookups find").isZero();
    while (table.wakeNanos() == 0) {
      effects.addAll(table.tick(0));
    }

    assertThat(effects).filteredOn(NamesEffect.Publish.class::isInstance).hasSameSizeAs(claims);
  }

  @Test
  void a_burst_of_changes_shares_one_frame_that_precedes_the_replies() {
    for (int i = 1; i <= 100; i++) {
      var submit = (NamesEffect.Submit) register(i).getFirst();
      table.handle(
          new NamesInput.Stored(
              submit.ticket(), submit.operation().apply(Optional.empty()).answer()),
          0);
    }

    assertThat(table.wakeNanos()).isZero();
    assertThat(table.tick(0)).hasSize(101).first().isInstanceOf(NamesEffect.Send.class);
  }

  @Test
  void an_idle_table_wakes_once_a_second() {
    table.tick(table.wakeNanos());

    assertThat(table.wakeNanos()).isEqualTo(2_000_000_000L);
  }
}
