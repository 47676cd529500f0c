package io.roster.testkit.drill.workers;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.testkit.drill.workers.WorkerVerdict.Found;
import io.roster.testkit.drill.workers.WorkerVerdict.Period;
import io.roster.testkit.drill.workers.WorkerVerdict.Reads;
import io.roster.testkit.journal.Entries;
import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.journal.WriterEntries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that every acknowledged write is in its journal once and in order, that no read was stale,
 * that no refused attempt has run, and that no reply was late. During a rolling restart, no attempt
 * may fail. No state may be kept. It uses only the recorded history.
 *
 * <p>On the memory store, a journal with a merge continues on both sides of a split. So after a
 * {@code split} or {@code link}, its stale reads are only counted. The others wait for a lease
 * after a failure, and have one history. With voters, all journals wait for a lease.
 */
public final class WorkerChecker {

  private static final int EXAMPLES = 5;
  private static final Set<Step.Kind> FAILURES =
      Set.of(Step.Kind.KILL, Step.Kind.PAUSE, Step.Kind.SPLIT, Step.Kind.LINK);

  /** The failure is detected while its lease runs out. The rest is as after a kill. */
  private static final long FAILOVER_NANOS =
      TenureTiming.EXPIRY.toNanos() + Step.Kind.KILL.allowedNanos();

  /** One writer's part of one journal. */
  private record Part(String journal, String writer) {}

  /** Reply statistics for one kind of step. */
  private static final class Tally {
    private int steps;
    private long answers;
    private long longestNanos;
    private long late;
    private long missing;

    Period toPeriod(Step.Kind kind) {
      return new Period(kind, steps, answers, Duration.ofNanos(longestNanos), late, missing);
    }
  }

  private final WorkerHistory history;
  private final TreeMap<Long, Step> steps = new TreeMap<>();
  private final Map<Step.Kind, Tally> tallies = new EnumMap<>(Step.Kind.class);
  private final Map<Part, Long> acknowledged =
      new TreeMap<>(Comparator.comparing(Part::journal).thenComparing(Part::writer));
  private final List<String> complaints = new ArrayList<>();

  /** The complaints that a slow machine can cause. */
  private final List<String> delays = new ArrayList<>();

  private WorkerChecker(WorkerHistory history) {
    this.history = history;
  }

  public static WorkerVerdict check(WorkerHistory history) {
    return new WorkerChecker(history).check();
  }

  private WorkerVerdict check() {
    for (var step : history.steps()) {
      steps.put(step.atNanos(), step);
      tally(step.kind()).steps++;
    }
    complaints.addAll(history.problems());
    checkAnswers();
    var found = checkJournals();
    int notAliveOnce = checkProcesses();
    var reads = checkReads();
    long refusedButRun = checkRefusals();
    if (history.kept().conflicts() > 0) {
      complaints.add("%d conflicting states were kept".formatted(history.kept().conflicts()));
    }
    if (acknowledged.isEmpty()) {
      complaints.add("nothing was acknowledged");
    }
    return new WorkerVerdict(
        history.faults(),
        acknowledged.values().stream().mapToLong(Long::longValue).sum(),
        found,
        notAliveOnce,
        history.kept().conflicts(),
        periods(),
        Stream.concat(complaints.stream(), delays.stream()).toList(),
        reads,
        refusedButRun,
        history.passivations(),
        complaints.isEmpty());
  }

  private Tally tally(Step.Kind kind) {
    return tallies.computeIfAbsent(kind, _ -> new Tally());
  }

