package io.roster.sql.internal;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;

import java.sql.Connection;
import java.sql.SQLException;

/** Puts a connection in autocommit mode at READ COMMITTED, and back as it was. */
record Autocommit(Connection connection, boolean wasOn, int isolation) implements AutoCloseable {

  /** Checking the isolation level costs a round trip, and changing it two more. */
  static Autocommit enter(Connection connection, boolean checksIsolation) throws SQLException {
    boolean wasOn = connection.getAutoCommit();
    if (!wasOn) {
      connection.setAutoCommit(true);
    }
    var mode =
        new Autocommit(
            connection,
            wasOn,
            checksIsolation ? connection.getTransactionIsolation() : TRANSACTION_READ_COMMITTED);
    if (!mode.wasReadCommitted()) {
      connection.setTransactionIsolation(TRANSACTION_READ_COMMITTED);
    }
    return mode;
  }

  boolean wasReadCommitted() {
    return isolation == TRANSACTION_READ_COMMITTED;
  }

  @Override
  public void close() throws SQLException {
    if (!wasReadCommitted()) {
      connection.setTransactionIsolation(isolation);
    }
    if (!wasOn) {
      connection.setAutoCommit(false);
    }
  }
}
