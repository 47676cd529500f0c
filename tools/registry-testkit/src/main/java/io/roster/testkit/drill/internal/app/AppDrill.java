package io.roster.testkit.drill.internal.app;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.core.internal.holder.HolderEvent;
import io.roster.core.internal.holder.HolderEvent.Fact;
import io.roster.node.admin.internal.probe.NodeChoices;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.launch.StartWatch;
import io.roster.testkit.drill.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a user's application and load through the faults of a plan. It stops at the first violation,
 * because a later restart could hide it. Runs once.
 */
public final class AppDrill {
  private static final Poll POLL = Poll.everyMillis(250);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
  private static final Duration LOAD_GRACE = Duration.ofSeconds(10);
  private static final Duration MERGE_WAIT = Duration.ofSeconds(15);
  private static final Duration JUDGEMENT_WAIT = Duration.ofSeconds(15);
  private static final Duration FIRST_CALL_WAIT = Duration.ofSeconds(20);
  private static final Duration CHECK_TIMEOUT_MIN = Duration.ofMinutes(1);

  private AppPlan plan;
  private final AppCluster cluster;
  private final Consumer<String> progress;
  private final AppChecker checker;
  private final AppTimeline timeline;
  private final CodeJudge judge;
  private final AppInquiry inquiry;
  private final AppClock clock = new AppClock();
  private final List<AppVerdict.Round> rounds = new ArrayList<>();
  private final AppFindings findings = new AppFindings();
  private final DeployJudge deploy = new DeployJudge();
  private AppCensus last = new AppCensus(Duration.ZERO, Map.of());
  private Optional<AppLoad> load = Optional.empty();
  private boolean hasFaulted;
  private boolean hasLoadEnded;
  private Duration lastProgress = Duration.ZERO;

  private AppDrill(AppPlan plan, AppCluster cluster, Consumer<String> progress) {
    this.plan = plan;
    this.cluster = cluster;
    this.progress = progress;
    checker = new AppChecker(plan.demands().keep());
    timeline = new AppTimeline(plan.demands().keep());
    judge = new CodeJudge(timeline, findings, plan.nodes().layout().hasQuorum());
    inquiry = new AppInquiry(cluster, findings, clock.startMs());
  }

