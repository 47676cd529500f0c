package io.roster.junit;

import static io.roster.junit.Difference.FULL_RESTART;
import static io.roster.junit.Difference.MOST_NODES_FAIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.naming.Registration;
import io.roster.net.client.Lease;
import io.roster.net.client.LiveNames;
import io.roster.net.client.RosterClient;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Faults that users of etcd, Consul and ZooKeeper have reported. */
@Tag("slow")
@Timeout(240)
class PeerFaultsTest {

  private static final List<String> VOTERS = List.of("a", "b", "c");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @AutoClose private final TestCluster cluster;

  PeerFaultsTest(Mode mode) {
    cluster = mode.start(TestCluster.optionsOf(3, false));
  }

  /** Asks for a name with a lease that nobody renews. */
  private CompletableFuture<RegistryReply> abandon(String name, int seconds, long waitMillis) {
    var service = RegistryService.of(cluster.node().system());
    return service
        .open(seconds * 1_000L)
        .thenCompose(
            it ->
                service.submit(
                    new Acquire(((Opened) it).lease(), name, false, Map.of(), waitMillis, 0)));
  }

  private void failDisksAfter(long operations) {
    cluster.disks.values().forEach(it -> it.failAfter(operations));
  }

  /**
   * https://github.com/etcd-io/etcd/issues/15247, https://github.com/hashicorp/consul/issues/1290
   */
  @ModeTest(cases = {"10", "100"})
  void a_leader_that_returns_from_a_long_pause_ends_no_lease(int count) {
    RosterClient client = cluster.client();
    var leases = new HashMap<String, Lease>();
    IntStream.range(0, count)
        .forEach(i -> leases.put("job" + i, client.lease(MINUTE.dividedBy(2))));
    leases.forEach((name, it) -> it.lock(name, Duration.ZERO).orElseThrow());

    for (String voter : VOTERS) {
      cluster.pause(voter);
      cluster.advance(MINUTE.dividedBy(2));
      cluster.resume(voter);
    }

    assertThat(leases.values()).allMatch(Lease::isAlive);
    assertThat(cluster.node().locks().list()).hasSize(count);
  }

  /** https://github.com/etcd-io/etcd/issues/20273 */
  @ModeTest(onlyWithVoters = FULL_RESTART)
  void repeated_restarts_of_all_voters_keep_no_dead_holder_alive() {
    assertThat(abandon("web", 30, 0).join()).isInstanceOf(Granted.class);

    IntStream.range(0, 5).forEach(_ -> cluster.restartAll(() -> {}));

    assertThat(abandon("web", 30, 0).join()).isInstanceOf(Granted.class);
  }

  /** https://github.com/etcd-io/etcd/issues/2660, https://github.com/etcd-io/etcd/issues/10686 */
  @ModeTest(
      onlyWithVoters = MOST_NODES_FAIL,
      cases = {"500", "5000"})
  void leases_outlast_an_outage_of_the_disks_and_then_expire_for_all_watchers(int count) {
    LiveNames copy = cluster.client("b").follow("web/");
    IntStream.range(0, count)
        .mapToObj(i -> abandon("web/" + i, 120, 0))
        .toList()
        .forEach(CompletableFuture::join);
    await().atMost(MINUTE).until(() -> copy.entries().size() == count);

    failDisksAfter(0);
    cluster.advance(MINUTE.multipliedBy(2));
    failDisksAfter(Long.MAX_VALUE);
    cluster.settle();
    assertThat(cluster.node().names("web/")).hasSize(count);

    cluster.kill("a");
    cluster.advance(MINUTE.multipliedBy(2));
    await().atMost(MINUTE).until(() -> copy.entries().isEmpty());
    assertThat(cluster.addNode("a").names("web/")).isEmpty();
  }

  /** https://github.com/etcd-io/etcd/issues/9921 */
  @ModeTest(cases = {"10", "100"})
  void a_waiter_whose_lease_has_expired_is_told_and_delays_no_other(int count) {
    assertThat(abandon("job", 30, 0).join()).isInstanceOf(Granted.class);
    var expiring = IntStream.range(0, count).mapToObj(_ -> abandon("job", 5, 60_000)).toList();
    var last = abandon("job", 120, 60_000);

    cluster.advance(MINUTE.dividedBy(2));

    assertThat(expiring)
        .allMatch(it -> it.join() instanceof Failed failed && failed.problem() == Problem.ENDED);
    assertThat(last.join()).isInstanceOf(Granted.class);
  }

  /** https://github.com/samuel/go-zookeeper/pull/237 */
  @ModeTest(onlyWithVoters = MOST_NODES_FAIL)
  void a_request_that_fails_in_an_outage_leaves_no_owner_behind() {
    RosterNode a = cluster.node("a");
    RosterNode b = cluster.node("b");
    var pid = a.system().spawn(self -> self.receive(Void.class));
    failDisksAfter(1);
    assertThat(a.names().register("web", pid)).isInstanceOf(Registration.Unknown.class);
    assertThat(a.locks().tryLock("job")).isInstanceOf(LockResult.Unavailable.class);

    failDisksAfter(Long.MAX_VALUE);
    cluster.settle();

    assertThat(b.names().whereis("web")).isEmpty();
    assertThat(b.locks().tryLock("job")).isInstanceOf(LockResult.Acquired.class);
    assertThat(a.names().register("web", pid)).isInstanceOf(Registration.Registered.class);
  }
}
