package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.roster.core.identity.ProcessName;
import io.roster.junit.Scripted.Message;
import io.roster.net.codec.MessageTypes;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.node.fleet.internal.mail.StoredJob;
import io.roster.worker.JobContext;
import io.roster.worker.JobType;
import io.roster.worker.MissedTicks;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code WorkerContext.startJob} runs slow work beside the worker. */
class JobsTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId;
  private final Scripted.Gate gate = new Scripted.Gate();

  /** The key of each attempt. */
  private final List<String> keys = new CopyOnWriteArrayList<>();

  /** The worker adds what {@code body} returns, or the failure. */
  private JobType<String, Message> job(JobType.Body<String, String> body) {
    return JobType.of(
        "work",
        String.class,
        Message.class,
        (job, input) -> {
          keys.add(job.key());
          return words.add(body.run(job, input));
        },
        (input, reason) -> words.add(input + " failed: " + reason));
  }

  private String slow(JobContext job, String input) throws InterruptedException {
    gate.pass();
    return input;
  }

  private static String refuse(JobContext job, String input) {
    throw new IllegalStateException("attempt " + job.attempt());
  }

  private static List<String> inputs(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  private void start(TestCluster cluster, JobType<String, ?> job, int count) {
    words.run(
        cluster.worker(type, "1"), it -> inputs(count).forEach(input -> it.startJob(job, input)));
  }

  private List<String> results(TestCluster cluster) {
    cluster.settle();
    return words.read(cluster.worker(type, "1"));
  }

  private void awaitAttempts(int count) {
    await().atMost(Scripted.TIMEOUT).until(() -> keys.size() >= count);
  }

  /** The cluster does not wait for a job that has been blocked. */
  private void assertEachResultOnce(TestCluster cluster, int count) {
    await().atMost(Scripted.TIMEOUT).until(() -> results(cluster).size() >= count);
    cluster.advance(Duration.ofMinutes(5));
    assertThat(results(cluster)).containsExactlyInAnyOrderElementsOf(inputs(count));
    assertThat(Set.copyOf(keys)).hasSize(count);
  }

  @Test
  void only_so_many_run_at_a_time_while_the_worker_replies_and_nothing_stays_stored()
      throws Exception {
    var job = job(this::slow).withRunningMax(3);
    try (var cluster = TestCluster.start(1, type, job)) {
      start(cluster, job, 20);
      awaitAttempts(3);
      cluster.advance(Duration.ofMinutes(1));

      assertThat(results(cluster)).isEmpty();
      assertThat(keys).hasSize(3);
      assertThat(cluster.node().names().names())
          .as("waiting jobs have no process")
          .containsOnlyKeys(type.nameOf("1"));
      gate.open();
      assertEachResultOnce(cluster, 20);
      assertThat(keys).hasSize(20);
      for (String key : keys) {
        assertThat(Rows.find(cluster, new ProcessName("job.work/" + key))).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "leave", "join", "restart"})
  void a_job_outlasts_its_node_with_its_key_and_reports_once(String event) {
    var job = job(this::slow).withRunningMax(20).withRetries(1, Duration.ofSeconds(1));
    try (var cluster =
        TestCluster.start(2, event.equals("kill") ? "" : RosterCluster.DATABASE, type, job)) {
      start(cluster, job, 20);
      awaitAttempts(20);
      String node = "b"; // of two nodes in memory, only the older one goes on alone
      assertThat(keys)
          .map(key -> cluster.node().fleet().placeOf("job.work/" + key).orElseThrow().value())
          .contains(node);

      switch (event) {
        case "kill" -> cluster.kill(node);
        case "leave" -> cluster.leave(node);
        case "join" -> cluster.addNode();
        default -> cluster.restartAll();
      }
      gate.open();

      assertEachResultOnce(cluster, 20);
    }
  }

  @Tag("slow")
  @Test
  void a_backlog_of_one_worker_that_exceeds_a_scan_is_worked_off() {
    var job = job(this::slow);
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, type, job)) {
      start(cluster, job, 2_200);
      var fleet = cluster.node().fleet();
      await().atMost(Scripted.TIMEOUT).until(() -> fleet.workers("", 10_000).size() > 2_200);

      gate.open();

      assertEachResultOnce(cluster, 2_200);
    }
  }

  @Test
  void only_a_worker_can_start_a_job() throws Exception {
    var job = job((_, input) -> input);
    try (var cluster = TestCluster.start(1, type, job)) {
      byte[] input =
          new MessageCodec(MessageTypes.standard(), cluster.node().system())
              .encodeValue(String.class, "x")
              .toByteArray();
      var stored = new StoredJob(new Addressee("words/1", ""), input, "", 0, List.of());
      var fleet = (NodeFleet) cluster.node().fleet();

      fleet
          .refs()
          .ref(new ProcessName("job.work/a"))
          .cast(new JobMessage.Begin(stored), Scripted.TIMEOUT)
          .orElseThrow();
      fleet
          .refs()
          .ref(new ProcessName("job.work/b"))
          .cast(new JobMessage.GiveUp(stored, "no"), Scripted.TIMEOUT)
          .orElseThrow();

      assertThat(results(cluster)).isEmpty();
    }
  }

  @Test
  void failures_back_off_with_jitter_and_end_in_one_message() {
    var job = job(JobsTest::refuse).withRetries(3, Duration.ofSeconds(100));
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, type, job)) {
      start(cluster, job, 40);
      cluster.advance(Duration.ofSeconds(49));
      assertThat(keys).hasSize(40);
      cluster.advance(Duration.ofSeconds(26));
      assertThat(keys).hasSizeBetween(41, 79);
      cluster.restartAll();
      cluster.advance(Duration.ofSeconds(74));
      assertThat(keys).hasSize(80);

      cluster.advance(Duration.ofSeconds(151));

      assertThat(results(cluster))
          .hasSize(40)
          .doesNotHaveDuplicates()
          .allMatch(it -> it.endsWith(" failed: java.lang.IllegalStateException: attempt 3"));
      assertThat(Set.copyOf(keys)).hasSize(40);
    }
  }

  @Test
  void a_repeated_report_of_a_failure_neither_adds_nor_takes_an_attempt() throws Exception {
    var attempts = new CopyOnWriteArrayList<Integer>();
    var job =
        job((context, input) -> {
              attempts.add(context.attempt());
              return refuse(context, context.attempt() == 2 ? slow(context, input) : input);
            })
            .withRetries(3, Duration.ofSeconds(10));
    try (var cluster = TestCluster.start(1, type, job)) {
      start(cluster, job, 1);
      cluster.settle();
      reportFailure(cluster, 1);
      reportFailure(cluster, 2);
      cluster.advance(Duration.ofSeconds(10));
      gate.awaitEntered();

      reportFailure(cluster, 1);
      reportFailure(cluster, 3);
      gate.open();

      await()
          .atMost(Scripted.TIMEOUT)
          .until(
              () -> {
                cluster.advance(Duration.ofSeconds(20));
                return !results(cluster).isEmpty();
              });
      assertThat(attempts).containsExactly(1, 2, 3);
      assertThat(results(cluster)).singleElement().asString().endsWith("attempt 3");
    }
  }

  @Test
  void a_late_report_of_a_failure_does_not_give_up_the_last_attempt() throws Exception {
    var job =
        job((context, input) ->
                context.attempt() == 1 ? refuse(context, input) : slow(context, "paid"))
            .withRetries(2, Duration.ofSeconds(10));
    try (var cluster = TestCluster.start(1, type, job)) {
      start(cluster, job, 1);
      cluster.settle();
      cluster.advance(Duration.ofSeconds(10));
      gate.awaitEntered();

      reportFailure(cluster, 1);
      gate.open();

      await().atMost(Scripted.TIMEOUT).until(() -> !results(cluster).isEmpty());
      assertThat(results(cluster)).singleElement().asString().endsWith("paid");
    }
  }

  /** As a node does that has missed the reply to its report, or has run an attempt too. */
  private void reportFailure(TestCluster cluster, int attempt) {
    var fleet = (NodeFleet) cluster.node().fleet();
    fleet
        .refs()
        .<JobMessage>ref(new ProcessName("job.work/" + keys.getFirst()))
        .<Boolean>call(reply -> new JobMessage.Failed(attempt, "again", reply), Scripted.TIMEOUT)
        .orElseThrow();
  }

  @Test
  void each_job_of_each_tick_runs() {
    var job = job((_, input) -> input);
    var next = new AtomicInteger();
    Message tick =
        words.tell(
            turn -> {
              turn.worker().startJob(job, String.valueOf(next.getAndIncrement()));
              turn.worker().startJob(job, String.valueOf(next.getAndIncrement()));
            });
    try (var cluster = TestCluster.start(1, type, job)) {
      words.run(
          cluster.worker(type, "1"),
          it -> it.scheduleCron("k", "0 * * * *", ZoneId.of("UTC"), MissedTicks.ALL, tick));

      cluster.advance(Duration.ofHours(2));
      words.run(cluster.worker(type, "1"), it -> it.cancel("k"));

      assertThat(results(cluster)).containsExactlyInAnyOrderElementsOf(inputs(4));
      assertThat(keys).hasSize(4).doesNotHaveDuplicates();
    }
  }

  @Test
  void an_attempt_is_interrupted_at_its_timeout_and_counts_until_it_ends() {
    var cleanUp = new Semaphore(0);
    var job =
        job((context, input) -> {
              try {
                return keys.size() == 1 ? slow(context, input) : "quick";
              } finally {
                cleanUp.acquireUninterruptibly();
              }
            })
            .withRunningMax(1)
            .withTimeout(Duration.ofSeconds(30))
            .withRetries(1, Duration.ofSeconds(1));
    try (var cluster = TestCluster.start(1, type, job)) {
      start(cluster, job, 2);
      awaitAttempts(1);
      cluster.advance(Duration.ofMinutes(1));
      assertThat(keys).hasSize(1);

      cleanUp.release(2);

      await().atMost(Scripted.TIMEOUT).until(() -> results(cluster).size() == 2);
      assertThat(results(cluster))
          .contains("quick")
          .anyMatch(it -> it.endsWith("no result within PT30S"));
    }
  }

  @Test
  void an_undone_handler_starts_no_job_and_bad_arguments_fail_it() {
    var job = job((_, input) -> input);
    var foreign = JobType.of("foreign", String.class, String.class, (_, it) -> it, (it, _) -> it);
    var unknown = JobType.of("unknown", Thread.class, String.class, (_, _) -> "", (_, _) -> "");
    Map<String, Consumer<WorkerContext>> mistakes =
        Map.of(
            "register job type unknown", it -> it.startJob(unknown, Thread.currentThread()),
            "ends with a message of worker type words", it -> it.startJob(foreign, ""),
            "at most 1048576 bytes", it -> it.startJob(job, "x".repeat(1 << 20)));
    try (var cluster = TestCluster.start(1, type, job, foreign)) {
      mistakes.forEach(
          (error, mistake) -> {
            var result =
                words.call(
                    cluster.worker(type, "1"),
                    turn -> {
                      turn.worker().startJob(job, "undone");
                      mistake.accept(turn.worker());
                    });
            assertThat(Scripted.failureOf(result).toString()).contains(error);
          });

      assertThat(results(cluster)).isEmpty();
      assertThat(keys).isEmpty();
    }
    assertThatIllegalStateException()
        .isThrownBy(() -> TestCluster.start(1, unknown))
        .withMessageContaining("job type unknown: its input cannot be stored");
  }

  @Test
  void a_failure_that_cannot_be_reported_becomes_a_dead_letter() {
    var isBroken = new AtomicBoolean(true);
    Message huge = new Scripted.Adopt(List.of("x".repeat(1 << 20)));
    var job =
        JobType.of(
                "work",
                String.class,
                Message.class,
                (_, _) -> huge,
                (_, reason) -> isBroken.get() ? huge : words.add(reason))
            .withRetries(1, Duration.ofSeconds(1));
    try (var cluster = TestCluster.start(1, type, job)) {
      start(cluster, job, 1);
      cluster.advance(Duration.ofMinutes(5));
      isBroken.set(false);
      var fleet = cluster.node().fleet();

      assertThat(fleet.retryDeadLetters(fleet.type(job.name()).orElseThrow())).isOne();

      assertThat(results(cluster)).singleElement().asString().contains("at most 1048576 bytes");
    }
  }

  @Test
  void the_job_of_a_declared_worker_waits_for_a_node_with_its_role() {
    var job = job((it, input) -> input + it.provided(Integer.class)).withRole("egress");
    try (var cluster =
        TestCluster.start(1, words.declared, job, it -> it.provide(Integer.class, 7))) {
      var _ = cluster.node().fleet().start("head", words.declared, "");
      var head = cluster.worker(words.declared, "head");
      var key = new AtomicReference<String>();
      words.run(head, it -> key.set(it.startJob(job, "x")));
      cluster.settle();
      assertThat(keys).isEmpty();

      cluster.addNode(NodeOptions.loopback("b").withRoles(Set.of("egress")));

      assertThat(words.read(head)).containsExactly("x7");
      assertThat(keys).containsExactly(key.get());
    }
  }

  @Test
  void an_export_has_jobs_and_calendar_timers_and_a_repeated_tick_has_the_same_key()
      throws Exception {
    var job = job((it, input) -> it.attempt() == 1 ? refuse(it, input) : input);
    Message tick =
        words.tell(
            turn -> {
              turn.worker().startJob(job, "1");
              turn.worker().cancel("k");
            });
    try (var source = TestCluster.start(1, type, job);
        var target = TestCluster.start(2, RosterCluster.DATABASE, type, job)) {
      source.advance(Duration.ofHours(1));
      start(source, job, 1);
      words.run(
          source.worker(type, "1"),
          it -> it.scheduleCron("k", "0 9 * * *", ZoneId.of("Asia/Tokyo"), MissedTicks.ALL, tick));
      source.settle();
      FreezeTest.setFrozen(source, true);
      var _ = FreezeTest.copy(FreezeTest.exporter(source), target);
      FreezeTest.setFrozen(source, false);
      assertThat(Rows.mail(target, type.nameOf("1")).timers().getFirst().isCron()).isTrue();

      for (TestCluster cluster : List.of(source, target)) {
        cluster.advance(Duration.ofDays(2));
        assertEachResultOnce(cluster, 2);
      }
    }
  }

  @Test
  void a_trace_continues_through_a_send_a_job_and_a_restart() {
    var spans = InMemorySpanExporter.create();
    var tracers =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    var job = job((it, input) -> it.attempt() == 1 ? refuse(it, input) : input);
    Message order = words.tell(turn -> turn.worker().startJob(job, "0"));
    try (var telemetry = OpenTelemetrySdk.builder().setTracerProvider(tracers).build();
        var cluster =
            TestCluster.start(
                2,
                RosterCluster.DATABASE,
                type,
                job,
                it -> it.provide(OpenTelemetry.class, telemetry))) {
      var root = telemetry.getTracer("test").spanBuilder("order").startSpan();
      try (var _ = root.makeCurrent()) {
        words.run(cluster.worker(type, "shop"), it -> it.send(type, "1", order));
      }
      cluster.restartAll();
      cluster.advance(Duration.ofMinutes(1));

      assertThat(tree(spans.getFinishedSpanItems(), root.getSpanContext().getSpanId()))
          .contains("handle Ask[handle Tell[job.work[], job.work[handle Tell[]]]]");
    }
  }

  private static String tree(List<SpanData> spans, String parent) {
    return spans.stream()
        .filter(it -> it.getParentSpanId().equals(parent))
        .map(it -> it.getName() + tree(spans, it.getSpanId()))
        .toList()
        .toString();
  }
}
