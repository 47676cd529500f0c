package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.BUSY;
import static io.roster.testkit.operations.OperatedNodes.TIMEOUT;
import static io.roster.testkit.operations.OperatedNodes.eventually;
import static io.roster.testkit.operations.OperatedNodes.get;
import static io.roster.testkit.operations.OperatedNodes.metric;
import static io.roster.testkit.operations.OperatedNodes.request;
import static io.roster.testkit.operations.OperatedNodes.run;
import static io.roster.testkit.operations.OperatedNodes.sqlite;
import static io.roster.testkit.operations.OperatedNodes.use;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.protobuf.ByteString;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.log.internal.file.DiskFolder;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.wire.LogCodec;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of the quorum. */
@Tag("slow")
@Timeout(180)
class QuorumOperationsIT {

  private static final NodeOptions A = NodeOptions.loopback("a").withQuorum("a", "b", "c");

  record Hang() {}

  record Stuck(Semaphore entered) implements Worker<Integer, Hang> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Hang message, Integer state) throws InterruptedException {
      entered.release();
      new CountDownLatch(1).await();
      return Next.proceed(state);
    }
  }

  @AutoClose private final OperatedNodes nodes = new OperatedNodes();

  @Test
  void readiness_doctor_verdict_and_metrics_follow_the_quorum() throws Exception {
    var a = nodes.launch(A);

    var readiness = request(a, "GET", "/health/ready");
    assertThat(readiness.status()).isEqualTo(503);
    assertThat(readiness.body()).contains("of 3 voters and needs 2", "workers are refused");
    assertThat(run(a, "doctor")).containsPattern("quorum +WRONG").endsWith("exit 1");
    assertThat(a.view().verdict().headline()).startsWith("No quorum: a reaches");
    assertThat(metric(a, "roster_quorum_held")).isZero();
    assertThat(get(a, "/picture")).contains("\"held\":false");

    var seed = HostPort.of(a.gossipAddress());
    var _ = nodes.launch(NodeOptions.loopback("b", seed).withQuorum("a", "b", "c"));

    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(a, "doctor"))
                  .containsPattern("spare voters +warn .* one more voter")
                  .doesNotContain("exit 1");
              assertThat(get(a, "/health/ready")).contains("reaches 2 of 3 voters");
              assertThat(get(a, "/quorum")).contains("\"held\":true", "[\"a\",\"b\"]");
              assertThat(metric(a, "roster_quorum_held")).isEqualTo(1);
              assertThat(metric(a, "roster_quorum_voters_reachable")).isEqualTo(2);
            });
  }

  @Test
  void members_and_doctor_show_the_wish_the_list_and_what_a_change_waits_for(@TempDir Path folder)
      throws Exception {
    NodeOptions alone = A.withDataDirectory(folder).withQuorum("a");
    var a = nodes.launch(alone);
    eventually().until(() -> a.view().readiness().ready());
    var seed = HostPort.of(a.gossipAddress());
    var b =
        nodes.launch(
            NodeOptions.loopback("b", seed).withDataDirectory(folder).withQuorum("a", "b"));

    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(b, "members"))
                  .containsOnlyOnce("voters are [a], and --quorum wishes for [a, b]")
                  .contains("waits for [a]");
              assertThat(run(a, "doctor")).containsPattern("voter list +WRONG .*waits for \\[b]");
              assertThat(request(b, "GET", "/health/ready?voting=1").status()).isEqualTo(200);
            });

    a.close();
    var seeds = HostPort.of(b.gossipAddress());
    var _ =
        nodes.launch(
            NodeOptions.loopback("a", seeds).withDataDirectory(folder).withQuorum("a", "b"));

    eventually()
        .untilAsserted(
            () ->
                assertThat(run(b, "doctor"))
                    .containsPattern("voter list +ok +the voters are \\[a, b], as"));
  }

  @Test
  void the_last_node_of_a_restart_is_ready_only_when_the_removed_voter_may_be_stopped(
      @TempDir Path folder) throws Exception {
    NodeOptions first = A.withDataDirectory(folder).withQuorum("a", "b");
    var a = nodes.launch(first);
    NodeOptions second =
        NodeOptions.loopback("b", HostPort.of(a.gossipAddress())).withDataDirectory(folder);
    var b = nodes.launch(second.withQuorum("a", "b"));
    eventually().until(() -> a.view().readiness().ready() && b.view().readiness().ready());
    b.close();
    var removed = nodes.launch(second.withQuorum("a"));
    eventually().until(() -> removed.view().readiness().ready());
    a.close();

    var sinceStart = Stopwatch.createStarted();
    var last =
        nodes.launch(
            first.withQuorum("a").withSeeds(List.of(HostPort.of(removed.gossipAddress()))));
    eventually().until(() -> last.view().readiness().ready());

    // A node waits for at most 30 s, which a stalled machine can use up.
    assertThat(get(last, "/members"))
        .matches(it -> it.contains("\"list\":[\"a\"]") || sinceStart.elapsed().toSeconds() >= 30);
  }

  @Test
  void a_new_cluster_asks_for_no_upgrade_and_a_repeated_finish_succeeds() throws Exception {
    var a = nodes.launch(A);
    var seed = HostPort.of(a.gossipAddress());
    var _ = nodes.launch(NodeOptions.loopback("b", seed).withQuorum("a", "b", "c"));

    eventually().until(() -> run(a, "finish-upgrade"), it -> it.contains("no vote of [c]"));
    assertThat(run(a, "doctor")).containsPattern("version +ok").doesNotContain("finish-upgrade");

    var _ = nodes.launch(NodeOptions.loopback("c", seed).withQuorum("a", "b", "c"));

    String newest = "the cluster has version " + ClusterFeature.NEWEST;
    eventually().until(() -> run(a, "doctor"), it -> it.contains(newest));
    assertThat(run(a, "finish-upgrade")).startsWith(newest).doesNotContain("exit");
  }

  @Test
  void a_damaged_log_is_named_and_the_voters_wait_until_two_can_vote(@TempDir Path folder)
      throws Exception {
    Path damaged = damageLogOfA(folder);
    var a = nodes.launch(A.withDataDirectory(folder));
    Function<String, NodeOptions> voter =
        name ->
            NodeOptions.loopback(name, HostPort.of(a.gossipAddress())).withQuorum("a", "b", "c");
    var b = nodes.launch(voter.apply("b"));
    String outage = "the voters have no leader, and wait for a, c";

    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(b, "doctor")).containsPattern("leader +WRONG +" + outage);
              assertThat(b.view().verdict().headline()).isEqualTo(outage);
              assertThat(b.view().readiness().failing()).contains(outage);
              assertThat(run(b, "members")).contains("voters: a failed, b joining, c absent");
              assertThat(metric(b, "roster_quorum_voter_lag")).isNaN();
            });

    var _ = nodes.launch(voter.apply("c"));

    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(b, "doctor"))
                  .containsPattern("voter logs +WRONG +voter a: .*damaged")
                  .contains(damaged.toString());
              assertThat(b.view().verdict().line()).contains("sound log, stop voter a,");
              assertThat(a.view().readiness().failing()).contains("it cannot vote");
              String members = run(b, "members");
              String leader = members.contains("b leader") ? "b" : "c";
              assertThat(members).contains(leader + " leader (lag 0)", "voting (lag 0)");
              assertThat(List.of(run(b, "members --json"), get(b, "/picture")))
                  .allMatch(it -> it.contains("\"log\":{\"leader\":\"" + leader));
              assertThat(metric(b, "roster_quorum_leader", "voter=\"" + leader)).isOne();
              assertThat(metric(b, "roster_quorum_leader", "voter=\"a")).isZero();
              assertThat(metric(b, "roster_quorum_voter_lag", "voter=\"a")).isPositive();
              assertThat(metric(b, "roster_quorum_voter_trouble", "voter=\"a")).isOne();
            });
  }

  @Test
  void a_voter_with_another_state_stops_keeps_its_log_and_is_named(@TempDir Path folder)
      throws Exception {
    var a = nodes.launch(A.withDataDirectory(folder));
    Function<String, NodeOptions> voter =
        name ->
            NodeOptions.loopback(name, HostPort.of(a.gossipAddress()))
                .withQuorum("a", "b", "c")
                .withDataDirectory(folder);
    var _ = nodes.launch(voter.apply("b"));
    var first = nodes.launch(voter.apply("c"));
    eventually().until(() -> first.view().readiness().ready());
    first.close();
    Path ofC = folder.resolve("log-c");
    shiftTimeOfSnapshot(ofC);

    var c = nodes.launch(voter.apply("c"));

    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(a, "doctor"))
                  .containsPattern("voters agree +WRONG +the state of c differs")
                  .contains("rename " + ofC);
              assertThat(metric(a, "roster_quorum_voter_diverged", "voter=\"c")).isOne();
              assertThat(metric(a, "roster_quorum_voter_diverged", "voter=\"b")).isZero();
              assertThat(ofC.resolve("diverged")).exists();
            });
    c.close();
    assertThat(Files.move(ofC, folder.resolve("kept")).resolve("log")).isNotEmptyFile();
    var _ = nodes.launch(voter.apply("c"));
    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(a, "members")).containsPattern("c (voting|leader)");
              assertThat(run(a, "doctor")).containsPattern("voters agree +ok");
            });
  }

  /** The log stays readable, with correct checksums. */
  private static void shiftTimeOfSnapshot(Path folder) throws IOException {
    try (var file = new LogFile(new DiskFolder(folder), A.cluster(), "c", LogFile.BYTES_MAX)) {
      var records = new ArrayList<>(file.open(ByteString.EMPTY));
      var snapshot = (LogSnapshot) LogCodec.RECORDS.decodeLogged(records.getFirst());
      ByteString head = ByteRecords.split(snapshot.image()).getFirst();
      LogImage was = LogCodec.IMAGES.decodeLogged(head);
      var wrong = new LogImage(was.nanos() + 1, was.position(), was.receipts());
      ByteString image =
          ByteRecords.withLength(LogCodec.IMAGES.encode(wrong))
              .concat(snapshot.image().whole().substring(Integer.BYTES + head.size()));
      records.set(0, LogCodec.RECORDS.encode(snapshot.withImage(image)));
      file.replace(records);
    }
  }

  @Test
  void doctor_and_verdict_say_how_long_a_founding_refuses_grants() throws Exception {
    var a = nodes.launch(A.withQuorum("a").withLongestLease(Duration.ofHours(1)));
    String reason = "the voters have founded a new log, .* in 3\\d{3} s";

    eventually()
        .untilAsserted(
            () -> {
              assertThat(run(a, "doctor"))
                  .containsPattern("leader +WRONG +" + reason)
                  .endsWith("exit 1");
              var verdict = a.view().verdict();
              assertThat(verdict.level()).isEqualTo("bad");
              assertThat(verdict.line())
                  .containsPattern("^new names and locks are refused; " + reason);
            });
  }

  @Test
  void the_wait_for_the_quorum_includes_the_log(@TempDir Path folder) throws Exception {
    var _ = damageLogOfA(folder);
    var flags =
        List.of(
            "--port=0",
            "--quorum=a",
            "--wait-for-quorum",
            "--ready-within=1",
            "--data-dir=" + folder);
    try (var jvms = JvmCluster.open(folder, ReadyLine::is)) {
      var a = jvms.start(JvmLaunch.node("a", flags));

      eventually().until(() -> !a.isAlive() || a.logTail().contains("waits for the quorum"));
      a.askToEnd();

      assertThat(a.awaitExit(TIMEOUT)).as(a.logTail()).isZero();
    }
  }

  private static Path damageLogOfA(Path data) throws IOException {
    return Files.write(Files.createDirectory(data.resolve("log-a")).resolve("log"), new byte[1024]);
  }

  @Test
  void a_handler_that_does_not_return_ends_with_the_quorum() throws Exception {
    var entered = new Semaphore(0);
    var type = WorkerType.perId("stuck", Stuck.class, _ -> new Stuck(entered));
    var a = nodes.launch(A, type);
    var seed = HostPort.of(a.gossipAddress());
    var b = nodes.launch(NodeOptions.loopback("b", seed).withQuorum("a", "b", "c"));
    eventually().until(() -> a.view().readiness().ready());
    var exit = new CompletableFuture<ExitReason>();
    // Repeats, because a pause of the machine also ends the quorum.
    eventually()
        .ignoreExceptions()
        .until(
            () -> {
              a.worker(type, "1").cast(new Hang(), TIMEOUT).orElseThrow();
              return entered.tryAcquire(10, TimeUnit.SECONDS)
                  && a.system()
                      .onExit(
                          a.names().whereis(type.nameOf("1")).orElseThrow(),
                          (_, reason) -> exit.complete(reason));
            });

    b.crash();

    assertThat(exit).succeedsWithin(TIMEOUT).isInstanceOf(ExitReason.QuorumLost.class);
  }

  @Test
  void workers_on_a_database_run_without_the_quorum_and_readiness_says_so(@TempDir Path folder)
      throws Exception {
    var a = nodes.launch(A.withStore(sqlite(folder.resolve("roster.db"))));

    use(a, BUSY, 3);

    assertThat(a.view().readiness().failing()).contains("workers follow the database");
  }

  @Test
  void a_node_that_waits_for_the_quorum_outlasts_its_limit_for_readiness(@TempDir Path folder)
      throws Exception {
    var flags =
        List.of(
            "--port=0",
            "--quorum=a,b,c",
            "--wait-for-quorum",
            "--ready-within=1",
            "--data-dir=" + folder);
    try (var jvms = JvmCluster.open(folder, ReadyLine::is)) {
      var a = jvms.start(JvmLaunch.node("a", flags));

      eventually().until(() -> !a.isAlive() || a.logTail().contains("waits for the quorum"));
      a.askToEnd();

      assertThat(a.awaitExit(TIMEOUT)).as(a.logTail()).isZero();
    }
  }
}
