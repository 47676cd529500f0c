package io.roster.sql.internal;

import static io.roster.sql.internal.backend.Backend.Access.HEARTBEAT;
import static io.roster.sql.internal.backend.Backend.Access.READ;
import static io.roster.sql.internal.backend.Backend.Access.WRITE;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.Columns;
import io.roster.sql.internal.backend.Failures;
import io.roster.sql.internal.backend.SqlRequest;
import io.roster.sql.internal.postgres.PostgresHeartbeat;
import io.roster.sql.internal.postgres.PostgresSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/** The nodes of one cluster, and its working side. */
record SqlNodeTable(Backend backend, long cluster, PostgresHeartbeat heartbeat)
    implements NodeTable {

  private record Line(Presence presence, Side side) {

    static Line read(ResultSet row) throws SQLException {
      return new Line(
          new Presence(
              Columns.node(row.getString(1)),
              address(row, 2),
              Columns.nodes(row.getString(4)),
              row.getLong(5)),
          readSide(row, 6));
    }
  }

  @Override
  public Roll beat(Presence own) throws StoreException {
    // The scope of an IPv6 address names an interface of this machine.
    String host = own.gossip().getAddress().getHostAddress().replaceFirst("%.*", "");
    Roll roll =
        backend.call(
            HEARTBEAT,
            session ->
                session instanceof PostgresSession remote
                    ? heartbeat.beat(remote, own, host)
                    : beatLocally(session, own, host));
    var _ = first(roll.nodes());
    return roll;
  }

  private Roll beatLocally(Backend.Session session, Presence own, String host) throws SQLException {
    List<Line> lines =
        session.query(
            SqlRequest.BEAT,
            Line::read,
            cluster,
            Columns.text(own.node()),
            host,
            own.gossip().getPort(),
            Columns.text(own.reaches()),
            own.beats());
    return new Roll(
        lines.stream().map(Line::presence).toList(),
        lines.isEmpty() ? Side.NONE : lines.getFirst().side());
  }

  @Override
  public Side choose(Side next) throws StoreException {
    String nodes = Columns.text(next.nodes());
    return first(
        query(WRITE, SqlRequest.CHOOSE, row -> readSide(row, 1), cluster, next.version(), nodes));
  }

  @Override
  public void leave(NodeId node) throws StoreException {
    query(WRITE, SqlRequest.LEAVE, Columns::ignore, cluster, Columns.text(node));
  }

  @Override
  public List<InetSocketAddress> seeds() throws StoreException {
    var addresses = query(READ, SqlRequest.SEEDS, row -> address(row, 1), cluster);
    return addresses.stream().distinct().toList();
  }

  private <T> List<T> query(
      Backend.Access access, SqlRequest request, Backend.Reader<T> reader, Object... parameters)
      throws StoreException {
    return backend.call(access, session -> session.query(request, reader, parameters));
  }

  private <T> T first(List<T> rows) throws StoreException {
    if (rows.isEmpty()) {
      throw Failures.sent(
          backend.location(),
          "the cluster's row is gone, so the database was emptied or replaced; restart all nodes",
          null);
    }
    return rows.getFirst();
  }

  private static Side readSide(ResultSet row, int column) throws SQLException {
    return new Side(row.getLong(column), Columns.nodes(row.getString(column + 1)));
  }

  private static InetSocketAddress address(ResultSet row, int column) throws SQLException {
    return new InetSocketAddress(
        InetAddress.ofLiteral(row.getString(column)), row.getInt(column + 1));
  }
}
