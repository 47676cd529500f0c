package io.roster.junit.voters;

import static io.roster.junit.voters.Voters.ADDRESS;
import static io.roster.junit.voters.Voters.TIMEOUT;
import static io.roster.junit.voters.Voters.TTL;
import static io.roster.junit.voters.Voters.afterDown;
import static io.roster.junit.voters.Voters.claim;
import static io.roster.junit.voters.Voters.idle;
import static io.roster.junit.voters.Voters.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration.Registered;
import io.roster.core.signal.ExitReason;
import io.roster.junit.TestCluster;
import io.roster.net.client.Lease;
import io.roster.node.RosterNode;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The process that stands for a lease. */
@Timeout(180)
class VotersLeasesTest {
  @AutoClose private final TestCluster cluster = start("d");
  private final RosterNode d = cluster.node("d");
  private final Lease lease = cluster.client("a").lease(TTL);
  private final long token = lease.lock("job", Duration.ZERO).orElseThrow();

  private Claim register() {
    assertThat(lease.register("web", ADDRESS)).isTrue();
    cluster.settle();
    return claim(d, "web");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "leave", "pause", "split"})
  void a_lease_gets_a_new_pid_and_epoch_when_its_node_is_lost_and_keeps_all_else(String fault) {
    Claim before = register();
    var down = afterDown(d, before.owner());
    var events = new ConcurrentLinkedQueue<NameEvent>();
    var _ = d.names().watch("web", events::add);
    String home = cluster.nodeOf("web");

    switch (fault) {
      case "kill" -> cluster.kill(home);
      case "leave" -> cluster.leave(home);
      case "pause" -> cluster.pause(home);
      default -> cluster.split(home);
    }
    cluster.advance(TTL);

    assertThat(down).succeedsWithin(TIMEOUT);
    assertThat(lease.lock("job", Duration.ZERO)).hasValue(token);
    Claim after = claim(d, "web");
    assertThat(cluster.nodeOf("web")).isNotEqualTo(home);
    assertThat(cluster.node(cluster.nodeOf("web")).system().isAlive(after.owner())).isTrue();
    if (fault.equals("leave")) {
      assertThat(down.join().reason()).isEqualTo(new ExitReason.Moved(after.owner()));
    }
    assertThat(after.epoch()).isGreaterThan(before.epoch());
    assertThat(after.metadata()).isEqualTo(ADDRESS);
    await().atMost(TIMEOUT).until(() -> !events.isEmpty());
    assertThat(events).noneMatch(NameEvent.Unregistered.class::isInstance);
  }

  @Test
  void the_names_of_a_lease_have_one_pid_that_refuses_calls_and_exits_with_the_lease() {
    assertThat(lease.register("other", ADDRESS)).isTrue();
    Pid pid = register().owner();
    var down = afterDown(d, pid);

    assertThat(d.names().whereis("other")).contains(pid);
    assertThat(d.names().ref("web").call(_ -> "hello", TIMEOUT).toString())
        .contains("belongs to a lease");
    cluster.settle();
    assertThat(down).isNotDone();

    lease.close();
    cluster.settle();

    assertThat(down).succeedsWithin(TIMEOUT);
    assertThat(d.names().register("web", idle(d))).isInstanceOf(Registered.class);
  }

  @Test
  void stopping_its_pid_ends_a_lease() {
    d.system().exit(register().owner(), ExitReason.killed());

    assertEnds();
    assertThat(d.names().whereis("web")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_lease_ends_when_a_process_takes_one_of_its_names(boolean isTransfer) {
    Pid from = register().owner();
    Pid to = idle(d);

    assertThat(isTransfer ? d.names().transfer("web", from, to) : d.names().reRegister("web", to))
        .isInstanceOf(Registered.class);

    assertEnds();
    assertThat(cluster.nodes())
        .allSatisfy(it -> assertThat(it.names().whereis("web")).contains(to));
  }

  /** Settling takes less than the time to live, so the lease has not merely expired. */
  private void assertEnds() {
    cluster.settle();
    assertThat(lease.isAlive()).isFalse();
    assertThat(d.locks().tryLock("job").orElseThrow().token()).isGreaterThan(token);
  }
}
