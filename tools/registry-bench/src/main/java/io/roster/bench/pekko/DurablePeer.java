package io.roster.bench.pekko;

import io.roster.bench.JvmKind;
import io.roster.bench.Rounds;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Pekko Cluster Sharding with durable state on PostgreSQL, in three JVMs. */
public final class DurablePeer implements AutoCloseable {

  /** Begins the names of the nodes that use {@link BatchingStore}. */
  static final String BATCHING = "pekko-batching";

  /**
   * The table of the JDBC plugin. It lacks two indexes that only queries by tag need, which makes
   * writes faster.
   */
  private static final String TABLE =
      """
      CREATE TABLE durable_state (
        global_offset bigserial,
        persistence_id text COLLATE "C" PRIMARY KEY,
        revision int8 NOT NULL,
        state_payload bytea NOT NULL,
        state_serial_id int4 NOT NULL,
        state_serial_manifest text,
        tag text,
        state_timestamp int8 NOT NULL
      ) WITH (fillfactor = 80)
      """;

  private final Rig rig;
  private final String title;
  private final String nodeName;
  private @Nullable LoadCluster started;
  private @Nullable LoadCluster latest;

  private DurablePeer(Rig rig, String title, String nodeName) {
    this.rig = rig;
    this.title = title;
    this.nodeName = nodeName;
  }

  public static DurablePeer batching(Rig rig) {
    return new DurablePeer(rig, "Pekko, batching plugin", BATCHING);
  }

  public static DurablePeer jdbc(Rig rig) {
    return new DurablePeer(rig, "Pekko, JDBC plugin", "pekko-jdbc");
  }

  public String title() {
    return title;
  }

  /** Starts the nodes if necessary. They run until {@link #close}. */
  public LoadCluster cluster() throws InterruptedException, SQLException {
    if (started == null) {
      started = new LoadCluster(rig, nodeName, DurableNode.class, JvmKind.PLAIN);
      latest = started;
      started.space().execute(TABLE);
      started.start();
    }
    return started;
  }

  /**
   * Adds the first minute to the rates of callers with their own ids, also after {@link #close}.
   */
  public Rounds withFirstMinute(Rounds rates) {
    return rates.withFirstMinute(Objects.requireNonNull(latest).firstMinute());
  }

  @Override
  public void close() throws SQLException {
    try (var _ = started) {
      started = null;
    }
  }
}
