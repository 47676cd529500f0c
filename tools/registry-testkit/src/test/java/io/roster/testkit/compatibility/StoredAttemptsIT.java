package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.service.JobNode;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Like {@link StoredDataIT}, for begun and crashed attempts, unreadable inputs, jobs that end with
 * their worker, and the causes from which jobs get their keys.
 */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class StoredAttemptsIT {

  private static final String SQLITE = "jdbc:sqlite:jobs.db";

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithElections")
  void a_sqlite_file_and_its_export_open_whole(Build release) throws Exception {
    try (var lab = Lab.withServices("attempts-sqlite")) {
      List<String> whole = write(lab, release, SQLITE);

      assertThat(run(lab, Build.current(), SQLITE, "read")).isEqualTo(whole);
      assertThat(run(lab, Build.current(), "jdbc:sqlite:imported.db", "import", "read"))
          .isEqualTo(whole);
    }
  }

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithElections")
  @Requires(Requirement.POSTGRES)
  @Tag("slow")
  void a_postgresql_database_opens_whole(Build release) throws Exception {
    try (var server = LocalPostgres.start();
        var lab = Lab.withServices("attempts-postgresql")) {
      List<String> whole = write(lab, release, server.url());

      assertThat(run(lab, Build.current(), server.url(), "read")).isEqualTo(whole);
    }
  }

  /** Returns what the release itself reads from a copy, because the keys are random. */
  private static List<String> write(Lab lab, Build release, String store) throws Exception {
    run(lab, release, store, "write");
    run(lab, release, store, "retry", "export");
    List<String> read = run(lab, release, "jdbc:sqlite:copy.db", "import", "read");
    assertThat(read)
        .map(line -> line.replaceAll("[0-9a-f-]{36}", "KEY"))
        .containsExactly(
            "begun: attempt 3 of KEY",
            "unreadable: attempt 1 of KEY",
            "bound: attempt 1 of KEY",
            "chained: attempt 1 of KEY",
            "jobs before the deletion: [KEY]");
    return read;
  }

  private static List<String> run(Lab lab, Build build, String... arguments) throws Exception {
    return lab.run(build, JobNode.class, List.of(arguments)).awaitSuccess();
  }
}
