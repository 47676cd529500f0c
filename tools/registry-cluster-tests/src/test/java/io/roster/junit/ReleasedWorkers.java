package io.roster.junit;

import static io.roster.junit.stored.Diary.DEADLINE;
import static io.roster.junit.stored.Diary.ask;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.junit.stored.Diary;
import io.roster.junit.stored.Diary.Ask;
import io.roster.junit.stored.Diary.Lines;
import io.roster.junit.stored.Diary.Write;
import io.roster.junit.stored.Samples;
import io.roster.junit.stored.Samples.GetSample;
import io.roster.junit.stored.Samples.GetText;
import io.roster.junit.stored.Samples.Sample;
import io.roster.junit.stored.StoreRecorder;
import io.roster.node.RosterNode;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.query.StoredWorker;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/**
 * The expected contents of what {@link StoreRecorder} has written, in a cluster whose clock has
 * started {@link #AGE} after the recording.
 *
 * @param source {@code sqlite} or {@code postgresql}: the store in which they were recorded
 */
record ReleasedWorkers(TestCluster cluster, Release release, String source) {

  static final Duration AGE = Duration.ofDays(3).plusHours(12);

  /** Release 1 has no export. Release 7 has converted its states, and left them in format 1. */
  static void assertStatesOfRelease1(TestCluster cluster) throws Exception {
    assertThat(sample(cluster, Samples.RECORDS, "first")).isEqualTo(Sample.of("none", 1));
    assertThat(sample(cluster, Samples.RECORDS, "split")).isEqualTo(Sample.of("none", 2));
    assertThat(text(cluster, Samples.LISTS, "first")).isEqualTo("[3, -3]");
    assertThat(sample(cluster, Samples.DECLARED, "head")).isEqualTo(Sample.of("title of head", 4));
    assertThat(text(cluster, Samples.DECLARED, "head")).isEqualTo("title of head");

    var keptStates = cluster.node().keptStates();
    assertThat(keptStates.list()).map(it -> it.worker().value()).containsExactly("sample/split");
    var kept = keptStates.list().getFirst();
    assertThat(keptStates.read(kept.worker(), kept.id())).contains(Sample.of("none", 1));
  }

  void assertWhole() throws Exception {
    assertStatesOfRelease1(cluster);
    assertStates();
    // No call has started these workers, so the cluster must find their pending work in the store.
    eventually(() -> assertThat(storedLines()).isEqualTo(expectedLines()));
    assertTimersContinue();
    assertDeadLetters();
    assertKeys();
    assertLabels();
    if (release.number() >= 4) {
      assertJobEndsWithItsWorker();
    }
  }

  private void assertStates() {
    assertThat(node().ids(Samples.RECORDS, "", "", 10)).containsExactly("first", "own", "split");
    assertThat(sample(cluster, Samples.RECORDS, "own")).isEqualTo(Sample.of("none", 5));
    assertThat(sample(cluster, Samples.DECLARED, "branch"))
        .isEqualTo(Sample.of("title of branch", 6));
    assertThat(text(cluster, Samples.DECLARED, "branch")).isEqualTo("title of branch");
    assertThat(Diary.read(cluster.worker(Diary.VERSIONED, "x")))
        .containsExactly("version 2", "migrated from 2");
  }

  /** It lacks the worker that was deleted, and the one that has expired. */
  private Map<String, List<String>> expectedLines() throws Exception {
    Instant first = release.time().plus(1, HOURS);
    var lines = new TreeMap<String, List<String>>();
    lines.put("diary/labels", List.of("#red", "@news"));
    lines.put(
        "diary/keys", IntStream.range(0, StoreRecorder.KEYS).mapToObj("%d"::formatted).toList());
    lines.put("diary/once", List.of("once at " + first));
    lines.put("diary/daily", ticks("daily", first));
    lines.put("late/inbox", List.of("first", "second"));
    lines.put("late/heir", List.of("last will"));
    lines.put("patient/x", List.of("handled", "stored"));
    Stream.of("sender", "dead", "retrying").forEach(id -> lines.put("diary/" + id, List.of()));
    if (release.number() >= 3) {
      lines.put("diary/latest", List.of(ticks("latest", first).getLast()));
      // 9:00 in Tokyo is midnight in UTC.
      lines.put("diary/calendar", ticks("cron", release.time().truncatedTo(DAYS).plus(1, DAYS)));
      lines.put("diary/chain", List.of());
      lines.put("late/chain", job(release.fact(source + ".chain"), 1));
      lines.put("ticking/tick", job(release.fact(source + ".tick"), 1));
      lines.put("diary/waiting", job(keyOf("waiting"), 1));
      lines.put("diary/unreadable", job(keyOf("unreadable"), 1));
      lines.put("diary/failed", job(keyOf("failed"), 2));
      // Release 3 does not store that an attempt has begun.
      lines.put("diary/begun", job(keyOf("begun"), release.number() == 3 ? 1 : 3));
    }
    if (release.number() >= 4) {
      lines.put("diary/bound", List.of("started " + keyOf("bound")));
    }
    return lines;
  }

