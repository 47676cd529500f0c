package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.bank.BankNode;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The jars of a release write, and the current ones read. */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class StoredDataIT {

  private static final String SQLITE = "jdbc:sqlite:bank.db";

  static List<Build> releases() {
    return Build.releasesWithStores();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_sqlite_file_and_its_export_open_whole(Build release) throws Exception {
    try (var lab = Lab.withBank("sqlite")) {
      lab.run(release, BankNode.class, List.of(SQLITE, "write", "export")).awaitSuccess();

      assertWhole(lab, SQLITE, "read");
      assertWhole(lab, "jdbc:sqlite:imported.db", "import", "read");
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  @Requires(Requirement.POSTGRES)
  void a_postgresql_database_opens_whole(Build release) throws Exception {
    try (var server = LocalPostgres.start();
        var lab = Lab.withBank("postgresql")) {
      lab.run(release, BankNode.class, List.of(server.url(), "write")).awaitSuccess();

      assertWhole(lab, server.url(), "read");
    }
  }

  private static void assertWhole(Lab lab, String... arguments) throws Exception {
    assertThat(lab.run(Build.current(), BankNode.class, List.of(arguments)).awaitSuccess())
        .containsExactly(
            "tags: [ada]",
            "timer: landlord 30",
            "outbox: main 20",
            "key: ada 100",
            "state: ada 130",
            "state: tenant -30",
            "declared: grace 7",
            "repeating timer: 2999-01-01T00:00:00Z PT24H",
            "dead letter: ada 127");
  }
}
