package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessBody;
import io.roster.net.client.Lease;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Each side of a split has an owner of a lock and a name. That on a is older. */
class LockAndNameTest {
  private static final String NAME = "scheduler";
  private static final Duration LONG = Duration.ofMinutes(5);

  private final TestCluster cluster;

  LockAndNameTest() {
    cluster = Mode.startWithLocksOnEverySide(2);
  }

  @BeforeEach
  void split() {
    cluster.split("a");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest(
      onlyWithoutVoters = GRANTS_IN_A_SPLIT,
      cases = {"false", "true"})
  void the_process_that_keeps_the_lock_gets_the_name(boolean traps) {
    Pid older = start("a", traps, self -> self.receive());
    Pid newer = start("b", traps, self -> self.receive());

    cluster.heal();

    assertThat(cluster.node("a").system().isAlive(older)).isFalse();
    assertOwner(newer);
    assertThat(cluster.node("a").locks().list()).hasSize(1);
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void a_process_that_outlives_the_loss_of_its_lock_keeps_its_older_name() {
    Pid older = start("a", true, self -> self.receive(Void.class));
    start("b", false, self -> self.receive());

    cluster.heal();

    assertOwner(older);
    assertThat(cluster.node("b").locks().list()).isEmpty();
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void the_lease_that_keeps_the_lock_gets_the_name() {
    Lease older = lease("a");
    Lease newer = lease("b");
    Pid owner = cluster.node("b").names().whereis(NAME).orElseThrow();

    cluster.heal();
    cluster.advance(Duration.ofSeconds(5));

    assertOwner(owner);
    assertThat(older.ended().join()).contains("$lock/" + NAME);
    assertThat(newer.isAlive()).isTrue();
  }

  @ModeTest(
      onlyWithoutVoters = GRANTS_IN_A_SPLIT,
      cases = {"b", "c"})
  void a_lease_that_changes_sides_keeps_its_lock_and_name_with_the_higher_token(String rivalNode) {
    Lease moving = leaseOnSideOfA();
    Lease rival = lease(rivalNode);
    awaitNextMillisecond();
    long token = moving.lock(NAME, LONG).orElseThrow();
    assertThat(moving.register(NAME, Map.of())).isTrue();

    changeSidesAndHeal(moving);

    assertOwner(cluster.node("b").names().whereis("adopted").orElseThrow());
    assertThat(moving.isAlive()).isTrue();
    assertThat(moving.lock(NAME, LONG)).hasValue(token);
    assertThat(rival.ended().join()).contains("$lock/" + NAME);
  }

  /** "moving=x" registers x for the lease that changes sides. */
  @ModeTest(
      onlyWithoutVoters = GRANTS_IN_A_SPLIT,
      cases = {
        "moving=x rival=x, true",
        "rival=x moving=x, false",
        "moving=x moving=lock rival=x rival=lock, false",
        "rival=y moving=x moving=y rival=x, false"
      })
  void a_lease_that_changes_sides_keeps_its_older_name_if_it_survives(String steps, boolean wins) {
    for (String rivalNode : List.of("b", "c")) {
      Lease moving = leaseOnSideOfA();
      Lease rival = cluster.node(rivalNode).lease(LONG);
      for (String step : steps.split(" ", -1)) {
        awaitNextMillisecond();
        Lease lease = step.startsWith("moving") ? moving : rival;
        String name = step.substring(step.indexOf('=') + 1);
        assertThat(
                name.equals("lock")
                    ? lease.lock(name, LONG).isPresent()
                    : lease.register(name, Map.of()))
            .isTrue();
      }

      changeSidesAndHeal(moving);

      assertThat((wins ? rival : moving).ended()).succeedsWithin(Scripted.TIMEOUT);
      try (Lease winner = wins ? moving : rival) {
        assertThat(winner.register("x", Map.of())).as("the rival is on " + rivalNode).isTrue();
      }
    }
  }

  private Lease leaseOnSideOfA() {
    cluster.heal();
    if (cluster.nodes().size() < 3) {
      cluster.addNode(Mode.options("c").withLocksOnEverySide(true));
    }
    Lease lease = cluster.client("a").lease(LONG);
    cluster.settle();
    cluster.split("a");
    return lease;
  }

  private void changeSidesAndHeal(Lease moving) {
    cluster.pause("a");
    assertThat(moving.register("adopted", Map.of())).isTrue();
    cluster.resume("a");
    cluster.heal();
    cluster.advance(Duration.ofSeconds(5));
  }

  private Pid start(String nodeName, boolean traps, ProcessBody rest) {
    awaitNextMillisecond();
    RosterNode node = cluster.node(nodeName);
    var started = new CompletableFuture<Pid>();
    node.system()
        .spawn(
            self -> {
              self.trapExits(traps);
              node.locks().lock(NAME, LONG).orElseThrow();
              node.names().register(NAME, self.pid());
              started.complete(self.pid());
              rest.run(self);
            });
    return started.join();
  }

  private Lease lease(String nodeName) {
    awaitNextMillisecond();
    Lease lease = cluster.node(nodeName).lease(LONG);
    assertThat(lease.lock(NAME, LONG)).isPresent();
    assertThat(lease.register(NAME, Map.of())).isTrue();
    return lease;
  }

  /** Ages and tokens come from the time of day. */
  private static void awaitNextMillisecond() {
    long now = System.currentTimeMillis();
    await().pollInterval(Duration.ofMillis(1)).until(() -> System.currentTimeMillis() > now);
  }

  private void assertOwner(Pid owner) {
    assertThat(cluster.nodes())
        .allSatisfy(it -> assertThat(it.names().whereis(NAME)).contains(owner));
  }
}