  private void checkAnswers() {
    var missing = new HashMap<Part, Long>();
    var late = new ArrayList<String>();
    var failed = new ArrayList<String>();
    var timedOut = new ArrayList<String>();
    var incomplete = new ArrayList<String>();
    for (var recorded : history.writes()) {
      var written = withoutTimeOnMinority(recorded);
      var kind = kindOf(written);
      var tally = tally(kind);
      tally.longestNanos = Math.max(tally.longestNanos, written.nanos());
      if ((written.nanos() > kind.allowedNanos() && !isInFailover(written))
          || !written.isAcknowledged()) {
        tally.late++;
        late.add(describe(written, kind));
      }
      if (kind == Step.Kind.ROLLING && !written.failure().isEmpty()) {
        (written.failure().startsWith(WriteResult.TIMED_OUT) ? timedOut : failed)
            .add(written.journal() + ": " + written.failure());
      }
      if (written.isAcknowledged()) {
        var part = new Part(written.journal(), written.writer());
        acknowledged.merge(part, written.number(), Math::max);
        tally.answers++;
        long now = written.missing().getAsLong();
        long before = missing.getOrDefault(part, 0L);
        tally.missing += Math.max(0, now - before);
        missing.put(part, now);
        if (now > 0 && hasOneHistory(part.journal())) {
          incomplete.add(
              "%s lacked %d of %s (%s)".formatted(part.journal(), now, part.writer(), kind));
        }
      }
    }
    report(delays, "replies that took too long", late);
    report(delays, "calls that timed out during a rolling restart", timedOut);
    report(complaints, "calls that failed during a rolling restart", failed);
    report(complaints, "replies that lacked acknowledged writes", incomplete);
  }

  private boolean hasOneHistory(String journal) {
    return history.hasDatabase() || JournalModule.isExclusive(journal);
  }

  private boolean needsMajority(String journal) {
    return history.hasVoters() || (!history.hasDatabase() && JournalModule.isExclusive(journal));
  }

  /** Whether the reply came while its journal could wait for the lease of a failed node. */
  private boolean isInFailover(WriteResult written) {
    long end = written.endedNanos();
    return needsMajority(written.journal())
        && steps.subMap(end - FAILOVER_NANOS, true, end, true).values().stream()
            .anyMatch(step -> FAILURES.contains(step.kind()));
  }

  /** A client on a side that does not work has to wait until the split ends. */
  private WriteResult withoutTimeOnMinority(WriteResult written) {
    return steps.subMap(written.beganNanos(), true, written.endedNanos(), true).values().stream()
        .filter(step -> step.kind() == Step.Kind.HEAL && mayBeOnMinority(written, step.atNanos()))
        .findFirst()
        .map(heal -> written.withBegin(heal.atNanos()))
        .orElse(written);
  }

  /**
   * With a database and no voters, the larger side works. Either side can have the majority, which
   * shows only if the split outlasts a failover.
   */
  private boolean mayBeOnMinority(WriteResult written, long healNanos) {
    if (!needsMajority(written.journal())) {
      return history.hasDatabase() && isOnSmallerSide(written);
    }
    long splitNanos = requireNonNull(steps.lowerKey(healNanos));
    long expiryNanos = splitNanos + TenureTiming.HOLD.toNanos();
    boolean hasSmallerWorked =
        history.writes().stream()
            .filter(it -> it.endedNanos() > expiryNanos && it.endedNanos() < healNanos)
            .anyMatch(
                it -> isOnSmallerSide(it) && it.isAcknowledged() && needsMajority(it.journal()));
    return healNanos - splitNanos < FAILOVER_NANOS || isOnSmallerSide(written) != hasSmallerWorked;
  }

  private static boolean isOnSmallerSide(WriteResult written) {
    return written.writer().equals(WorkerHistory.SMALLER_SIDE_CLIENT);
  }

  /** The kind with the highest time limit among the steps that overlap the write. */
  private Step.Kind kindOf(WriteResult written) {
    var first = steps.floorKey(written.beganNanos());
    var during =
        steps.subMap(first == null ? steps.firstKey() : first, true, written.endedNanos(), true);
    return during.values().stream()
        .map(Step::kind)
        .reduce((a, b) -> b.allowedNanos() >= a.allowedNanos() ? b : a)
        .orElseThrow(() -> new IllegalArgumentException("expected a step before " + written));
  }

