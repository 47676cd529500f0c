package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.subscription.CustomerNode;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Like {@link StoredDataIT}, for patches, the view, calendar timers and pending jobs. */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class StoredSchedulesIT {

  private static final String SQLITE = "jdbc:sqlite:customers.db";

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  void a_sqlite_file_and_its_export_open_whole(Build release) throws Exception {
    try (var lab = Lab.withCustomers("schedules-sqlite")) {
      write(lab, release, SQLITE, "write", "export");

      assertWhole(lab, SQLITE, "read");
      assertWhole(lab, "jdbc:sqlite:imported.db", "import", "read");
    }
  }

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  @Requires(Requirement.POSTGRES)
  void a_postgresql_database_opens_whole(Build release) throws Exception {
    try (var server = LocalPostgres.start();
        var lab = Lab.withCustomers("schedules-postgresql")) {
      write(lab, release, server.url(), "write");

      assertWhole(lab, server.url(), "read");
    }
  }

  private static void write(Lab lab, Build release, String... arguments) throws Exception {
    assertThat(lab.run(release, CustomerNode.class, List.of(arguments)).awaitSuccess())
        .containsExactly("has patches: true");
  }

  private static void assertWhole(Lab lab, String... arguments) throws Exception {
    assertThat(lab.run(Build.current(), CustomerNode.class, List.of(arguments)).awaitSuccess())
        .containsExactly(
            "view: 100",
            "state: 100",
            "keys: 101",
            "view after a write: 101",
            "calendar timer: [0 9 29 2 *, Asia/Tokyo, false]",
            "latest only: [32472144000000, 86400000, true]",
            "failed job: 100",
            "waiting job: -20");
  }
}
