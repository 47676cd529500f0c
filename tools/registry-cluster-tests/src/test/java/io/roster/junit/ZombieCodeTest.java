package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.internal.holder.StaleCode;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** A node lists code that has outlived its name or lock, until that code ends. */
class ZombieCodeTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

  @AfterEach
  void endTheZombie() {
    mayEnd.complete(true);
  }

  @ModeTest
  void a_killed_process_that_runs_on_is_listed_with_its_name_and_its_lock(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      Pid pid =
          a.system()
              .spawn(
                  self -> {
                    a.names().register("session", self.pid());
                    try (var _ = a.locks().tryLock("ledger").orElseThrow()) {
                      ignoreInterrupts();
                    }
                  });
      assertThat(started).succeedsWithin(WAIT);

      a.system().exit(pid, ExitReason.killed());

      awaitZombie(cluster, a, "session (token ", "$lock/ledger (token ", "(Killed)");
    }
  }

  @ModeTest
  void a_process_that_traps_the_loss_of_its_name_in_a_split_keeps_that_name_as_a_zombie(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode c = cluster.node("c");
      RosterNode a = cluster.node("a");
      cluster.settle();
      if (!a.quorum().isEnabled()) {
        cluster.split("c");
        a.names().register("session", a.system().spawn(ProcessContext::receive));
        cluster.advance(Duration.ofSeconds(1));
      }
      c.system()
          .spawn(
              self -> {
                self.trapExits(true);
                c.names().register("session", self.pid());
                ignoreInterrupts();
              });
      assertThat(started).succeedsWithin(WAIT);

      if (a.quorum().isEnabled()) {
        cluster.split("c");
      } else {
        cluster.heal();
      }

      awaitZombie(cluster, c, "the owner of session (token ");
    }
  }

  @ModeTest
  void a_thread_that_keeps_a_lost_lock_open_is_listed_until_it_closes_it(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode c = cluster.node("c");
      var lock = new CompletableFuture<HeldLock>();
      Thread.ofPlatform()
          .start(
              () -> {
                lock.complete(c.locks().tryLock("ledger").orElseThrow());
                ignoreInterrupts();
              });
      long token = lock.join().token();

      cluster.split("c");
      try (var _ = cluster.node("a").locks().lock("ledger", WAIT).orElseThrow()) {
        cluster.heal();
      }

      await().atMost(WAIT).untilAsserted(() -> assertThat(zombies(cluster, c)).hasSize(1));
      assertThat(zombies(cluster, c).getFirst().describe())
          .startsWith("the holder of $lock/ledger (token " + token + ") kept the lock open");
      assertThat(zombies(cluster, cluster.node("a"))).isEmpty();
      lock.join().close();
      assertThat(zombies(cluster, c)).isEmpty();
    }
  }

  private void ignoreInterrupts() {
    started.complete(true);
    mayEnd.join();
  }

  private void awaitZombie(TestCluster cluster, RosterNode node, String... words) {
    await()
        .atMost(WAIT)
        .untilAsserted(
            () ->
                assertThat(zombies(cluster, node))
                    .singleElement()
                    .satisfies(
                        it -> assertThat(it.describe()).contains(words),
                        it -> assertThat(it.frames()).anyMatch(at -> at.contains("ignoreInt"))));
    mayEnd.complete(true);
    await().atMost(WAIT).until(() -> zombies(cluster, node).isEmpty());
  }

  private static List<StaleCode> zombies(TestCluster cluster, RosterNode node) {
    cluster.advance(Duration.ofSeconds(1));
    return ProcessRuntime.of(node.system()).zombies.list(10);
  }
}
