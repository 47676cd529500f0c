package io.roster.bench.store;

import io.roster.bench.Rounds;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The measurements on one cluster of {@link OnceNode}s. It starts when the first is needed. */
final class OnceCluster implements AutoCloseable {
  private static final List<String> KINDS = List.of("plain", "once", "transfers");
  private static final int ROUNDS = 3;

  /** Per second. */
  record Rates(Rounds plain, Rounds once, Rounds transfers) {}

  final Once<Rates> rates = new Once<>(this::measureRates);

  private final Rig rig;
  private final Once<LoadCluster> started = new Once<>(this::start);
  private @Nullable LoadCluster opened;

  OnceCluster(Rig rig) {
    this.rig = rig;
  }

  private LoadCluster start() throws Exception {
    opened = new LoadCluster(rig, "once", OnceNode.class);
    opened.start();
    return opened;
  }

  /** The kinds take turns, so that a change of the machine's speed affects all of them. */
  private Rates measureRates() throws Exception {
    var cluster = started.get();
    Duration round = rig.plan().round();
    var step =
        KINDS.stream()
            .flatMap(
                kind ->
                    Stream.of(
                        kind + "-alone " + round.dividedBy(10), kind + " " + round.dividedBy(3)))
            .toList();
    cluster.warmUp("transfers/s", step, rig.plan().warmUp());
    var figures = new double[KINDS.size()][ROUNDS];
    for (int turn = 0; turn < ROUNDS; turn++) {
      for (int kind = 0; kind < KINDS.size(); kind++) {
        figures[kind][turn] = cluster.first().ask(KINDS.get(kind) + " " + round);
      }
    }
    return new Rates(Rounds.of(figures[0]), Rounds.of(figures[1]), Rounds.of(figures[2]));
  }

  /** The lateness of the last of many timers with the same due time. */
  Rounds burstSeconds() throws Exception {
    var cluster = started.get();
    String request = "burst " + rig.plan().callers() * 10;
    if (rig.plan().warmUp().isPositive()) {
      var _ = cluster.first().ask(request);
    }
    return Rounds.repeat(rig.plan().rounds(), () -> cluster.first().ask(request) / 1e3);
  }

  Rounds singleP99Millis() throws Exception {
    return Rounds.repeat(
        rig.plan().rounds(),
        () -> started.get().first().ask("singles " + rig.plan().callers() / 5));
  }

  @Override
  public void close() throws SQLException {
    try (var _ = opened) {
      opened = null;
    }
  }
}
