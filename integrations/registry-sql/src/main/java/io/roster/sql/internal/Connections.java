package io.roster.sql.internal;

import io.roster.sql.internal.Backend.Access;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** Where a node gets its connections to PostgreSQL. Thread-safe. */
interface Connections extends AutoCloseable {

  /** The connections for all calls but heartbeats, which have one more. */
  int SHARED = 6;

  /** How long a call waits for a connection. */
  Duration WAIT = Duration.ofSeconds(2);

  Duration HEARTBEAT_WAIT = Duration.ofSeconds(1);

  Connection take(Access access) throws SQLException;

  void giveBack(Access access, Connection connection, boolean isBroken);

  @Override
  void close();
}