  private static String describe(WriteResult written, Step.Kind kind) {
    return "%s %s after %d ms (%s)%s"
        .formatted(
            written.journal(),
            written.isAcknowledged() ? "replied" : "had not replied",
            Duration.ofNanos(written.nanos()).toMillis(),
            kind,
            written.failure().isEmpty() ? "" : ", last failure: " + written.failure());
  }

  private Found checkJournals() {
    var held = byPart(history.held().stream());
    var lost = new ArrayList<String>();
    long sum = 0;
    for (var entry : acknowledged.entrySet()) {
      var part = entry.getKey();
      long missing = held.getOrDefault(part, Entries.NONE).missing(entry.getValue());
      if (missing > 0) {
        sum += missing;
        lost.add("%s lost %d of %s".formatted(part.journal(), missing, part.writer()));
      }
    }
    report(complaints, "journals that lost acknowledged writes", lost);
    long duplicated = held.values().stream().mapToLong(Entries::duplicated).sum();
    long outOfOrder = held.values().stream().mapToLong(Entries::outOfOrder).sum();
    if (duplicated > 0) {
      complaints.add("%d writes were applied twice".formatted(duplicated));
    }
    if (outOfOrder > 0) {
      complaints.add("%d writes were applied after a later one".formatted(outOfOrder));
    }
    return new Found(sum, duplicated, outOfOrder);
  }

  /** After a cut, a journal with a merge can have two histories in memory. */
  private Reads checkReads() {
    long strictUntilNanos =
        history.steps().stream()
            .filter(step -> step.kind() == Step.Kind.SPLIT || step.kind() == Step.Kind.LINK)
            .mapToLong(Step::atNanos)
            .min()
            .orElse(Long.MAX_VALUE);
    var stale = StaleReads.find(history.writes(), history.reads());
    report(
        complaints,
        "stale reads",
        stale.stream()
            .filter(
                it ->
                    hasOneHistory(it.read().journal()) || it.read().endedNanos() < strictUntilNanos)
            .map(it -> "%s (%s)".formatted(it.why(), kindAt(it.read().endedNanos())))
            .toList());
    return new Reads(history.reads().size(), stale.size());
  }

  private Step.Kind kindAt(long nanos) {
    var step = steps.floorEntry(nanos);
    return step == null ? Step.Kind.WARM_UP : step.getValue().kind();
  }

  private long checkRefusals() {
    var handled = byPart(history.attempts().handled().stream());
    var examples = new ArrayList<String>();
    long sum = 0;
    for (var refused : history.attempts().refused()) {
      var part = new Part(refused.journal(), refused.writer());
      long run = refused.entries().countShared(handled.getOrDefault(part, Entries.NONE));
      if (run > 0) {
        sum += run;
        examples.add("%s ran %d of %s".formatted(part.journal(), run, part.writer()));
      }
    }
    report(complaints, "journals that ran calls which had failed as certainly not run", examples);
    return sum;
  }

  private static Map<Part, Entries> byPart(Stream<WriterEntries> all) {
    var parts = new HashMap<Part, Entries>();
    all.forEach(
        held ->
            parts.merge(new Part(held.journal(), held.writer()), held.entries(), Entries::merge));
    return parts;
  }

  private int checkProcesses() {
    var wrong =
        new TreeMap<>(history.processes())
            .entrySet().stream()
                .filter(entry -> entry.getValue() != 1)
                .map(entry -> "%s has %d".formatted(entry.getKey(), entry.getValue()))
                .toList();
    report(complaints, "journals that do not have one process", wrong);
    return wrong.size();
  }

  private static void report(List<String> to, String what, List<String> examples) {
    if (!examples.isEmpty()) {
      String shown = String.join("; ", Iterables.limit(examples, EXAMPLES));
      String more = examples.size() > EXAMPLES ? "; …" : "";
      to.add("%d %s: %s%s".formatted(examples.size(), what, shown, more));
    }
  }

  private List<Period> periods() {
    return tallies.entrySet().stream().map(it -> it.getValue().toPeriod(it.getKey())).toList();
  }
}