  private List<String> ticks(String line, Instant first) {
    return Stream.iterate(
            first, it -> !it.isAfter(cluster.clock().instant()), it -> it.plus(1, DAYS))
        .map(it -> line + " at " + it)
        .toList();
  }

  private static List<String> job(String key, int attempt) {
    return List.of(
        "started " + key, "Input[cents=1, number=2] in attempt %d of %s".formatted(attempt, key));
  }

  /** The key that the release has returned at the job's start. */
  private String keyOf(String job) throws Exception {
    return linesOf("diary/" + job).getFirst().substring("started ".length());
  }

  private void assertTimersContinue() throws IOException {
    assertThat(nextTicks("once")).containsExactly(Instant.parse("2100-01-01T00:00:00Z"));
    assertThat(nextTicks("daily")).containsExactly(release.time().plus(4, DAYS).plus(1, HOURS));
  }

  private List<Instant> nextTicks(String id) {
    return mailOf("diary/" + id).timers().stream()
        .map(it -> Instant.ofEpochMilli(it.dueMillis()))
        .toList();
  }

  private void assertDeadLetters() {
    // The first of its two attempts has failed in the release.
    eventually(
        () ->
            assertThat(inspector().withDeadLetters("", 10))
                .map(ProcessName::value)
                .containsExactly("diary/dead", "patient/x"));
    assertThat(mailOf("patient/x").dead()).singleElement().matches(it -> it.attempts() == 2);
    assertThat(mailOf("diary/dead").dead())
        .singleElement()
        .matches(it -> it.source().equals("timer flaky") && it.reason().contains("cannot handle"));

    assertThat(node().fleet().retryDeadLetters(Diary.TYPE)).isOne();

    eventually(() -> assertThat(linesOf("diary/dead")).containsExactly("retried"));
  }

  private void assertKeys() {
    var diary = node().worker(Diary.TYPE, "keys");
    for (int i = 0; i < StoreRecorder.KEYS; i++) {
      assertThat(ask(diary.withKey("key" + i), new Write(Integer.toString(i)))).isEqualTo(i + 1);
    }
    if (release.number() >= 3) {
      assertThat(diary.withKey("key0").<Integer>call(it -> new Ask(new Write("?"), it), DEADLINE))
          .as("another request with a stored key")
          .asString()
          .contains("NotSent");
    }
    assertThat(ask(diary.withKey("new"), new Write("new"))).isEqualTo(StoreRecorder.KEYS + 1);
  }

  private void assertLabels() {
    assertThat(node().idsTagged(Diary.TYPE, "red", "", 10)).containsExactly("labels");

    var _ = node().topics().publish("news", new Write("published"));

    eventually(() -> assertThat(linesOf("diary/labels")).endsWith("published"));
  }

  private void assertJobEndsWithItsWorker() throws Exception {
    var jobs = node().fleet().type("job.bound").orElseThrow();
    assertThat(node().ids(jobs, "", "", 10)).containsExactly(keyOf("bound"));

    assertThat(node().fleet().stop("diary/bound")).isTrue();

    eventually(() -> assertThat(node().ids(jobs, "", "", 10)).isEmpty());
  }

  /** Reads the store, and starts no worker. */
  private Map<String, List<String>> storedLines() throws Exception {
    var lines = new TreeMap<String, List<String>>();
    for (var type : List.of(Diary.TYPE, Diary.LATE, Diary.TICKING, Diary.PATIENT, Diary.EXPIRING)) {
      for (String id : node().ids(type, "", "", 100)) {
        lines.put(type.nameOf(id).value(), linesOf(type.nameOf(id).value()));
      }
    }
    return lines;
  }

  private List<String> linesOf(String worker) throws Exception {
    return inspector().stateOf(stored(worker)).map(it -> ((Lines) it).lines()).orElse(List.of());
  }

  private Mail mailOf(String worker) {
    return stored(worker).mail();
  }

  private StoredWorker stored(String worker) {
    return inspector().find(new ProcessName(worker)).orElseThrow();
  }

  private void eventually(ThrowingRunnable assertion) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              cluster.advance(Duration.ofSeconds(1));
              assertion.run();
            });
  }

  private WorkerInspector inspector() {
    return ((NodeFleet) node().fleet()).admin().inspector();
  }

  private RosterNode node() {
    return cluster.node();
  }

  private static Sample sample(
      TestCluster cluster, WorkerType<?, Samples.Message, ?> type, String id) {
    return cluster.worker(type, id).<Sample>call(GetSample::new, DEADLINE).orElseThrow();
  }

  private static String text(
      TestCluster cluster, WorkerType<?, Samples.Message, ?> type, String id) {
    return cluster.worker(type, id).<String>call(GetText::new, DEADLINE).orElseThrow();
  }
}
