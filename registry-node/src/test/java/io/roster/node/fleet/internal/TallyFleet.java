package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster that runs tallies, with short delays. */
final class TallyFleet implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final FleetCluster cluster;

  TallyFleet() {
    this(FleetOptions.START_TIMEOUT);
  }

  TallyFleet(Duration startTimeout) {
    this(startTimeout, List.of());
  }

  TallyFleet(Duration startTimeout, List<WorkerType<?, ?, ?>> more) {
    cluster =
        new FleetCluster(
            MessageTypes.builder().register("tally", Tally.Message.class).build(),
            FleetCluster.options(startTimeout, Optional.empty()),
            fleet -> {
              fleet.register(Tally.type());
              more.forEach(fleet::register);
              var draft = Tally.type("draft").withDurability(new Durability.OnMove());
              fleet.register(draft.withMerge(Tally::merge));
              fleet.register(Tally.type("note").withDurability(new Durability.OnMove()));
            });
  }

  /**
   * Starts {@code count} tallies through {@code node} and waits until all nodes see them placed.
   */
  List<ProcessName> startAll(Node node, int count) {
    cluster.awaitWorking();
    List<ProcessName> names =
        IntStream.range(0, count).mapToObj(i -> new ProcessName("w" + i)).toList();
    var starts = names.stream().map(n -> node.fleet.startAsync(n, "tally", "")).toList();
    starts.forEach(
        start ->
            assertThat(start.orTimeout(30, TimeUnit.SECONDS).join())
                .isInstanceOf(WorkerStart.Started.class));
    cluster.nodes().forEach(n -> awaitPlaced(n, names));
    return names;
  }

  /** Waits until {@code node} sees every one of {@code names} where it belongs. */
  void awaitPlaced(Node node, List<ProcessName> names) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(names.stream().filter(n -> !isPlaced(node, n)).map(this::describe))
                    .isEmpty());
  }

  static boolean isPlaced(Node node, ProcessName name) {
    Optional<Pid> pid = node.names.whereis(name).filter(it -> node.isOnSideOf(it.node()));
    return pid.isPresent() && pid.map(Pid::nodeName).equals(node.fleet.placeOf(name));
  }

  String describe(ProcessName name) {
    return cluster.nodes().stream()
        .map(
            n ->
                "%s: %s belongs on %s, has %s; "
                    .formatted(n.id.name(), name, n.fleet.placeOf(name), n.names.claim(name)))
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
