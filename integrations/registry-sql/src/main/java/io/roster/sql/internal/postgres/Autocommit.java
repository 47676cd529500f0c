package io.roster.sql.internal.postgres;

import java.sql.Connection;
import java.sql.SQLException;

/** Puts a connection in autocommit mode, and back as it was. Only the driver knows this mode. */
record Autocommit(Connection connection, boolean wasOn) implements AutoCloseable {

  static Autocommit enter(Connection connection) throws SQLException {
    boolean wasOn = connection.getAutoCommit();
    if (!wasOn) {
      connection.setAutoCommit(true);
    }
    return new Autocommit(connection, wasOn);
  }

  @Override
  public void close() throws SQLException {
    if (!wasOn) {
      connection.setAutoCommit(false);
    }
  }
}
