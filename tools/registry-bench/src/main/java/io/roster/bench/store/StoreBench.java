package io.roster.bench.store;

import static io.roster.bench.BenchOptions.progress;
import static io.roster.bench.BenchOptions.within;

import io.roster.bench.BenchOptions;
import io.roster.bench.Effort;
import io.roster.bench.load.BenchStore;
import io.roster.bench.load.Plan;
import io.roster.bench.load.Rig;
import io.roster.node.cli.CommandFailure;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.testkit.postgres.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of {@code roster bench workers}, as a picocli mixin. */
public final class StoreBench {

  private static final String OWN_SERVER = "postgres";
  private static final int CALLERS = 1_000;
  private static final int IDS = 100_000;
  private static final int IDS_MIN = 100;
  private static final int IDS_MAX = 1_000_000;
  private static final int IDLE_IDS = 1_000_000;
  private static final int IDLE_IDS_MAX = 100_000_000;
  private static final int WARM_UP_SECONDS = 90;
  private static final int WARM_UP_SECONDS_MAX = 3_600;
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final int ROUNDS = 3;
  private static final Plan QUICK =
      new Plan(20, 200, 2_000, Duration.ZERO, Duration.ofMillis(50), 1);

  @Option(
      names = "--store",
      paramLabel = "URL",
      description =
          "Measure workers in a database: jdbc:postgresql://HOST/DATABASE, jdbc:sqlite:FILE, or"
              + " postgres for a temporary server. Takes about twenty minutes.")
  private @Nullable String url;

  @Option(
      names = "--peers",
      paramLabel = "WHICH",
      description =
          "With --store, which peers run: all, bare (all but Pekko) or none. Default: all.")
  private StoreWorkloads.Peers peers = StoreWorkloads.Peers.ALL;

  @Option(
      names = "--ids",
      paramLabel = "N",
      description = "The number of new and running ids. Default: " + IDS + ".")
  private int ids = IDS;

  @Option(
      names = "--idle-ids",
      paramLabel = "N",
      description =
          "With --store: the number of idle ids and of pending timers. Default: " + IDLE_IDS + ".")
  private @Nullable Integer idleIds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "The longest warm-up of each cluster. Default: " + WARM_UP_SECONDS + ".")
  private int warmUp = WARM_UP_SECONDS;

  @Option(
      names = "--jvm-option",
      paramLabel = "FLAG",
      description =
          "An option for each node's JVM, also those of the peers. {node} in it becomes the"
              + " node's name. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--logs",
      paramLabel = "FOLDER",
      description = "The folder for the nodes' logs. Default: a temporary one.")
  private @Nullable Path logs;

  /** Runs the benchmark and returns the exit code. */
  public int run(BenchOptions options, CommandSpec spec) throws Exception {
    if (url == null && idleIds != null) {
      throw CommandFailure.usage("expected --store with --idle-ids");
    }
    var full = fullPlan();
    if (url == null) {
      try (var workloads = new MemoryWorkloads(rig(BenchStore.MEMORY, options, spec))) {
        return options.run(workloads.suite(full.ids()), spec);
      }
    }
    try (var server = OWN_SERVER.equals(url) ? startServer(progress(spec)) : null) {
      var store = new BenchStore(server == null ? withCredentials() : server.url());
      check(store);
      try (var workloads = new StoreWorkloads(rig(store, options, spec), peers)) {
        return options.run(workloads.suite(full.ids(), full.idleIds()), spec);
      }
    }
  }

  private Plan fullPlan() {
    return new Plan(
        CALLERS,
        within("--ids", ids, IDS_MIN, IDS_MAX),
        within(
            "--idle-ids", Objects.requireNonNullElse(idleIds, IDLE_IDS), IdleIds.FEW, IDLE_IDS_MAX),
        Duration.ofSeconds(within("--warm-up", warmUp, 0, WARM_UP_SECONDS_MAX)),
        ROUND,
        ROUNDS);
  }

  private Rig rig(BenchStore store, BenchOptions options, CommandSpec spec) throws IOException {
    var folder = logs == null ? Files.createTempDirectory("roster-bench") : logs;
    progress(spec).accept("logs: " + folder);
    var plan = options.effort() == Effort.QUICK ? QUICK : fullPlan();
    return new Rig(plan, store, jvmOptions, folder, progress(spec));
  }

  private static LocalPostgres startServer(Consumer<String> progress) {
    var problem = LocalPostgres.missing();
    if (problem.isPresent()) {
      throw CommandFailure.failed(problem.get());
    }
    progress.accept("starting PostgreSQL");
    return LocalPostgres.start();
  }

  /** Adds the user and the password from the same variables that a node reads. */
  private String withCredentials() {
    String given = Objects.requireNonNull(url);
    if (!new BenchStore(given).isPostgres()) {
      return given;
    }
    String user = System.getenv().getOrDefault("ROSTER_STORE_USER", "");
    String password = System.getenv().getOrDefault("ROSTER_STORE_PASSWORD", "");
    given = user.isEmpty() ? given : BenchStore.with(given, "user", user);
    return password.isEmpty() ? given : BenchStore.with(given, "password", password);
  }

  /** Fails with one line, instead of once for each row. */
  private static void check(BenchStore store) {
    try (var space = store.newSpace()) {
      DirectWriter.open(space).close();
    } catch (SQLException | StoreException e) {
      throw CommandFailure.failed("cannot use the store: " + e.getMessage());
    }
  }
}
