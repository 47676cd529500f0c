package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.workers.Step.Kind;
import io.roster.testkit.drill.workers.WorkerHistory.Attempts;
import io.roster.testkit.drill.workers.WorkerHistory.Kept;
import io.roster.testkit.drill.workers.WorkerVerdict.Found;
import io.roster.testkit.drill.workers.WorkerVerdict.Reads;
import io.roster.testkit.journal.Entries;
import io.roster.testkit.journal.Entries.Range;
import io.roster.testkit.journal.ReadResult;
import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.journal.WriterEntries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test adds one violation to a history that passes. */
class WorkerCheckerTest {

  private static final String ADA = "ada";
  private static final String BOB = "bob";

  /** Unlike "j", it has no merge. */
  private static final String EXCLUSIVE = "k";

  /* Three writes of each writer, of 10 ms each, then a kill at 1 s. Times are in milliseconds. */
  private final List<Step> steps =
      new ArrayList<>(List.of(step(Kind.WARM_UP, 0), step(Kind.KILL, 1_000)));
  private final List<WriteResult> writes = new ArrayList<>();
  private final List<WriterEntries> held =
      new ArrayList<>(List.of(held(ADA, 1, 3), held(BOB, 1, 3)));
  private final Map<String, Integer> processes = new HashMap<>(Map.of("j", 1));
  private final List<WriterEntries> kept = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<ReadResult> reads = new ArrayList<>();
  private final Attempts attempts = new Attempts(new ArrayList<>(), new ArrayList<>());
  private boolean hasDatabase;
  private boolean hasVoters;

  WorkerCheckerTest() {
    for (int number = 1; number <= 3; number++) {
      writes.add(written(ADA, number, number * 100, 10));
      writes.add(written(BOB, number, number * 100, 10));
    }
  }

  @Test
  void a_history_without_fault_passes() {
    var verdict = check();

    assertThat(verdict.complaints()).isEmpty();
    assertThat(verdict.toJson())
        .hasToString(
            "{\"ok\":true,\"acknowledged\":6,\"lost\":0,\"duplicated\":0,\"outOfOrder\":0,"
                + "\"notAliveOnce\":0,\"conflictsKept\":0,\"longestMs\":0,\"faults\":1,"
                + "\"reads\":0,\"staleReads\":0,\"missing\":0,\"refusedButRun\":0,\"passivations\":0,"
                + "\"safe\":true,\"late\":0,\"complaints\":[]}");
  }

  @Test
  void an_acknowledged_write_that_is_missing_is_lost() {
    held.set(0, new WriterEntries("j", ADA, new Entries(List.of(new Range(2, 2)), 0, 0)));

    assertThat(check().found()).isEqualTo(new Found(2, 0, 0));
    assertThat(check().complaints())
        .containsExactly("1 journals that lost acknowledged writes: j lost 2 of ada");
  }

  @Test
  void all_writes_to_a_journal_that_does_not_answer_at_the_end_are_lost() {
    held.clear();

    assertThat(check().found().lost()).isEqualTo(6);
    assertThat(check().isPass()).isFalse();
  }

  @Test
  void a_write_that_was_never_answered_may_be_missing_but_fails_the_drill() {
    writes.add(
        new WriteResult(ADA, "j", 4, nanos(1_100), nanos(1_200), OptionalLong.empty(), "no name"));

    assertThat(check().found().lost()).isZero();
    assertThat(check().complaints())
        .containsExactly(
            "1 replies that took too long: j had not replied after 100 ms (kill), last failure:"
                + " no name");
  }

  @ParameterizedTest(name = "{0}: {1} ms")
  @CsvSource({
    "KILL, 5900, 0",
    "KILL, 5901, 1",
    "PAUSE, 5900, 0",
    "PAUSE, 5901, 1",
    "RESUME, 3001, 1",
    "ROLLING, 1001, 1"
  })
  void in_memory_a_journal_without_a_merge_waits_for_the_lease_of_a_failed_node(
      Kind kind, int millis, int late) {
    steps.add(step(kind, 10_000));
    writes.add(
        new WriteResult(
            ADA, EXCLUSIVE, 1, nanos(10_100), nanos(10_100 + millis), OptionalLong.of(0), ""));

    assertThat(check().late()).isEqualTo(late);
  }

