package io.roster.bench.pekko;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.load.BenchStore;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Pekko Cluster Sharding with durable state on PostgreSQL, in three JVMs. */
public final class DurablePeer implements Peer, AutoCloseable {

  public static final String OWN_IDS = "own_ids";
  public static final String NEW_IDS = "new_ids";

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
  private BenchStore.@Nullable Space space;
  private @Nullable LoadCluster started;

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

  @Override
  public String title() {
    return title;
  }

  @Override
  public boolean isInstalled() {
    return rig.store().isPostgres();
  }

  @Override
  public String absence() {
    return "needs PostgreSQL";
  }

  @Override
  public Map<String, Double> measure(Set<String> keys, Effort effort) throws Exception {
    var figures = new HashMap<String, Double>();
    try (this) {
      var cluster = cluster();
      if (keys.contains(OWN_IDS)) {
        figures.put(OWN_IDS, cluster.ownIdsRate());
      }
      if (keys.contains(NEW_IDS)) {
        cluster.warmUpNewIds();
        // Roster's first calls also begin after a full collection.
        var _ = cluster.askAll("heap");
        figures.put(NEW_IDS, cluster.first().ask("new " + rig.plan().ids()));
        var _ = cluster.first().ask("sample");
      }
    }
    return figures;
  }

  /** Starts the nodes if necessary. They run until {@link #measure} or {@link #close}. */
  public LoadCluster cluster() throws InterruptedException, SQLException {
    if (started == null) {
      space = rig.store().newSpace();
      space.execute(TABLE);
      started = new LoadCluster(rig, nodeName, DurableNode.class, space);
      started.start();
    }
    return started;
  }

  @Override
  public void close() throws SQLException {
    try (var _ = space;
        var _ = started) {
      space = null;
      started = null;
    }
  }
}
