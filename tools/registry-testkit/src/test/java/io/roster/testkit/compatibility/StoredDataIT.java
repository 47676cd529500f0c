package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.bank.BankNode;
import io.roster.testkit.compatibility.billing.RollbackNode;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

  @Test
  @Tag("slow")
  void finishing_the_upgrade_of_sqlite_keeps_all_and_locks_the_release_out() throws Exception {
    Build release = Build.secondRelease();
    try (var lab = Lab.withBank("sqlite-finish")) {
      finishUpgrade(lab, release, SQLITE, "column");

      assertKeys(lab, release, 240, "jdbc:sqlite:back.db", "import", "grow");
    }
  }

  @Test
  @Requires(Requirement.POSTGRES)
  @Tag("slow")
  void finishing_the_upgrade_of_postgresql_keeps_all_and_locks_the_release_out() throws Exception {
    Build release = Build.secondRelease();
    try (var server = LocalPostgres.start();
        var lab = Lab.withBank("postgresql-finish")) {
      finishUpgrade(lab, release, server.url(), "a newer Roster");

      server.await("SELECT count(*) > 0 FROM roster_patches");
    }
  }

  @Test
  @Tag("slow")
  void the_second_release_keeps_a_job_and_refuses_a_worker_with_a_calendar_timer()
      throws Exception {
    try (var lab = new Lab("rollback")) {
      lab.compilePackageOf(RollbackNode.class, Build.current());
      Build release = Build.secondRelease();
      lab.run(release, RollbackNode.class, List.of("rollback")).awaitSuccess(); // creates schema 2
      lab.run(Build.current(), RollbackNode.class, List.of("write")).awaitSuccess();

      assertThat(lab.run(release, RollbackNode.class, List.of("rollback")).awaitSuccess())
          .satisfiesExactly(
              job -> assertThat(job).contains("Replied"),
              calendar ->
                  assertThat(calendar).contains("NotSent", "its stored messages are damaged"));

      lab.run(Build.current(), RollbackNode.class, List.of("read")).awaitSuccess();
    }
  }

  /** The old node is of another cluster, so the command does not know of it. */
  private static void finishUpgrade(Lab lab, Build release, String url, String refusal)
      throws Exception {
    assertKeys(lab, release, 60, url, "write", "grow");
    lab.setOption("roster.store", url);
    lab.setOption("roster.cluster.name", "other");
    Lab.Node old = lab.node(release, "old");
    old.awaitReady();

    assertKeys(lab, Build.current(), 180, url, "grow", "finish-upgrade", "grow", "export");

    old.admin().awaitJson("GET /doctor", "", it -> it.toString().contains(refusal));
    old.jvm().process().destroyForcibly();
    assertWhole(lab, url, "read");
  }

  private static void assertKeys(Lab lab, Build build, int count, String... arguments)
      throws Exception {
    assertThat(lab.run(build, BankNode.class, List.of(arguments)).awaitSuccess())
        .endsWith("keys: bulk -" + count);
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