  @ParameterizedTest(name = "voters: {0}, a reply after {1} ms")
  @CsvSource({"true, 5000, 0", "true, 7000, 1", "false, 5000, 1"})
  void with_a_database_a_journal_waits_for_a_lease_only_if_there_are_voters(
      boolean voters, int millis, int late) {
    hasDatabase = true;
    hasVoters = voters;
    steps.add(step(Kind.KILL, 10_000));
    writes.add(
        new WriteResult(
            ADA, EXCLUSIVE, 1, nanos(10_100), nanos(10_100 + millis), OptionalLong.of(0), ""));

    assertThat(check().late()).isEqualTo(late);
  }

  @ParameterizedTest(name = "the other side replies after {0} ms")
  @CsvSource({"5000, 0", "10000, 1"})
  void in_memory_one_side_must_reply_during_a_split(int millis, int late) {
    steps.add(step(Kind.SPLIT, 10_000));
    steps.add(step(Kind.HEAL, 20_000));
    String other = WorkerHistory.SMALLER_SIDE_CLIENT;
    writes.add(
        new WriteResult(ADA, EXCLUSIVE, 1, nanos(10_100), nanos(20_100), OptionalLong.of(0), ""));
    writes.add(
        new WriteResult(
            other, EXCLUSIVE, 1, nanos(10_100), nanos(10_100 + millis), OptionalLong.of(0), ""));

    assertThat(check().late()).isEqualTo(late);
  }

  @Test
  void in_memory_no_reply_of_a_journal_without_a_merge_may_lack_a_write() {
    steps.add(step(Kind.SPLIT, 2_000));
    writes.add(
        new WriteResult(ADA, EXCLUSIVE, 1, nanos(2_100), nanos(2_110), OptionalLong.of(2), ""));

    assertThat(check().complaints()).anyMatch(it -> it.contains("lacked acknowledged writes"));
  }

  @Test
  void a_write_that_was_applied_twice_fails_the_drill() {
    held.set(0, new WriterEntries("j", ADA, new Entries(List.of(new Range(1, 3)), 1, 0)));

    assertUnsafe("1 writes were applied twice");
  }

  @Test
  void a_write_that_was_applied_after_a_later_one_fails_the_drill() {
    held.set(0, new WriterEntries("j", ADA, new Entries(List.of(new Range(1, 3)), 0, 1)));

    assertUnsafe("1 writes were applied after a later one");
  }

  @ParameterizedTest(name = "{0} processes")
  @CsvSource({"0", "2"})
  void a_worker_that_does_not_run_once_fails_the_drill(int count) {
    processes.put("j", count);

    assertThat(check().notAliveOnce()).isEqualTo(1);
    assertThat(check().complaints())
        .containsExactly("1 journals that do not have one process: j has " + count);
  }

  @ParameterizedTest(name = "{0}: {1} ms")
  @CsvSource({
    "KILL, 1500, true", "KILL, 1501, false",
    "PAUSE, 3000, true", "PAUSE, 3001, false",
    "SPLIT, 3000, true", "SPLIT, 3001, false",
    "JOIN, 1000, true", "JOIN, 1001, false",
    "LEAVE, 1000, true", "LEAVE, 1001, false",
    "ROLLING, 1000, true", "ROLLING, 1001, false",
    "STORE_CUT, 5000, true", "STORE_CUT, 5001, false",
    "KILL_ALL, 60000, true", "STORE_KILL, 60000, true",
    "LINK, 5000, true", "LINK, 5001, false",
    "LINK_HEAL, 5000, true", "LINK_HEAL, 5001, false",
  })
  void a_reply_may_take_as_long_as_its_fault_allows(Kind kind, int millis, boolean passes) {
    steps.add(step(kind, 10_000));
    writes.add(written(ADA, 4, 10_100, millis));
    held.set(0, held(ADA, 1, 4));

    assertThat(check().isPass()).isEqualTo(passes);
  }