  /** An empty {@code command} means no load. */
  public static AppVerdict run(
      AppPlan plan, List<String> command, Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var cluster = new AppCluster(plan.nodes(), logs)) {
      return new AppDrill(plan, cluster, progress).run(command, logs);
    }
  }

  private AppVerdict run(List<String> command, Path logs) throws IOException, InterruptedException {
    if (plan.nodes().store().isEmpty()
        && !System.getenv().getOrDefault("ROSTER_STORE", "").isEmpty()) {
      String warning =
          "the drill ignores ROSTER_STORE; pass a test database with --store, or unset it";
      say("warning: " + warning);
      findings.warn(warning);
    }
    runFaults(command, logs.resolve("command.log"));
    if (hasFaulted) {
      noteUntested();
      inquiry.readStore(findings.complaints().isEmpty() ? MERGE_WAIT : Duration.ZERO);
      inquiry.explain(checker.lost());
    }
    if (findings.complaints().isEmpty()) {
      finish(logs.resolve("check.log"));
    } else if (!plan.demands().check().isEmpty()) {
      say("skipping --check, because the drill has failed");
    }
    last.views().forEach(findings::addChildren);
    Optional<DeploySummary> report = plan.nodes().old().map(_ -> new DeploySummary(deploy.steps()));
    report.ifPresent(it -> it.addTo(findings));
    if (plan.demands().isStrict()) {
      findings.failOnWarnings();
    }
    return new AppVerdict(plan, rounds, checker, timeline, judge, findings, report);
  }

  private void noteUntested() {
    List<String> names = timeline.withoutFailover();
    if (!names.isEmpty()) {
      findings.note(
          "never had a failover (%d): %s"
              .formatted(names.size(), AppChecker.examples(names, it -> it)));
    }
  }

  private void runFaults(List<String> command, Path log) throws IOException, InterruptedException {
    try {
      start();
      recover("at the start");
      if (!command.isEmpty()) {
        say(
            "running the command with ROSTER_CONNECT=%s; output: %s"
                .formatted(cluster.variables().get("ROSTER_CONNECT"), log));
        var variables = new HashMap<>(cluster.variables());
        variables.putAll(cluster.journalVariables(AppJournals.LOAD));
        load = Optional.of(new AppLoad(command, variables, log));
      }
      warmUp();
      readStates();
      for (AppFault fault : plan.faults()) {
        round(fault);
        if (plan.isDeploy()) {
          watch(plan.times().warmUp());
          readStates();
          checkState(
              load.filter(AppLoad::isRunning).isPresent(),
              "expected a load that runs until SIGTERM, got: it has ended in the step %s",
              fault);
        }
      }
      awaitStragglers();
      watch(StaleWrites.MARGIN); // for work that has outlived an owner of the last fault
      var _ = await(JUDGEMENT_WAIT, census -> judge.undecided(census.at()));
      checker
          .unmatched()
          .forEach(
              prefix ->
                  findings.fail("--keep " + prefix + " never matched a name during the faults"));
    } catch (IllegalStateException e) {
      findings.fail(String.valueOf(e.getMessage()));
    } finally {
      judge.finish(readJournals());
      hasLoadEnded = true;
      load.ifPresent(it -> it.stop(LOAD_GRACE, findings));
    }
  }

  private void finish(Path log) throws InterruptedException {
    try {
      if (!plan.demands().check().isEmpty()) {
        check(log);
        inquiry.readStore(Duration.ZERO); // the check may have caused dead letters
      }
      require("at the end", AppCensus::downSupervisors);
    } catch (IllegalStateException e) {
      findings.fail(String.valueOf(e.getMessage()));
    }
  }

  private void check(Path log) throws InterruptedException {
    say("running --check; output: " + log);
    var spent = Stopwatch.createStarted();
    var check =
        new AppLoad(List.of("/bin/sh", "-c", plan.demands().check()), cluster.variables(), log);
    try {
      var _ =
          await(
              Comparators.max(CHECK_TIMEOUT_MIN, plan.times().recovery()),
              _ -> check.isRunning() ? List.of("--check has not ended") : List.of());
    } finally {
      check.endCheck(spent.elapsed(), findings);
    }
  }

  private void start() throws IOException, InterruptedException {
    AppPlan.Nodes nodes = plan.nodes();
    say(
        "starting %d nodes%s"
            .formatted(
                nodes.names().size(),
                plan.isDeploy() ? " with the old build" : "; seed " + plan.seed()));
    if (nodes.command().isEmpty()) {
      say(NodeChoices.of(nodes.layout().hasQuorum(), nodes.store()).describe());
    }
    cluster.start(nodes.names());
    awaitStart("at the start");
    if (!nodes.command().isEmpty()) {
      NodeChoices choices = cluster.choices();
      say(choices.describe());
      plan = plan.with(choices);
      judge.hasQuorum = choices.hasVoters();
    }
  }

  private void awaitStart(String when) throws InterruptedException {
    failIfAny(when, await(StartWatch.START_MAX, _ -> cluster.starting()));
  }

  private void warmUp() throws InterruptedException {
    var _ =
        await(
            plan.times().recovery(),
            _ -> checker.unmatched().stream().map(it -> "no name starts with " + it).toList());
    if (plan.isDeploy()) {
      var _ =
          await(
              FIRST_CALL_WAIT,
              _ -> deploy.hasSeenCalls() ? List.of() : List.of("no call has ended yet"));
    }
    watch(plan.times().warmUp());
    require("before the first fault", AppCensus::downSupervisors);
    say("names before the first fault: " + checker.names());
  }

  /** In a deploy, has each running node read every state, also those that no call needs. */
  private void readStates() throws InterruptedException {
    if (!plan.isDeploy()) {
      return;
    }
    var readings = new TreeMap<String, DeployJudge.Reading>();
    for (String node : cluster.awake()) {
      require(
          "reading the states on node " + node,
          _ -> {
            try {
              readings.put(
                  node,
                  inquiry.readStates(
                      node,
                      count -> sayIfSilent("node %s has read %d states".formatted(node, count))));
              return List.of();
            } catch (CommandFailure e) {
              return List.of(String.valueOf(e.getMessage()));
            }
          });
    }
    deploy.read(readings, readJournals());
    // Only the return of a killed node shows which findings are apart.
    if (readings.size() == plan.nodes().names().size()) {
      say("so far, " + new DeploySummary(deploy.steps()).counts());
    }
  }

  private void round(AppFault fault) throws IOException, InterruptedException {
    // A killed node forgets its history and its children.
    inquiry.readHistory();
    if (fault.kind().endsJvm()) {
      Maps.filterKeys(last.views(), fault.nodes()::contains).forEach(findings::addChildren);
    }
    int number = rounds.size() + 1;
    say(
        "%s %d of %d: %s"
            .formatted(plan.isDeploy() ? "step" : "fault", number, plan.faults().size(), fault));
    hasFaulted = true;
    checker.faultBegins();
    timeline.mark(number + ": " + fault, clock.now());
    var recoveryMs = OptionalLong.empty();
    try {
      hold(fault);
      if (fault.kind() == AppFault.Kind.KILL) {
        readStates();
      }
      say(
          switch (fault.kind()) {
            case SPLIT, ONE_WAY -> "healing the network";
            case KILL, RESTART -> "restarting " + fault.nodes().getFirst();
            case PAUSE -> "resuming " + fault.nodes().getFirst();
          });
      var recovery = Stopwatch.createStarted();
      timeline.mark(number + ": " + fault.undoing(), clock.now());
      if (fault.kind() == AppFault.Kind.PAUSE) {
        judge.ledger.resume(fault.nodes().getFirst(), readJournals());
      }
      cluster.undo(fault);
      awaitStart("after " + fault);
      recover("after " + fault);
      recoveryMs = OptionalLong.of(recovery.elapsed().toMillis());
      say("all nodes agree; names: %d, lost: %d".formatted(checker.names(), checker.lost().size()));
    } finally {
      rounds.add(new AppVerdict.Round(fault, recoveryMs, checker.names(), checker.lost().size()));
    }
  }

  private void hold(AppFault fault) throws IOException, InterruptedException {
    var _ = readJournals();
    timeline.faultBegins(fault);
    HandOvers handOvers = judge.beginFault(fault, plan.nodes().goOnIn(fault), last);
    if (plan.isDeploy()) {
      deploy.begin(fault, clock.now());
    }
    cluster.apply(fault);
    if (fault.kind() == AppFault.Kind.PAUSE) {
      judge.ledger.pause(fault.nodes().getFirst(), readJournals());
    }
    var _ =
        await(
            Duration.ofDays(1),
            _ -> cluster.isStopping() ? List.of("the node is stopping") : List.of());
    watch(plan.times().hold());
    require(
        "during " + fault,
        census -> census.shows(fault) ? List.of() : List.of("a node has not noticed the fault"));
    if (plan.times().handOver().isPositive()) {
      await(
              plan.times().handOver(),
              census ->
                  Lists.transform(handOvers.pending(census), it -> it + " has not changed hands"))
          .stream()
          .limit(AppChecker.EXAMPLES_MAX)
          .forEach(
              it ->
                  findings.note(
                      "%s within %d s of %s. Does another node want it? A longer --hold may help"
                          .formatted(
                              it,
                              plan.times().hold().plus(plan.times().handOver()).toSeconds(),
                              fault)));
    }
  }

  /** Returns the time up to which it has read them. */
  private Duration readJournals() {
    clock.adjust();
    Duration now = clock.now();
    cluster.journals.read(now, clock::timeOf).forEach(this::add);
    return now;
  }

  private void add(AppJournals.Entry entry) {
    HolderEvent event = entry.event().orElse(null);
    if (event != null && (event.fact() == Fact.SUCCEEDS || event.fact() == Fact.FAILS)) {
      deploy.add(entry, event);
      return;
    }
    if (event != null && event.fact() == Fact.STOPS && plan.isDeploy()) {
      findings.fail(
          "the drill has not seen all calls on %s: %s"
              .formatted(entry.jvm().place(), event.text()));
    }
    judge.add(entry);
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
    failIfAny(when, await(plan.times().recovery().plus(AppChecker.STEADY), problems));
  }

  private static void failIfAny(String when, List<String> left) {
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
              if (!left.isEmpty()) {
                sayIfSilent("waiting: " + left.getFirst());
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
    Map<String, AppCensus.View> views = cluster.views();
    last = new AppCensus(hasLoadEnded ? clock.now() : readJournals(), views);
    // The names that end with the load were not lost to a fault.
    if (!hasLoadEnded) {
      checker.add(last);
      timeline.add(last);
      deploy.see(last);
      load.ifPresent(it -> it.check(hasFaulted));
    }
    return last;
  }

  private void sayIfSilent(String line) {
    if (clock.now().minus(lastProgress).compareTo(SILENCE_MAX) > 0) {
      say(line);
    }
  }

  private void say(String line) {
    lastProgress = clock.now();
    progress.accept(AppClock.text(lastProgress) + "  " + AppFindings.withoutPasswords(line));
  }
}
