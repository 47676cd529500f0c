package gateway;

import java.util.Optional;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * The gateway's database. Every write carries a fencing token, and the same statement compares it
 * with the row's. A check in Java would not do, because a program can pause right after it.
 */
@Component
record Ledger(JdbcClient jdbc) {

  record Report(long sessions, long requests) {}

  /**
   * Stores the token of a session's owner, and returns the count. From then on, earlier owners
   * cannot write, so the count stays current in memory.
   *
   * @return empty if the row has a higher token
   */
  Optional<Long> takeOver(String session, long token) {
    return jdbc.sql(
            """
            INSERT INTO sessions (id, token, requests) VALUES (:id, :token, 0)
            ON CONFLICT (id) DO UPDATE SET token = excluded.token
            WHERE sessions.token <= excluded.token
            RETURNING requests
            """)
        .param("id", session)
        .param("token", token)
        .query(Long.class)
        .optional();
  }

  /** Stores a session's count. Returns false if another owner has taken the session over. */
  boolean save(String session, long token, long requests) {
    int rows =
        jdbc.sql("UPDATE sessions SET requests = :requests WHERE id = :id AND token = :token")
            .param("id", session)
            .param("token", token)
            .param("requests", requests)
            .update();
    return rows == 1;
  }

  /** Stores the totals. Returns false if a leader with a higher token has written them. */
  boolean updateReport(long token) {
    int rows =
        jdbc.sql(
                """
                INSERT INTO report (id, token, sessions, requests)
                VALUES (1, :token,
                  (SELECT count(*) FROM sessions),
                  (SELECT coalesce(sum(requests), 0) FROM sessions))
                ON CONFLICT (id) DO UPDATE
                SET token = excluded.token, sessions = excluded.sessions, requests = excluded.requests
                WHERE report.token <= excluded.token
                """)
            .param("token", token)
            .update();
    return rows == 1;
  }

  Optional<Report> report() {
    return jdbc.sql("SELECT sessions, requests FROM report").query(Report.class).optional();
  }
}
