package io.roster.sql.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The scripts that create the tables, and the version of their layout. */
final class Schemas {

  /** A change to a table or function needs a new version, and a step to it in each dialect. */
  static final int VERSION = 2;

  private static final String FUNCTION_SETTINGS =
      """

      SET lock_timeout = '2s' SET plan_cache_mode = force_generic_plan SET jit = off
      SET enable_seqscan = off SET enable_bitmapscan = off SET enable_hashjoin = off SET enable_mergejoin = off\
      """;

  private Schemas() {}

  /** {@code user} is that of the nodes, or empty if a node runs the script. */
  static String postgres(String user) {
    return besideTables(script("postgresql.sql").replace(" {settings}", FUNCTION_SETTINGS), user);
  }

  /** A block that runs statements of PL/pgSQL in the schema of Roster's tables. */
  static String besideTables(String statements, String user) {
    return """
      DO $roster$ DECLARE _user text := '%s'; _path text := current_setting('search_path'); BEGIN
      -- Use the schema that has Roster's tables, also if it is that of the nodes' user, or else the first of the search path.
      PERFORM set_config('search_path', replace(_path, '"$user"', quote_ident(_user) || ', "$user"'), true);
      PERFORM set_config('search_path',
        coalesce((SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = to_regclass('roster_schema')), _path), true);
      %sPERFORM set_config('search_path', _path, true);
      END $roster$;
      """
        .formatted(user.replace("'", "''"), statements);
  }

  /** The steps that follow {@code version}, which is 0 for a database without tables. */
  static String sqliteAfter(int version) {
    return IntStream.rangeClosed(version + 1, VERSION)
        .mapToObj(step -> script("sqlite-" + step + ".sql"))
        .collect(Collectors.joining("\n"));
  }

  private static String script(String name) {
    try {
      return Resources.toString(Resources.getResource(Schemas.class, name), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void refuseNewer(int version) throws SQLException {
    if (version > VERSION) {
      throw new SQLException(
          "expected schema version %d or older, got: %d; a newer Roster has upgraded this database"
              .formatted(VERSION, version));
    }
  }
}
