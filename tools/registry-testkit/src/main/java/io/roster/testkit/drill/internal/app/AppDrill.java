package io.roster.testkit.drill.internal.app;

import com.google.common.base.Stopwatch;
import io.roster.testkit.drill.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a user's modules and load through the faults of a plan. It stops at the first violation,
 * because a later restart could hide it. Runs once.
 */
public final class AppDrill {
  private static final Poll POLL = Poll.everyMillis(250);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private final AppPlan plan;
  private final AppCluster cluster;
  private final Consumer<String> progress;
  private final AppChecker checker;
  private final AppTimeline timeline = new AppTimeline();
  private final Stopwatch clock = Stopwatch.createUnstarted();
  private final List<AppVerdict.Round> rounds = new ArrayList<>();
  private final List<String> complaints = new ArrayList<>();
  private Optional<AppLoad> load = Optional.empty();
  private boolean hasFaulted;
  private Duration lastProgress = Duration.ZERO;

  private AppDrill(AppPlan plan, AppCluster cluster, Consumer<String> progress) {
    this.plan = plan;
    this.cluster = cluster;
    this.progress = progress;
    checker = new AppChecker(plan.keep());
  }

  /** An empty {@code command} means no load. */
  public static AppVerdict run(
      AppPlan plan, List<String> command, Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var cluster = new AppCluster(plan.nodes(), logs)) {
      return new AppDrill(plan, cluster, progress).run(command, logs.resolve("command.log"));
    }
  }

  private AppVerdict run(List<String> command, Path log) throws InterruptedException {
    try {
      say(
          "starting %d nodes %s a quorum; seed %d"
              .formatted(
                  plan.nodes().names().size(),
                  plan.nodes().hasQuorum() ? "with" : "without",
                  plan.seed()));
      cluster.start(plan.nodes().names());
      clock.start();
      recover("at the start");
      if (!command.isEmpty()) {
        say(
            "running the command with ROSTER_CONNECT=%s; output: %s"
                .formatted(cluster.variables().get("ROSTER_CONNECT"), log));
        load = Optional.of(new AppLoad(command, cluster.variables(), log));
      }
      warmUp();
      for (AppFault fault : plan.faults()) {
        round(fault);
      }
      awaitStragglers();
      checker
          .unmatched()
          .forEach(
              prefix ->
                  complaints.add("--keep " + prefix + " never matched a name during the faults"));
    } catch (IllegalStateException e) {
      complaints.add(String.valueOf(e.getMessage()));
    } finally {
      load.flatMap(AppLoad::stop).filter(_ -> complaints.isEmpty()).ifPresent(complaints::add);
    }
    return new AppVerdict(plan, rounds, checker, timeline.chart(), complaints);
  }

  private void warmUp() throws InterruptedException {
    var _ =
        await(
            plan.times().recovery(),
            _ -> checker.unmatched().stream().map(it -> "no name starts with " + it).toList());
    watch(plan.times().warmUp());
    say("names before the first fault: " + checker.names());
  }

  private void round(AppFault fault) throws InterruptedException {
    say("fault %d of %d: %s".formatted(rounds.size() + 1, plan.faults().size(), fault));
    hasFaulted = true;
    checker.faultBegins();
    timeline.mark(fault.toString(), clock.elapsed());
    var recoveryMs = OptionalLong.empty();
    try {
      cluster.apply(fault);
      watch(plan.times().hold());
      require(
          "during " + fault,
          census -> census.shows(fault) ? List.of() : List.of("a node has not noticed the fault"));
      say(
          switch (fault.kind()) {
            case SPLIT -> "healing the network";
            case KILL -> "restarting " + fault.nodes().getFirst();
            case PAUSE -> "resuming " + fault.nodes().getFirst();
          });
      var recovery = Stopwatch.createStarted();
      cluster.undo(fault);
      recover("after " + fault);
      recoveryMs = OptionalLong.of(recovery.elapsed().toMillis());
      say("all nodes agree; names: %d, lost: %d".formatted(checker.names(), checker.lost().size()));
    } finally {
      rounds.add(new AppVerdict.Round(fault, recoveryMs, checker.names(), checker.lost().size()));
    }
  }

  /** No round waits for the names without a kept prefix. */
  private void awaitStragglers() throws InterruptedException {
    if (!checker.lost().isEmpty()) {
      say("waiting for lost names to return");
      var _ =
          await(
              plan.times().hold(),
              _ -> checker.lost().isEmpty() ? List.of() : List.of("names are lost"));
      recover("at the end");
    }
  }

  private void recover(String when) throws InterruptedException {
    checker.expectRecovery();
    require(when, _ -> checker.problems());
  }

  private void require(String when, Function<AppCensus, List<String>> problems)
      throws InterruptedException {
    List<String> left = await(plan.times().recovery().plus(AppChecker.STEADY), problems);
    if (!left.isEmpty()) {
      throw new IllegalStateException(when + ": " + String.join("; ", left));
    }
  }

  /** Returns the problems that are left at the timeout. */
  private List<String> await(Duration timeout, Function<AppCensus, List<String>> problems)
      throws InterruptedException {
    var left = new ArrayList<String>();
    var _ =
        POLL.until(
            timeout,
            () -> {
              left.clear();
              left.addAll(problems.apply(census()));
              if (!left.isEmpty()
                  && clock.elapsed().minus(lastProgress).compareTo(SILENCE_MAX) > 0) {
                say("waiting: " + left.getFirst());
              }
              return left.isEmpty();
            });
    return left;
  }

  private void watch(Duration time) throws InterruptedException {
    var _ =
        POLL.until(
            time,
            () -> {
              var _ = census();
              return false;
            });
  }

  private AppCensus census() throws InterruptedException {
    var census = new AppCensus(clock.elapsed(), cluster.views());
    checker.add(census);
    timeline.add(census);
    load.ifPresent(it -> it.check(hasFaulted));
    return census;
  }

  private void say(String line) {
    lastProgress = clock.elapsed();
    progress.accept(line);
  }
}
