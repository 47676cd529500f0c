package io.roster.sql.internal.postgres;

import io.roster.sql.internal.backend.Failures;
import java.sql.SQLException;
import org.postgresql.util.PSQLException;

/** What the SQLSTATE of a failure means for a node. */
final class PostgresErrors {

  static final String READ_ONLY = "25006";
  static final String COMPLETION_UNKNOWN = "40003";
  static final String NO_PRIVILEGE = "42501";
  static final String TOO_MANY_CONNECTIONS = "53300";
  static final String LOCK_TIMEOUT = "55P03";

  static final String NOT_PRIMARY =
      "expected a primary that accepts writes, got: a standby or a read-only session";

  private PostgresErrors() {}

  /**
   * Bad data, a constraint, an error from a trigger, or a value that is too large for an index. The
   * other limits of class 54 are outages, such as the stop before transaction ids wrap around.
   */
  static boolean isRefusal(SQLException failure) {
    return has(failure, "(22|23|P0)...")
        || (has(failure, "54...")
            && failure instanceof PSQLException known
            && known.getServerErrorMessage() != null
            && known.getServerErrorMessage().getConstraint() != null);
  }

  /** A failed connection, a server that shuts down, or a standby. */
  static boolean isBroken(SQLException failure) {
    return has(failure, "08...|57P..|null|" + READ_ONLY);
  }

  /** As PostgreSQL, the driver and PgBouncer report it. */
  static boolean isRefusedLogin(SQLException failure) {
    return has(failure, "28...|08004|08P01|" + TOO_MANY_CONNECTIONS);
  }

  static boolean has(SQLException failure, String states) {
    return String.valueOf(failure.getSQLState()).matches(states);
  }

  static String describe(SQLException failure) {
    return has(failure, READ_ONLY) ? NOT_PRIMARY : Failures.describe(failure);
  }
}
