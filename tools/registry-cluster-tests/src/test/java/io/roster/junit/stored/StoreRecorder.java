package io.roster.junit.stored;

import static io.roster.junit.stored.Diary.HOUR;
import static io.roster.junit.stored.Diary.READER;
import static io.roster.junit.stored.Diary.TICKER;
import static io.roster.junit.stored.Diary.ask;
import static io.roster.junit.stored.Recording.DEADLINE;
import static io.roster.junit.stored.Recording.await;
import static io.roster.junit.stored.Recording.roster;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.junit.stored.Diary.Broken;
import io.roster.junit.stored.Diary.Calendar;
import io.roster.junit.stored.Diary.Daily;
import io.roster.junit.stored.Diary.Delete;
import io.roster.junit.stored.Diary.Flaky;
import io.roster.junit.stored.Diary.LatestDaily;
import io.roster.junit.stored.Diary.Message;
import io.roster.junit.stored.Diary.Mode;
import io.roster.junit.stored.Diary.Once;
import io.roster.junit.stored.Diary.StartJob;
import io.roster.junit.stored.Diary.ToLate;
import io.roster.junit.stored.Diary.ToPatient;
import io.roster.junit.stored.Diary.Write;
import io.roster.junit.stored.Samples.Put;
import io.roster.junit.stored.Samples.Title;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Records a SQLite file, its export and a PostgreSQL dump, as crashed nodes leave them. It runs
 * once for each release, on that release's jars: see {@code .ci/record}.
 *
 * @param folder for temporary files
 * @param time the times of the timers count from it
 */
public record StoreRecorder(String store, Path folder, Instant time) {

  /** So many keys do not fit in a row, and become patches. */
  public static final int KEYS = 100;

  /** Arguments: the folder for the fixtures, an empty folder, and the export of release 1. */
  public static void main(String[] args) throws Exception {
    Path fixtures = Path.of(args[0]);
    Path folder = Path.of(args[1]);
    try (var in = new GZIPInputStream(Files.newInputStream(Path.of(args[2])))) {
      Files.copy(in, folder.resolve("first.roster"));
    }
    Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    var facts = new ArrayList<>(List.of("time=" + time));

    Path file = folder.resolve("workers.db");
    facts.addAll(new StoreRecorder("jdbc:sqlite:" + file, folder, time).record("sqlite"));
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        var statement = connection.createStatement()) {
      statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
    }
    save(Files.readAllBytes(file), fixtures.resolve("sqlite.db.gz"));
    save(Files.readAllBytes(folder.resolve("sqlite.roster")), fixtures.resolve("export.roster.gz"));

