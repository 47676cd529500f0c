package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a lease's former hosts have left in the name store must not end it. */
class StaleStoreTest {
  private static final String LEASE = "lease";
  private static final ProcessName LOCK = new ProcessName(Claim.LOCK_PREFIX + "l");

  @Test
  void the_store_keeps_the_epoch_of_a_lock_that_waits_for_its_adoption() {
    var script = new LeaseScript(0);
    Claim held = lock(script);

    script.cluster.crash(0);
    script.run(6_000);

    assertThat(submit(script, new StoreOperation.Find(LOCK)))
        .isEqualTo(new StoreAnswer.Taken(held));
  }

  @Test
  void an_adopted_lease_loses_no_lock_to_the_stale_record_of_a_silent_node() {
    var script = new LeaseScript(0);
    replaceInStore(script, lock(script));
    Runnable resume = script.cluster.nodes.get(2).stallNames();

    script.cluster.nodes.get(1).setAside(Set.of(script.cluster.nodes.getFirst().id.name()));
    var _ = script.renew(1, LEASE);
    script.run(8_000);
    resume.run();
    script.run(3_000);

    var _ = script.renew(1, LEASE);
    assertThat(
            script
                .cluster
                .nodes
                .get(1)
                .table
                .table()
                .claimOf(LOCK.value(), script.cluster.nodes.get(1).id))
        .isPresent();
  }

  /** A former host raises the epoch by small steps, and a grant 1 ms later by a thousand. */
  @ParameterizedTest
  @CsvSource({"2, true", "1000, false"})
  void an_adopted_lease_loses_its_lock_only_to_the_tombstone_of_a_later_grant(
      long raise, boolean isKept) {
    var script = new LeaseScript(0);
    Claim former = lock(script);
    SimQuorumNode adopter = script.cluster.nodes.get(1);
    script.cluster.crash(0);
    var _ = script.renew(1, LEASE);
    script.run(8_000);

    submit(
        script, new StoreOperation.WriteBack(former.withEpoch(former.epoch() + raise), Set.of()));
    submit(script, new StoreOperation.Release(LOCK, former.id()));
    script.run(70_000); // beyond the routine write-back

    assertThat(adopter.table.table().claimOf(LOCK.value(), adopter.id).isPresent())
        .isEqualTo(isKept);
  }

  private static Claim lock(LeaseScript script) {
    script.open(0, LEASE);
    script.send(0, new RegistryRequest.Acquire(LEASE, "l", true, Map.of(), 0, 0), _ -> {});
    script.run(1_000);
    return script.cluster.nodes.getFirst().table.table().claim(LOCK.value()).orElseThrow();
  }

  /** As a merge does, with a claim of the third node that has ended. */
  private static Claim replaceInStore(LeaseScript script, Claim held) {
    NodeId node = script.cluster.nodes.get(2).id;
    Claim stale = held.transferredTo(new Pid(node, 99), new RegistrationId(node, 99), Map.of());
    submit(script, new StoreOperation.Take(stale, Set.of(held.id())));
    return stale;
  }

  private static StoreAnswer submit(LeaseScript script, StoreOperation operation) {
    var answers = new ArrayList<StoreAnswer>();
    do {
      script.cluster.submit(script.cluster.nodes.get(1), operation, answers::add);
      script.run(10);
    } while (answers.getLast() instanceof StoreAnswer.Indeterminate);
    return answers.getLast();
  }
}
