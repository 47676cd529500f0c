package io.roster.sql.internal.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The scripts that create the tables, and the version of their layout. */
public final class Schemas {

  /** A change to a table or function needs a new version, and a step to it in each dialect. */
  public static final int VERSION = 3;

  public static final String READ_VERSION = "SELECT coalesce(max(version), 0) FROM roster_schema";

  /** The versions, each with the oldest one whose nodes can use it. */
  public static final String POSTGRES_VERSIONS = "roster_schema";

  public static final String SQLITE_VERSIONS =
      "roster_schema LEFT JOIN roster_schema_oldest USING (version)";

  /** Whether PostgreSQL has the view of the third release, which has the same schema version. */
  public static final String POSTGRES_OLD_VIEW =
      "coalesce(pg_get_viewdef(to_regclass('roster_states')) NOT LIKE '%CASE%', false)";

  private static final String ADMIT =
      """
      IF EXISTS (SELECT FROM roster_schema v
          WHERE coalesce(v.oldest, v.version) > coalesce(nullif(current_setting('roster.schema', true), '')::int4, 2)) THEN
          RAISE 'a newer Roster has upgraded this database' USING ERRCODE = '55000';
        END IF;\
      """;

  /** Runs a query that returns one number. */
  public interface NumberQuery {
    int run(String sql) throws SQLException;
  }

  private static final String FUNCTION_SETTINGS =
      """

      SET lock_timeout = '2s' SET plan_cache_mode = force_generic_plan SET jit = off
      SET enable_seqscan = off SET enable_bitmapscan = off SET enable_hashjoin = off SET enable_mergejoin = off\
      """;

  private Schemas() {}

  /** {@code user} is that of the nodes, or empty if a node runs the script. */
  public static String postgres(String user) {
    return besideTables(
        script("postgresql.sql")
            .replace(" {settings}", FUNCTION_SETTINGS)
            .replace("{admit}", ADMIT)
            .replace("{old view}", POSTGRES_OLD_VIEW),
        user);
  }

  /** A block that runs statements of PL/pgSQL in the schema of Roster's tables. */
  public static String besideTables(String statements, String user) {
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
  public static String sqliteAfter(int version) {
    return IntStream.rangeClosed(version + 1, VERSION)
        .mapToObj(step -> script("sqlite-" + step + ".sql"))
        .collect(Collectors.joining("\n"));
  }

  private static String script(String name) {
    try {
      return Resources.toString(
          Resources.getResource(Schemas.class, "/io/roster/sql/internal/" + name), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the version of the tables. Throws if this node is too old for them. */
  public static int requireUsable(String versions, NumberQuery query) throws SQLException {
    int version = query.run(READ_VERSION);
    if (version > VERSION
        && query.run("SELECT max(coalesce(oldest, version)) FROM " + versions) > VERSION) {
      throw new SQLException(
          "expected schema version %d or older, got: %d; a newer Roster has upgraded this database"
              .formatted(VERSION, version),
          "55000");
    }
    return version;
  }
}