    try (var server = LocalPostgres.start()) {
      facts.addAll(new StoreRecorder(server.url(), folder, time).record("postgresql"));
      String dump = server.run("pg_dump", "--no-owner", "--no-privileges", "--inserts");
      // JDBC cannot run the commands of psql, and older servers lack that setting.
      String sql = dump.replaceAll("(?m)^(\\\\(un)?restrict|SET transaction_timeout) .*\n?", "");
      save(sql.getBytes(UTF_8), fixtures.resolve("postgresql.sql.gz"));
    }
    Files.write(fixtures.resolve("facts.properties"), facts);
  }

  private static void save(byte[] bytes, Path file) throws IOException {
    try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(bytes);
    }
  }

  /** Returns the facts that differ in each recording. */
  private List<String> record(String name) throws Exception {
    Path export = folder.resolve(name + ".roster");
    var begun = new AtomicBoolean();
    var begunAgain = new AtomicBoolean();
    RosterNode first =
        start(
            store,
            List.of(TICKER),
            Mode.RECORDING,
            DiaryJobs.module(block(begun), DiaryJobs::fail, DiaryJobs.Input.class));
    roster(first, "import", folder.resolve("first.roster").toString());
    writeStates(first);
    writeMail(first);
    writeJobs(first);
    await("an attempt", begun::get);
    ask(
        first.worker(Diary.TICKING, "tick"),
        new Once("job", Instant.now().plusSeconds(5), new StartJob("waiting")));
    first.crash();

    // This node counts the crash, begins a second attempt, and cannot read one input.
    RosterNode second =
        start(
            store,
            List.of(),
            Mode.RECORDING,
            DiaryJobs.module(block(begunAgain), DiaryJobs::fail, DiaryJobs.ChangedInput.class));
    await("a second attempt", begunAgain::get);
    await("an unreadable input", () -> hasJob(second, "unreadable", "unreadable"));
    roster(second, "export", export.toString());
    second.crash();
    return derivedKeys(name, export);
  }

  private static RosterNode start(String store, List<String> roles, Mode mode, RosterModule... jobs)
      throws Exception {
    var modules = new ArrayList<>(List.of(new Samples(), Diary.module(mode)));
    modules.addAll(List.of(jobs));
    var options = Recording.options("a").withStore(store).withRoles(roles);
    return RosterNode.start(options, modules.toArray(RosterModule[]::new));
  }

  private static Callable<?> block(AtomicBoolean hasBegun) {
    return () -> {
      hasBegun.set(true);
      new CountDownLatch(1).await();
      return true;
    };
  }

  private static void writeStates(RosterNode node) {
    node.worker(Samples.RECORDS, "own").<Boolean>call(it -> new Put(5, it), DEADLINE).orElseThrow();
    var _ = node.fleet().start("branch", Samples.DECLARED, new Title("title of branch"));
    node.worker(Samples.DECLARED, "branch")
        .<Boolean>call(it -> new Put(6, it), DEADLINE)
        .orElseThrow();
    tell(node, "labels", new Write("#red"), new Write("@news"));
    ask(node.worker(Diary.VERSIONED, "x"), new Write("version 2"));
    ask(node.worker(Diary.EXPIRING, "x"), new Write("unused"));
  }

  private void writeMail(RosterNode node) throws Exception {
    for (int i = 0; i < KEYS; i++) {
      ask(node.worker(Diary.TYPE, "keys").withKey("key" + i), new Write(Integer.toString(i)));
    }
    tell(
        node,
        "once",
        new Once("soon", time.plus(HOUR), new Write("once")),
        new Once("far", Instant.parse("2100-01-01T00:00:00Z"), new Write("far")));
    tell(node, "daily", new Daily(time.plus(HOUR)));
    tell(node, "latest", new LatestDaily(time.plus(HOUR)));
    tell(node, "calendar", new Calendar("0 9 * * *", "Asia/Tokyo"));
    tell(
        node,
        "sender",
        new ToLate("inbox", new Write("first")),
        new ToLate("inbox", new Write("second")));
    tell(node, "deleted", new Write("gone"), new ToLate("heir", new Write("last will")));
    var _ = node.worker(Diary.TYPE, "deleted").cast(new Delete(), DEADLINE).orElseThrow();
    await("the deletion", () -> !node.exists(Diary.TYPE, "deleted"));
    tell(node, "dead", new Once("flaky", time, new Flaky("retried")));
    await("a dead letter", () -> get(node, "/dead-letters").contains("diary/dead"));
    // The receiver's receipt counts the failure of the second message.
    tell(
        node,
        "retrying",
        new ToPatient("x", new Write("handled")),
        new ToPatient("x", new Broken()));
    await("a failed send", Diary.BROKEN::tryAcquire);
    ask(node.worker(Diary.PATIENT, "x"), new Write("stored"));
  }

  private static String get(RosterNode node, String path) throws IOException {
    var url = URI.create("http://127.0.0.1:" + node.adminAddress().getPort() + path).toURL();
    var request = url.openConnection();
    request.setRequestProperty(
        "Authorization", "Bearer " + AdminClient.local(HostPort.of(node.adminAddress())).token());
    try (var in = request.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static void writeJobs(RosterNode node) throws Exception {
    for (String job : List.of("begun", "failed", "waiting", "unreadable", "bound")) {
      tell(node, job, new StartJob(job));
    }
    tell(node, "chain", new ToLate("chain", new StartJob("waiting")));
    awaitFailure(node, "failed");
    awaitFailure(node, "bound");
  }

  private static void awaitFailure(RosterNode node, String job) throws Exception {
    var type = node.fleet().type("job." + job).orElseThrow();
    await(
        "a failure of " + job,
        () -> !node.ids(type, "", "", 1).isEmpty() && !hasJob(node, job, "ready"));
  }

  private static boolean hasJob(RosterNode node, String job, String tag) {
    return !node.idsTagged(node.fleet().type("job." + job).orElseThrow(), tag, "", 1).isEmpty();
  }

  /** Asks the release which keys it gives to the jobs that a stored send and a timer start. */
  List<String> derivedKeys(String name, Path export) throws Exception {
    String copy = "jdbc:sqlite:" + folder.resolve(name + "-copy.db");
    try (var node = start(copy, List.of(READER, TICKER), Mode.READING, DiaryJobs.reading())) {
      roster(node, "import", export.toString());
      var facts = new ArrayList<String>();
      for (var type : List.of(Diary.LATE, Diary.TICKING)) {
        String id = type == Diary.LATE ? "chain" : "tick";
        await("the job of " + id, () -> !Diary.read(node.worker(type, id)).isEmpty());
        String key = Diary.read(node.worker(type, id)).getFirst().replace("started ", "");
        facts.add("%s.%s=%s".formatted(name, id, key));
      }
      return facts;
    }
  }

  private static void tell(RosterNode node, String id, Message... actions) {
    for (Message action : actions) {
      ask(node.worker(Diary.TYPE, id), action);
    }
  }
}
