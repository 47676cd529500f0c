package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.RosterNode;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Three voters, and a fourth node that does not vote. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QuorumInSplitTest {
  private static final ExitReason LOST = new ExitReason.QuorumLost("default");

  private final TestCluster cluster;
  private final RosterNode a;
  private final RosterNode d;

  QuorumInSplitTest(Mode mode) {
    cluster = mode.start(4);
    a = cluster.node("a");
    d = cluster.node("d");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ModeTest(onlyWithVoters = GRANTS_IN_A_SPLIT)
  void the_minority_ends_its_owners_and_refuses_until_the_heal() throws InterruptedException {
    var changes = new LinkedBlockingQueue<Boolean>();
    var _ = d.quorum().watch(changes::add);
    var owner = trapping(d, self -> d.names().register("n", self.pid()));
    var holder = trapping(d, _ -> d.locks().tryLock("l").orElseThrow());
    var former = trapping(d, self -> d.names().register("m", self.pid()));
    assertThat(d.names().unregister("m", former.pid)).isTrue();
    var lockOfThread = d.locks().tryLock("t").orElseThrow();

    cluster.split("c", "d");

    assertThat(List.of(owner.exit.join(), holder.exit.join())).containsOnly(LOST);
    assertThat(lockOfThread.isHeld()).isFalse();
    assertThat(d.names().register("m", former.pid)).isInstanceOf(Registration.Refused.class);
    assertThat(d.locks().lock("l", Duration.ofDays(1))).isInstanceOf(LockResult.Unavailable.class);
    assertThat(d.quorum().reachableVoters()).hasToString("[c]");
    var successor = trapping(a, self -> a.names().register("n", self.pid()));
    assertThat(a.locks().tryLock("l")).isInstanceOf(LockResult.Acquired.class);

    cluster.heal();

    assertThat(List.of(changes.take(), changes.take())).containsExactly(false, true);
    assertThat(d.names().register("n", former.pid))
        .isInstanceOfSatisfying(
            Registration.AlreadyRegistered.class,
            taken -> assertThat(taken.owner()).isEqualTo(successor.pid));
    assertThat(d.names().register("m", former.pid)).isInstanceOf(Registration.Registered.class);
  }

  @ModeTest(onlyWithVoters = GRANTS_IN_A_SPLIT)
  void a_blocked_listener_delays_no_change_of_the_quorum_and_misses_none() throws Exception {
    var changes = new LinkedBlockingQueue<Boolean>();
    var resume = new CompletableFuture<Boolean>();
    var _ =
        d.quorum()
            .watch(
                isHeld -> {
                  changes.add(isHeld);
                  resume.join();
                });
    cluster.split("d");
    assertThat(changes.take()).isFalse();

    cluster.heal();

    assertThat(d.quorum().await(Scripted.TIMEOUT)).isTrue();
    assertThat(changes).isEmpty();
    resume.complete(true);
    assertThat(changes.take()).isTrue();
  }

  @ModeTest
  void a_name_can_be_replaced_on_purpose_and_outlasts_an_advance_of_the_clock() {
    Pid first = trapping(a, self -> a.names().register("n", self.pid())).pid;
    Pid second = trapping(d, _ -> {}).pid;

    assertThat(a.names().transfer("n", first, second)).isInstanceOf(Registration.Registered.class);
    assertThat(d.names().transfer("n", first, second)).isInstanceOf(Registration.Registered.class);
    assertThat(d.names().reRegister("n", first)).isInstanceOf(Registration.Registered.class);
    cluster.advance(Duration.ofSeconds(20));

    assertThat(d.names().whereis("n")).contains(first);
    assertThat(d.system().isAlive(second)).isTrue();
  }

  private record Running(Pid pid, CompletableFuture<ExitReason> exit) {}

  /** Starts a process that runs {@code first} and then ignores all exit signals. */
  private static Running trapping(RosterNode node, Consumer<ProcessContext> first) {
    var started = new CompletableFuture<Pid>();
    var exit = new CompletableFuture<ExitReason>();
    Pid pid =
        node.system()
            .spawn(
                self -> {
                  var _ = self.trapExits(true);
                  first.accept(self);
                  started.complete(self.pid());
                  while (true) {
                    var _ = self.receive(Signal.Exit.class);
                  }
                });
    node.system().whenExited(pid, exit::complete);
    return new Running(started.join(), exit);
  }
}
