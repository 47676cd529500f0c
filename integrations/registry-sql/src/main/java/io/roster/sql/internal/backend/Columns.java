package io.roster.sql.internal.backend;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts between the port's values and the columns, which are the same in both dialects. */
public final class Columns {

  private Columns() {}

  public static String text(NodeId node) {
    return node.name().value() + "#" + node.incarnation();
  }

  public static String text(Set<NodeId> nodes) {
    return nodes.stream().sorted().map(Columns::text).collect(Collectors.joining(","));
  }

  /** Without an owner, a text that no row has. */
  public static String owner(Ownership ownership) {
    return ownership.owner().map(Columns::text).orElse("");
  }

  public static NodeId node(String text) {
    int mark = text.indexOf('#');
    return new NodeId(
        new NodeName(text.substring(0, mark)), Long.parseLong(text.substring(mark + 1)));
  }

  public static Set<NodeId> nodes(String text) {
    return Splitter.on(',')
        .omitEmptyStrings()
        .splitToStream(text)
        .map(Columns::node)
        .collect(Collectors.toUnmodifiableSet());
  }

  public static Ownership ownership(ResultSet row) throws SQLException {
    return new Ownership(
        new ShardId(row.getString(1), row.getInt(2)),
        row.getString(3),
        row.getLong(4),
        row.getLong(5),
        Optional.ofNullable(row.getString(6)).map(Columns::node));
  }

  /** The parameters of {@link SqlRequest#KEEP}. */
  public static Object[] of(ClusterKey cluster, Kept kept) {
    return new Object[] {
      cluster.id(),
      kept.type(),
      kept.name().value(),
      kept.id(),
      kept.node().value(),
      kept.sinceMillis(),
      kept.baseHash(),
      kept.state().toByteArray(),
      cluster.typeKey(kept.type())
    };
  }

  public static Kept.Summary summary(ResultSet row) throws SQLException {
    return new Kept.Summary(
        row.getString(1),
        new ProcessName(row.getString(2)),
        row.getString(3),
        new NodeName(row.getString(4)),
        row.getLong(5),
        row.getInt(6));
  }

  public static Optional<ByteString> bytes(ResultSet row, int column) throws SQLException {
    return Optional.ofNullable(row.getBytes(column)).map(UnsafeByteOperations::unsafeWrap);
  }

  /** The reader for a request without a result. */
  public static boolean ignore(ResultSet row) {
    return true;
  }
}