  @Test
  void a_reply_that_waited_during_two_faults_may_take_as_long_as_the_slower_one_allows() {
    steps.add(step(Kind.JOIN, 10_000));
    steps.add(step(Kind.PAUSE, 11_000));
    steps.add(step(Kind.JOIN, 12_000));
    writes.add(written(ADA, 4, 10_900, 2_000));
    held.set(0, held(ADA, 1, 4));

    assertThat(check().isPass()).isTrue();
    assertThat(check().longest()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void a_call_that_needed_a_retry_fails_a_rolling_restart_but_not_a_kill() {
    writes.add(
        new WriteResult(ADA, "j", 4, nanos(2_100), nanos(2_110), OptionalLong.of(0), "lost"));
    held.set(0, held(ADA, 1, 4));
    assertThat(check().isPass()).isTrue();

    steps.add(step(Kind.ROLLING, 2_000));

    assertThat(check().complaints())
        .containsExactly("1 calls that failed during a rolling restart: j: lost");
  }

  @Test
  void a_loss_is_attributed_to_the_preceding_fault() {
    writes.add(new WriteResult(ADA, "j", 4, nanos(1_100), nanos(1_110), OptionalLong.of(3), ""));

    assertThat(check().periods())
        .extracting(period -> period.kind() + " " + period.missing())
        .containsExactly("warm-up 0", "kill 3");
  }

  @Test
  void a_cluster_that_does_not_recover_fails_the_drill() {
    problems.add("the cluster has not recovered");

    assertUnsafe("the cluster has not recovered");
  }

  @Test
  void a_drill_without_writes_fails() {
    writes.clear();

    assertUnsafe("nothing was acknowledged");
  }

  @Test
  void a_read_without_a_write_that_was_acknowledged_before_it_began_is_stale() {
    reads.add(read(311, 320, 3, 2));

    assertUnsafe("1 stale reads: eve read j without 1 of bob (warm-up)");
    assertThat(check().toJson().toString())
        .contains("\"staleReads\":1", "\"safe\":false", "\"complaints\":[\"1 stale reads");
  }

  @Test
  void a_read_of_an_empty_journal_is_stale_after_the_first_write() {
    reads.add(new ReadResult("eve", "j", nanos(111), nanos(120), Map.of()));

    assertThat(check().reads()).isEqualTo(new Reads(1, 1));
  }

  @Test
  void a_read_with_the_latest_write_but_without_an_earlier_one_is_stale() {
    var shown = Map.of(ADA, Entries.of(new Range(2, 3)), BOB, Entries.of(new Range(1, 3)));
    reads.add(new ReadResult("eve", "j", nanos(400), nanos(410), shown));

    assertUnsafe("1 stale reads: eve read j without 1 of ada (warm-up)");
  }

  @Test
  void a_read_may_show_or_lack_a_write_that_overlaps_it() {
    reads.add(read(305, 900, 2, 2));
    reads.add(read(290, 306, 3, 3));

    assertThat(check().isPass()).isTrue();
    assertThat(check().reads()).isEqualTo(new Reads(2, 0));
  }

  @Test
  void a_read_without_what_an_earlier_read_showed_is_stale() {
    reads.add(read(303, 304, 2, 2));
    reads.add(read(301, 302, 3, 2));

    assertUnsafe("1 stale reads: eve read j without 1 of ada (warm-up)");
  }

  @Test
  void a_read_need_not_show_unanswered_writes_or_those_of_another_journal() {
    writes.add(new WriteResult(ADA, "j", 4, nanos(400), nanos(410), OptionalLong.empty(), "lost"));
    reads.add(read(500, 510, 3, 3));
    reads.add(new ReadResult("eve", "other", nanos(600), nanos(610), Map.of()));

    assertThat(check().reads()).isEqualTo(new Reads(2, 0));
  }

  @ParameterizedTest(name = "{0}, database: {1}")
  @CsvSource({
    "SPLIT, false, true",
    "LINK, false, true",
    "PAUSE, false, false",
    "SPLIT, true, false",
    "LINK, true, false",
  })
  void only_the_memory_store_may_have_stale_reads_after_a_cut(
      Kind kind, boolean database, boolean isSafe) {
    hasDatabase = database;
    steps.add(step(kind, 2_000));
    reads.add(read(2_100, 2_110, 3, 2));

    assertThat(check().isSafe()).isEqualTo(isSafe);
    assertThat(check().reads().stale()).isEqualTo(1);
  }

  @Test
  void a_later_split_does_not_excuse_a_stale_read() {
    steps.add(step(Kind.SPLIT, 2_000));
    reads.add(read(1_100, 1_110, 3, 2));

    assertUnsafe("1 stale reads: eve read j without 1 of bob (kill)");
  }

  @Test
  void with_a_database_no_reply_may_lack_a_write() {
    steps.add(step(Kind.SPLIT, 2_000));
    writes.add(new WriteResult(ADA, "j", 4, nanos(2_100), nanos(2_110), OptionalLong.of(2), ""));
    held.set(0, held(ADA, 1, 4));
    assertThat(check().isPass()).isTrue();

    hasDatabase = true;

    assertUnsafe("1 replies that lacked acknowledged writes: j lacked 2 of ada (split)");
  }

  @Test
  void a_kept_state_is_a_violation_and_its_writes_are_lost() {
    held.set(1, held(BOB, 1, 1));
    kept.add(held(BOB, 1, 3));

    assertUnsafe(
        "1 journals that lost acknowledged writes: j lost 2 of bob",
        "1 conflicting states were kept");
  }

  @Test
  void an_attempt_that_failed_as_certainly_not_run_must_not_be_in_the_state() {
    attempts.handled().add(held(ADA, 1, 3));
    attempts.refused().add(held(ADA, 4, 9));
    attempts.refused().add(held(BOB, 1, 3));
    assertThat(check().isPass()).isTrue();

    attempts.handled().add(held(ADA, 9, 10));

    assertUnsafe("1 journals that ran calls which had failed as certainly not run: j ran 1 of ada");
    assertThat(check().refusedButRun()).isEqualTo(1);
  }

  @Test
  void a_late_reply_fails_the_drill_but_is_safe() {
    writes.add(written(ADA, 4, 1_100, 1_501));
    held.set(0, held(ADA, 1, 4));

    assertThat(check().toJson().toString())
        .contains("\"ok\":false", "\"safe\":true", "\"late\":1", "took too long: j replied");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"timed out: no reply, true", "connection lost, false"})
  void a_call_that_fails_during_a_rolling_restart_is_safe_only_if_it_timed_out(
      String failure, boolean isSafe) {
    steps.add(step(Kind.ROLLING, 2_000));
    writes.add(
        new WriteResult(ADA, "j", 4, nanos(2_100), nanos(4_200), OptionalLong.of(0), failure));
    held.set(0, held(ADA, 1, 4));

    assertThat(check().isPass()).isFalse();
    assertThat(check().isSafe()).isEqualTo(isSafe);
  }

  @ParameterizedTest(name = "{0}, database: {1}, {2} ms after the heal")
  @CsvSource({
    "client2, true, 3000, 0", "client2, true, 3001, 1",
    "client1, true, 100, 1", "client2, false, 100, 1",
  })
  void with_a_database_the_time_of_the_client_on_the_smaller_side_counts_from_the_heal(
      String writer, boolean database, int millis, int late) {
    hasDatabase = database;
    steps.add(step(Kind.SPLIT, 10_000));
    steps.add(step(Kind.HEAL, 20_000));
    writes.add(written(writer, 1, 10_000, 10_000 + millis));

    assertThat(check().late()).isEqualTo(late);
  }

  private void assertUnsafe(String... complaints) {
    assertThat(check().complaints()).containsExactly(complaints);
    assertThat(check().isSafe()).isFalse();
  }

  private static ReadResult read(int beganMillis, int endedMillis, int lastOfAda, int lastOfBob) {
    var shown =
        Map.of(ADA, Entries.of(new Range(1, lastOfAda)), BOB, Entries.of(new Range(1, lastOfBob)));
    return new ReadResult("eve", "j", nanos(beganMillis), nanos(endedMillis), shown);
  }

  private WorkerVerdict check() {
    return WorkerChecker.check(
        new WorkerHistory(
            1,
            steps,
            writes,
            held,
            processes,
            new Kept(kept.size(), kept),
            problems,
            reads,
            attempts,
            0,
            hasDatabase,
            hasVoters));
  }

  private static Step step(Kind kind, int atMillis) {
    return new Step(kind, nanos(atMillis));
  }

  private static WriteResult written(String writer, long number, int atMillis, int tookMillis) {
    return new WriteResult(
        writer, "j", number, nanos(atMillis), nanos(atMillis + tookMillis), OptionalLong.of(0), "");
  }

  private static WriterEntries held(String writer, long first, long last) {
    return new WriterEntries("j", writer, new Entries(List.of(new Range(first, last)), 0, 0));
  }

  private static long nanos(int millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
