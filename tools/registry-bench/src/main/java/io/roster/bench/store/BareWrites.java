package io.roster.bench.store;

import com.google.protobuf.ByteString;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.bench.load.BenchStore;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Writes to the database from this JVM, without nodes. */
record BareWrites(Rig rig) {

  private static final int STATE_BYTES = 200;
  private static final int ROWS_OF_ONE = 100;
  private static final int ROUNDS = 3;

  private static final String UPDATE_ONE =
      "UPDATE states SET version = version + 1, state = ? WHERE name = ? AND version = ?";

  private static final String UPDATE_MANY =
      """
      UPDATE states SET version = states.version + 1, state = batch.state
      FROM unnest(?::text[], ?::bytea[]) AS batch(name, state)
      WHERE states.name = batch.name AND states.version = ?
      """;

  /** The median microseconds of the store's own statement for one row. */
  Rounds storeStatement() throws Exception {
    var state = ByteString.copyFrom(new byte[STATE_BYTES]);
    try (var space = rig.store().newSpace();
        var writer = DirectWriter.open(space)) {
      return medianMicros(
          rig.plan().round().multipliedBy(2),
          ROUNDS,
          turn ->
              writer.commit(
                  List.of(writer.put("row-" + turn % ROWS_OF_ONE, turn / ROWS_OF_ONE, state))));
    }
  }

  /** The median microseconds in one round of an update that checks only the row's version. */
  double singleUpdate(Duration warmUp) throws Exception {
    try (var space = rig.store().newSpace();
        var connection = DriverManager.getConnection(space.url())) {
      createRows(space, ROWS_OF_ONE);
      try (var update = connection.prepareStatement(UPDATE_ONE)) {
        return medianMicros(
                warmUp,
                1,
                turn -> {
                  update.setBytes(1, new byte[STATE_BYTES]);
                  update.setString(2, "row-" + turn % ROWS_OF_ONE);
                  update.setLong(3, turn / ROWS_OF_ONE);
                  expectRows(1, update.executeUpdate());
                })
            .median();
      }
    }
  }

  private Rounds medianMicros(Duration warmUp, int rounds, Harness.Step write) throws Exception {
    var turn = new AtomicInteger();
    Harness.Step next = _ -> write.run(turn.getAndIncrement());
    var _ = Harness.medianMicros(warmUp, next);
    return Rounds.repeat(rounds, () -> Harness.medianMicros(rig.plan().round().dividedBy(2), next));
  }

  /** Rows per second. One connection for each node updates its share of the callers' rows. */
  Rounds batchedUpdates() throws Exception {
    int rows = rig.plan().callers();
    try (var space = rig.store().newSpace();
        var threads = Executors.newCachedThreadPool()) {
      createRows(space, rows);
      List<Callable<double[]>> writers =
          IntStream.range(0, LoadCluster.NODES)
              .mapToObj(
                  node ->
                      IntStream.range(0, rows)
                          .filter(row -> row % LoadCluster.NODES == node)
                          .mapToObj(row -> "row-" + row)
                          .toArray(String[]::new))
              .<Callable<double[]>>map(names -> () -> updateAll(space, names))
              .toList();
      var sums = new double[ROUNDS];
      for (var writer : threads.invokeAll(writers)) {
        double[] rates = writer.get();
        Arrays.setAll(sums, round -> sums[round] + rates[round]);
      }
      return Rounds.of(sums);
    }
  }

  private double[] updateAll(BenchStore.Space space, String[] names) throws SQLException {
    var states = new byte[names.length][STATE_BYTES];
    try (var connection = DriverManager.getConnection(space.url());
        var settings = connection.createStatement();
        var update = connection.prepareStatement(UPDATE_MANY)) {
      // The planner would scan the table, because it is small.
      settings.execute(
          "SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off");
      long version = 0;
      // The first round is the warm-up.
      var rates = new double[1 + ROUNDS];
      for (int round = 0; round < rates.length; round++) {
        long begun = System.nanoTime();
        long first = version;
        do {
          update.setObject(1, names);
          update.setObject(2, states);
          update.setLong(3, version++);
          expectRows(names.length, update.executeUpdate());
        } while (LoadCluster.since(begun).compareTo(rig.plan().round()) < 0);
        rates[round] = (version - first) * names.length / Harness.secondsSince(begun);
      }
      return Arrays.copyOfRange(rates, 1, rates.length);
    }
  }

  private static void createRows(BenchStore.Space space, int rows) throws SQLException {
    space.execute(
        """
        CREATE TABLE states (name text COLLATE "C" PRIMARY KEY, version int8, state bytea)
          WITH (fillfactor = 80);
        INSERT INTO states SELECT 'row-' || n, 0, repeat('x', %d)::bytea
          FROM generate_series(0, %d) AS n
        """
            .formatted(STATE_BYTES, rows - 1));
  }

  private static void expectRows(int expected, int updated) {
    if (updated != expected) {
      throw new IllegalStateException(
          "expected to update %d rows, got: %d".formatted(expected, updated));
    }
  }
}
