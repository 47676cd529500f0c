package io.roster.sql.internal.postgres;

import io.roster.sql.internal.backend.Backend.Access;
import java.sql.Connection;
import java.sql.SQLException;

/** Where a node gets its connections to PostgreSQL. Thread-safe. */
interface Connections extends AutoCloseable {

  Connection take(Access access) throws SQLException;

  void giveBack(Access access, Connection connection, boolean isBroken);

  @Override
  void close();
}
