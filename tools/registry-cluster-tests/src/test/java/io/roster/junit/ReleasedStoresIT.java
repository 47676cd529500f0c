package io.roster.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.stored.Diary;
import io.roster.junit.stored.DiaryJobs;
import io.roster.junit.stored.Samples;
import io.roster.junit.stored.StoreRecorder;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.export.Importer;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the databases and exports that each release has written. The clock of the cluster starts
 * soon after the recording, so today's date has no effect.
 *
 * @see StoreRecorder
 */
class ReleasedStoresIT {

  private static final String CASE = "{0}, with voters: {1}";
  private static final String CASES = "io.roster.junit.ReleasedStoresIT#releasesInBothModes";

  static Stream<Arguments> releasesInBothModes() throws IOException {
    return Release.from(2)
        .flatMap(it -> Stream.of(Arguments.of(it, false), Arguments.of(it, true)));
  }

  @ParameterizedTest(name = CASE)
  @MethodSource(CASES)
  void a_sqlite_file_opens_whole(Release release, boolean hasVoters, @TempDir Path folder)
      throws Exception {
    Path file = Files.write(folder.resolve("workers.db"), release.unpack("sqlite.db"));

    assertDatabase(release, hasVoters, "jdbc:sqlite:" + file, "sqlite");
  }

  /** The import does not depend on the mode, so each mode has another store. */
  @ParameterizedTest(name = CASE)
  @MethodSource(CASES)
  void an_export_opens_whole(Release release, boolean hasVoters, @TempDir Path folder)
      throws Exception {
    String store = hasVoters ? "jdbc:sqlite:" + folder.resolve("workers.db") : "";
    try (var cluster = start(release.time().plus(ReleasedWorkers.AGE), hasVoters, store)) {
      importInto(cluster, release);

      new ReleasedWorkers(cluster, release, "sqlite").assertWhole();
    }
  }

  @ParameterizedTest(name = "with voters: {0}")
  @ValueSource(booleans = {false, true})
  void the_converted_states_of_release_1_open_whole(boolean hasVoters) throws Exception {
    try (var cluster = start(Instant.now(), hasVoters, "")) {
      importInto(cluster, Release.from(1).findFirst().orElseThrow());

      ReleasedWorkers.assertStatesOfRelease1(cluster);
    }
  }

  @Nested
  @Requires(Requirement.POSTGRES)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @SuppressWarnings("NullAway.Init") // startServer sets the field
  class OnPostgres {
    private LocalPostgres server;

    @BeforeAll
    void startServer() {
      server = LocalPostgres.start();
    }

    @AfterAll
    void stopServer() {
      server.close();
    }

    @ParameterizedTest(name = CASE)
    @MethodSource(CASES)
    void a_dump_opens_whole(Release release, boolean hasVoters) throws Exception {
      String name = "release_%d_%s".formatted(release.number(), hasVoters);
      String url = server.url().replace("/postgres?", "/" + name + "?");
      execute(server.url(), "CREATE DATABASE " + name);
      execute(url, new String(release.unpack("postgresql.sql"), UTF_8));

      assertDatabase(release, hasVoters, url, "postgresql");
    }
  }

  private static void assertDatabase(Release release, boolean hasVoters, String url, String source)
      throws Exception {
    try (var cluster = start(release.time().plus(ReleasedWorkers.AGE), hasVoters, url)) {
      if (release.number() >= 3) {
        assertThat(countInView(url)).isEqualTo(StoreRecorder.KEYS);
      }

      new ReleasedWorkers(cluster, release, source).assertWhole();

      assertThat(countInView(url)).isEqualTo(StoreRecorder.KEYS + 1);
    }
  }

  /** Node a has the name of the recording node, and so needs a higher incarnation. */
  private static TestCluster start(Instant now, boolean hasVoters, String store) {
    List<NodeOptions> nodes =
        TestCluster.optionsOf(2, hasVoters).stream()
            .map(it -> it.withRoles(List.of(Diary.READER, Diary.TICKER)))
            .map(
                it ->
                    store.isEmpty()
                        ? it
                        : it.withStore(store).withStoreTimeout(ClusterLoop.TIMEOUT))
            .toList();
    return TestCluster.startAt(
        now,
        now.toEpochMilli(),
        nodes,
        TestStore.of(nodes.getFirst()),
        new Samples(),
        Diary.module(Diary.Mode.READING),
        DiaryJobs.reading());
  }

  private static void importInto(TestCluster cluster, Release release) throws Exception {
    var access = ((NodeFleet) cluster.node().fleet()).admin().exports();
    var export = new ByteArrayInputStream(release.unpack("export.roster"));
    var _ = new Importer(access).insert(export, false);
    cluster.settle();
  }

  private static int countInView(String url) throws SQLException {
    try (var connection = DriverManager.getConnection(url);
        var statement = connection.createStatement();
        var row =
            statement.executeQuery(
                "SELECT CAST(state ->> 'count' AS integer) FROM roster_states WHERE type = 'diary' AND id = 'keys'")) {
      assertThat(row.next()).as("the view has diary/keys").isTrue();
      return row.getInt(1);
    }
  }

  static void execute(String url, String sql) throws SQLException {
    try (var connection = DriverManager.getConnection(url);
        var statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
    }
  }
}
