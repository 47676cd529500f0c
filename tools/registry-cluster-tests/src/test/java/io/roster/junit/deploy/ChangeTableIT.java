package io.roster.junit.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.roster.junit.Mode;
import io.roster.junit.deploy.Change.Outcome;
import io.roster.junit.deploy.Change.Reads;
import io.roster.junit.deploy.Change.Refuses;
import io.roster.junit.deploy.Journal.Kind;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.config.NodeOptions;
import io.roster.node.internal.deploy.BuildComparison;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each row of the manual's table of changes holds in a deploy and in a rollback, with two builds
 * that are compiled and loaded separately. Most rows share one cluster.
 */
class ChangeTableIT {

  private static final List<URLClassLoader> LOADERS = new ArrayList<>();
  private static final Map<Integer, List<Application>> BUILDS = new HashMap<>();

  @BeforeAll
  static void compile(@TempDir Path folder) throws Exception {
    for (int version : List.of(1, 2)) {
      var sources = new LinkedHashMap<String, String>();
      for (Change change : ChangeTable.ALL) {
        String source = change.source(version);
        sources.put(source.substring("package ".length(), source.indexOf(';')) + ".Shop", source);
      }
      URLClassLoader loader = Build.compile(folder.resolve("v" + version), sources);
      LOADERS.add(loader);
      var applications = new ArrayList<Application>();
      for (String name : sources.keySet()) {
        applications.add((Application) loader.loadClass(name).getConstructor().newInstance());
      }
      BUILDS.put(version, applications);
    }
  }

  @AfterAll
  static void closeLoaders() throws Exception {
    for (URLClassLoader loader : LOADERS) {
      loader.close();
    }
  }

  @Test
  void each_row_of_the_manual_has_a_case() throws Exception {
    List<String> rows =
        Files.readAllLines(Path.of("../../docs/operations/upgrading.md")).stream()
            .dropWhile(line -> !line.equals("## Change messages and states"))
            .dropWhile(line -> !line.startsWith("| --- "))
            .skip(1)
            .takeWhile(line -> line.startsWith("| "))
            .toList();

    assertThat(rows)
        .isNotEmpty()
        .allMatch(row -> ChangeTable.ALL.stream().anyMatch(it -> row.startsWith("| " + it.row())));
  }

  @Test
  void the_check_gives_each_case_the_verdict_of_its_row() {
    assertThat(ChangeTable.ALL)
        .allSatisfy(
            it -> {
              var found =
                  BuildComparison.of(
                      ModuleSetup.of(List.of(build(it, 1))), ModuleSetup.of(List.of(build(it, 2))));
              assertThat(found.verdict()).as("%s: %s", it.alias(), found).isEqualTo(it.verdict());
            });
  }

  /** The quick form of the tests below. Each further worker type adds to the time of a deploy. */
  @TestFactory
  @Requires(Requirement.POSTGRES)
  Stream<DynamicTest> renaming_and_appending_are_safe_on_postgresql() {
    return deployOnPostgres(ChangeTable.ALL.subList(0, 2), Mode.DEFAULT);
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> the_table_holds_in_memory() {
    return deploy(ChangeTable.MAIN, Mode.DEFAULT, it -> it);
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> the_table_holds_in_memory_with_voters() {
    return deploy(ChangeTable.MAIN, Mode.VOTERS, it -> it);
  }

  @TestFactory
  @Tag("slow")
  @Requires(Requirement.POSTGRES)
  Stream<DynamicTest> the_table_holds_on_postgresql() {
    return deployOnPostgres(ChangeTable.MAIN, Mode.DEFAULT);
  }

  @TestFactory
  @Tag("slow")
  @Requires(Requirement.POSTGRES)
  Stream<DynamicTest> the_table_holds_on_postgresql_with_voters() {
    return deployOnPostgres(ChangeTable.MAIN, Mode.VOTERS);
  }

  @TestFactory
  @Tag("slow")
  @Requires(Requirement.POSTGRES)
  Stream<DynamicTest> the_other_rows_hold_in_memory_and_on_postgresql_with_voters() {
    return Stream.concat(
        deploy(ChangeTable.APART, Mode.DEFAULT, it -> it),
        deployOnPostgres(ChangeTable.APART, Mode.VOTERS));
  }

  private static Stream<DynamicTest> deployOnPostgres(List<Change> changes, Mode mode) {
    try (var server = LocalPostgres.start()) {
      return deploy(
          changes,
          mode,
          it ->
              it.withStore(server.url()).withStoreShards(12).withStoreTimeout(Application.TIMEOUT));
    }
  }

  private static Stream<DynamicTest> deploy(
      List<Change> changes, Mode mode, UnaryOperator<NodeOptions> store) {
    Journal journal =
        Deploys.run(
            version -> changes.stream().map(it -> build(it, version)).toList(), mode, store);
    return changes.stream()
        .flatMap(
            it ->
                Stream.of(
                    dynamicTest(it.alias() + ": 2 reads 1", () -> verify(journal, it, 1, 2)),
                    dynamicTest(it.alias() + ": 1 reads 2", () -> verify(journal, it, 2, 1))));
  }

  private static Application build(Change change, int version) {
    return requireNonNull(BUILDS.get(version)).get(ChangeTable.ALL.indexOf(change));
  }

  private static void verify(Journal journal, Change change, int writer, int reader) {
    Application own = build(change, writer);
    var softly = new SoftAssertions();
    for (var expected : change.version(reader).outcomes().entrySet()) {
      Kind kind = expected.getKey();
      Outcome outcome = expected.getValue();
      var read =
          softly
              .assertThat(journal.find(change.alias(), kind, writer, reader))
              .as("%s: %s of version %s in version %s", change.alias(), kind, writer, reader);
      var returned =
          softly
              .assertThat(journal.find(change.alias(), kind, writer, writer))
              .as("%s: %s back in version %s", change.alias(), kind, writer);
      switch (outcome) {
        case Reads(String text) -> {
          read.isEqualTo(Collections.nCopies(readersOf(kind), text));
          // Otherwise the reader has replaced the state with one that the writer refuses.
          if (kind == Kind.STATE && change.version(writer).outcomes().get(kind) instanceof Reads) {
            returned.containsExactly(
                change.version(writer).afterReturn().orElse(own.sampleText(2)));
          }
        }
        case Refuses(String reason) -> {
          switch (kind) {
            case MESSAGE, REPLY, STATE ->
                read.hasSize(readersOf(kind))
                    .allMatch(it -> it.startsWith(Deploys.FAILED) && it.contains(reason), reason);
            default -> read.isEmpty();
          }
          if (readersOf(kind) == 1) {
            returned.containsExactly(own.sampleText(1));
          }
        }
      }
    }
    softly.assertAll();
  }

  /** Stored values have one reader. The others reach a node and a client, or two types. */
  private static int readersOf(Kind kind) {
    return switch (kind) {
      case MESSAGE, REPLY, PUBLICATION, ADDED_TYPE -> 2;
      case STATE, TIMER, SEND, JOB_INPUT, JOB_RESULT -> 1;
    };
  }
}
