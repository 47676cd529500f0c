package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The workers of a node that is no member of the memory store. */
final class ExcludedNodeIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Only the sick node can run it. */
  private static final WorkerType<Tally.State, Tally.Message, String> RARE =
      WorkerType.perId("rare", Tally.class, _ -> new Tally(""));

  private final TallyFleet fleet = new TallyFleet(TIMEOUT);
  private final Node a = fleet.cluster.start("a");
  private final Node b = fleet.cluster.start("b");
  private final Node sick = fleet.cluster.start("c");

  @BeforeEach
  void awaitWorking() {
    fleet.cluster.awaitWorking();
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  @Test
  void it_hands_over_the_states_that_it_has_not_stored() {
    var names = IntStream.range(0, 20).mapToObj(i -> new ProcessName("w" + i)).toList();
    names.forEach(name -> a.fleet.start(name, "note", "").orElseThrow());
    await().atMost(TIMEOUT).until(() -> names.stream().anyMatch(this::runsOnSick));
    names.forEach(
        name ->
            TallyLoad.server(a, name)
                .<Integer>call(reply -> new Tally.Add(7, reply), TIMEOUT)
                .orElseThrow());

    fleet.cluster.exclude(sick);

    await().atMost(TIMEOUT).until(() -> names.stream().noneMatch(this::runsOnSick));
    assertThat(names).map(name -> TallyLoad.numbers(b, name)).containsOnly(List.of(7L));
  }

  @Test
  void a_worker_that_only_it_can_run_outlasts_the_death_of_the_proxy_and_the_merge() {
    sick.fleet.register(RARE);
    add(1);
    var process = sick.names.await(RARE.nameOf("ada"), TIMEOUT).orElseThrow();

    fleet.cluster.exclude(sick);
    add(2);
    assertThat(sick.fleet.ids(RARE, "", "", 10)).containsExactly("ada");
    fleet.cluster.kill(a);
    add(3);
    fleet.cluster.readmit(sick);
    fleet.startAll(sick, 1);

    assertThat(add(4)).isEqualTo(4);
    assertThat(sick.names.whereis(RARE.nameOf("ada"))).contains(process);
  }

  @Test
  void it_declares_lists_and_stops_workers_and_its_stale_copies_revive_none() {
    a.fleet.start("old", Tally.type(), "").orElseThrow();
    await().atMost(TIMEOUT).until(() -> sick.fleet.isDesired("old"));
    fleet.cluster.exclude(sick);

    assertThat(sick.fleet.stop("old")).isTrue();
    sick.fleet.start("new", Tally.type(), "").orElseThrow();

    assertThat(sick.fleet.workers()).map(it -> it.name().value()).containsExactly("new");
    fleet.cluster.readmit(sick);
    assertThat(sick.fleet.workers()).map(it -> it.name().value()).containsExactly("new");
  }

  private boolean runsOnSick(ProcessName name) {
    return a.names.whereis(name).filter(pid -> pid.node().equals(sick.id)).isPresent();
  }

  private int add(long number) {
    return sick.fleet
        .worker(RARE, "ada")
        .<Integer>call(reply -> new Tally.Add(number, reply), TIMEOUT)
        .orElseThrow();
  }
}
