package io.roster.sql.internal.postgres;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.NodeTable.Presence;
import io.roster.node.fleet.internal.store.NodeTable.Roll;
import io.roster.node.fleet.internal.store.NodeTable.Side;
import io.roster.sql.internal.backend.Columns;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat that transfers only what the other end lacks. In a steady cluster, that is one
 * counter for each node. The server checks all that is left out, so a crash or restore of the
 * database cannot make it stale. Thread-safe.
 */
public final class PostgresHeartbeat {

  /**
   * With a dash for the list, it keeps that of the given beat, and returns nothing if the row has
   * another beat.
   */
  private static final String BEAT =
      """
      WITH given AS (SELECT ?::int8 AS cluster, ?::text AS node, nullif(?::text, '-') AS reaches, ?::int8 AS last),
      own AS MATERIALIZED (SELECT cluster, node, coalesce(reaches, (
        SELECT n.reaches FROM roster_nodes n WHERE n.cluster = g.cluster AND n.node = g.node AND n.beats = g.last)) AS reaches
        FROM given g),
      roll AS MATERIALIZED (
        SELECT string_agg(beats::text, ' ') AS beats, min(side) || ' ' || string_agg(node || ' ' || host || ' ' || port::text, ' ') AS nodes
        FROM (SELECT b.node, b.host, b.port, b.beats, CASE WHEN b.node = o.node THEN b.side_version || ' ' || b.side END AS side
          FROM (SELECT * FROM own WHERE reaches IS NOT NULL OFFSET 0) o, roster_beat(o.cluster, o.node, ?, ?, o.reaches, ?) b
          ORDER BY b.node COLLATE "C") r)
      SELECT beats, digest, CASE WHEN digest <> ? THEN nodes END
      FROM roll, encode(sha256(convert_to(nodes, 'UTF8')), 'base64') digest WHERE nodes IS NOT NULL\
      """;

  private static final String LISTS =
      "SELECT node, reaches FROM roster_nodes WHERE cluster = ? AND node = ANY (?::text[])";

  private static final Splitter WORDS = Splitter.on(' ');

  private record Address(NodeId node, InetSocketAddress gossip) {}

  /** What changes only with the members. */
  private record Members(String digest, Side side, List<Address> addresses) {
    static Members parse(String digest, String text) {
      List<String> words = WORDS.splitToList(text);
      var addresses = new ArrayList<Address>();
      for (int i = 2; i < words.size(); i += 3) {
        var gossip =
            new InetSocketAddress(
                InetAddress.ofLiteral(words.get(i + 1)), Integer.parseInt(words.get(i + 2)));
        addresses.add(new Address(Columns.node(words.get(i)), gossip));
      }
      return new Members(
          digest,
          new Side(Long.parseLong(words.getFirst()), Columns.nodes(words.get(1))),
          addresses);
    }
  }

  /** A node's list, as of this beat or a later one. */
  private record Reach(long beats, Set<NodeId> nodes) {}

  private final long cluster;
  private final Map<NodeId, Reach> lists = new HashMap<>();
  private Members members = new Members("", Side.NONE, List.of());

  public PostgresHeartbeat(long cluster) {
    this.cluster = cluster;
  }

  /** The roll has no nodes if the cluster's row is gone. */
  public synchronized Roll beat(PostgresSession session, Presence own, String host)
      throws SQLException {
    Reach last = lists.remove(own.node());
    Map<NodeId, Long> beats =
        last != null && last.nodes.equals(own.reaches())
            ? write(session, own, host, last)
            : Map.of();
    if (beats.isEmpty()) {
      beats = write(session, own, host, null);
    }
    lists.put(own.node(), new Reach(own.beats(), own.reaches()));
    lists.keySet().retainAll(beats.keySet());
    readLists(session, beats, own.reaches());
    var rows = new ArrayList<Presence>();
    for (Address row : members.addresses) {
      Reach reach = lists.get(row.node);
      if (reach != null) {
        rows.add(
            new Presence(row.node, row.gossip, reach.nodes, requireNonNull(beats.get(row.node))));
      }
    }
    return new Roll(rows, members.side);
  }

  private Map<NodeId, Long> write(
      PostgresSession session, Presence own, String host, @Nullable Reach stored)
      throws SQLException {
    List<Map<NodeId, Long>> result =
        session.run(
            BEAT,
            this::read,
            cluster,
            Columns.text(own.node()),
            stored == null ? Columns.text(own.reaches()) : "-",
            stored == null ? 0 : stored.beats,
            host,
            own.gossip().getPort(),
            own.beats(),
            members.digest);
    return result.isEmpty() ? Map.of() : result.getFirst();
  }

  private Map<NodeId, Long> read(ResultSet row) throws SQLException {
    String changed = row.getString(3);
    if (changed != null) {
      members = Members.parse(row.getString(2), changed);
    }
    var beats = new HashMap<NodeId, Long>();
    var addresses = members.addresses.iterator();
    WORDS.split(row.getString(1)).forEach(it -> beats.put(addresses.next().node, Long.valueOf(it)));
    return beats;
  }

  /**
   * Reads the list of a new row, and that of a row which is out of reach and has changed. A row may
   * be gone by now.
   */
  private void readLists(PostgresSession session, Map<NodeId, Long> beats, Set<NodeId> reached)
      throws SQLException {
    lists
        .entrySet()
        .removeIf(
            it ->
                !reached.contains(it.getKey())
                    && it.getValue().beats != requireNonNull(beats.get(it.getKey())));
    String[] missing =
        beats.keySet().stream()
            .filter(node -> !lists.containsKey(node))
            .map(Columns::text)
            .toArray(String[]::new);
    if (missing.length > 0) {
      for (var row :
          session.run(
              LISTS,
              it -> Map.entry(Columns.node(it.getString(1)), Columns.nodes(it.getString(2))),
              cluster,
              missing)) {
        lists.put(row.getKey(), new Reach(requireNonNull(beats.get(row.getKey())), row.getValue()));
      }
    }
  }
}
