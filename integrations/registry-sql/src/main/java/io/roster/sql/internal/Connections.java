package io.roster.sql.internal;

import io.roster.sql.internal.Backend.Access;
import java.sql.Connection;
import java.sql.SQLException;

/** Where a node gets its connections to PostgreSQL. Thread-safe. */
interface Connections extends AutoCloseable {

  /** The connections for all calls but heartbeats, which have one more. */
  int SHARED = 6;

  Connection take(Access access) throws SQLException;

  void giveBack(Access access, Connection connection, boolean isBroken);

  @Override
  void close();
}
