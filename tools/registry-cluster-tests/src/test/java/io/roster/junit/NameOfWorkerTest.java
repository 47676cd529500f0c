package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.RosterNode;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetOptions;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;

/** Workers whose name was used before, or belongs to another process. */
@Timeout(180)
class NameOfWorkerTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ProcessName NAME = new ProcessName("one");
  private static final WorkerType<Basket.State, Basket.Message, String> TYPE =
      WorkerType.of("declared", Basket.class, String.class, (_, _) -> new Basket());

  @ModeTest
  void a_worker_starts_although_earlier_ones_of_its_name_were_stopped(Mode mode) {
    try (var cluster = mode.start(3, TYPE)) {
      RosterNode a = cluster.node("a");
      String home = "";
      for (int i = 0; i < 2; i++) {
        home = start(a).join().orElseThrow().nodeName().value();
        a.fleet().stop(NAME);
        await().atMost(TIMEOUT).until(() -> a.names().whereis(NAME).isEmpty());
      }
      cluster.kill(home);

      Pid next = start(cluster.node()).join().orElseThrow();

      assertThat(cluster.node().names().await(NAME, TIMEOUT)).contains(next);
    }
  }

  @ModeTest
  void a_start_right_after_a_stop_gives_the_name_to_a_new_process(Mode mode) {
    try (var cluster = mode.start(3, TYPE)) {
      RosterNode a = cluster.node("a");
      Pid before = start(a).join().orElseThrow();

      a.fleet().stop(NAME);
      Pid next = start(a).join().orElseThrow();

      assertThat(next).isNotEqualTo(before);
      awaitOwner(cluster.nodes(), next);
    }
  }

  @ModeTest
  void the_name_of_a_stopped_worker_is_no_longer_reserved(Mode mode) {
    try (var cluster = mode.start(1, TYPE)) {
      RosterNode a = cluster.node("a");
      start(a).join().orElseThrow();

      a.fleet().stop(NAME);
      cluster.settle();

      assertThat(a.names().register(NAME, a.system().spawn(self -> self.receive(Void.class))))
          .isInstanceOf(Registration.Registered.class);
    }
  }

  @ModeTest
  void a_worker_starts_when_another_process_releases_its_name(Mode mode) {
    try (var cluster = mode.start(3, TYPE)) {
      RosterNode a = cluster.node("a");
      RosterNode b = cluster.node("b");
      Pid other = a.system().spawn(self -> self.receive(Void.class));
      assertThat(a.names().register(NAME, other)).isInstanceOf(Registration.Registered.class);
      awaitOwner(cluster.nodes(), other);

      assertThat(startAndTimeOut(cluster, b))
          .isEqualTo(
              new WorkerStart.Pending(
                  "the name one belongs to process " + other + ", which is not a worker"));
      assertThat(startAndTimeOut(cluster, b))
          .isEqualTo(new WorkerStart.AlreadyDesired(TYPE.alias(), Optional.empty()));

      a.names().unregister(NAME, other);
      cluster.skip(TIMEOUT);

      assertThat(b.names().await(NAME, TIMEOUT).orElseThrow()).isNotEqualTo(other);
    }
  }

  private static CompletableFuture<WorkerStart> start(RosterNode node) {
    return node.fleet()
        .startAsync(NAME, TYPE.alias(), "")
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static WorkerStart startAndTimeOut(TestCluster cluster, RosterNode node) {
    var result = start(node);
    cluster.skip(FleetOptions.START_TIMEOUT.plusSeconds(1));
    return result.join();
  }

  private static void awaitOwner(List<RosterNode> nodes, Pid owner) {
    for (RosterNode node : nodes) {
      await().atMost(TIMEOUT).until(() -> node.names().whereis(NAME).equals(Optional.of(owner)));
    }
  }
}
