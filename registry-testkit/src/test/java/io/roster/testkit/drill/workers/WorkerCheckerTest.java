package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.workers.Step.Kind;
import io.roster.testkit.drill.workers.WorkerHistory.Kept;
import io.roster.testkit.drill.workers.WorkerVerdict.Found;
import io.roster.testkit.journal.Entries;
import io.roster.testkit.journal.Entries.Range;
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

  /* Three writes of each writer, of 10 ms each, then a kill at 1 s. Times are in milliseconds. */
  private final List<Step> steps =
      new ArrayList<>(List.of(step(Kind.WARM_UP, 0), step(Kind.KILL, 1_000)));
  private final List<WriteResult> writes = new ArrayList<>();
  private final List<WriterEntries> held =
      new ArrayList<>(List.of(held(ADA, 1, 3), held(BOB, 1, 3)));
  private final Map<String, Integer> processes = new HashMap<>(Map.of("j", 1));
  private final List<WriterEntries> kept = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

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
                + "\"notAliveOnce\":0,\"conflictsKept\":0,\"longestMs\":0,\"faults\":1}");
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
            "1 answers that took too long: j had not answered after 100 ms (kill), last failure:"
                + " no name");
  }

  @Test
  void writes_in_a_kept_state_are_not_lost() {
    held.set(1, held(BOB, 1, 1));
    kept.add(held(BOB, 1, 3));

    assertThat(check().isPass()).isTrue();
    assertThat(check().conflictsKept()).isEqualTo(1);
  }

  @Test
  void a_write_that_was_applied_twice_fails_the_drill() {
    held.set(0, new WriterEntries("j", ADA, new Entries(List.of(new Range(1, 3)), 1, 0)));

    assertThat(check().complaints()).containsExactly("1 writes were applied twice");
  }

  @Test
  void a_write_that_was_applied_after_a_later_one_fails_the_drill() {
    held.set(0, new WriterEntries("j", ADA, new Entries(List.of(new Range(1, 3)), 0, 1)));

    assertThat(check().complaints()).containsExactly("1 writes were applied after a later one");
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
    "LINK, 60000, true",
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

    assertThat(check().complaints()).containsExactly("the cluster has not recovered");
  }

  @Test
  void a_drill_without_writes_fails() {
    writes.clear();

    assertThat(check().complaints()).containsExactly("nothing was acknowledged");
  }

  private WorkerVerdict check() {
    return WorkerChecker.check(
        new WorkerHistory(
            1, steps, writes, held, processes, new Kept(kept.size(), kept), problems));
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
