package io.roster.junit.generated;

import io.roster.junit.generated.History.Began;
import io.roster.junit.generated.History.JobCrashed;
import io.roster.junit.generated.History.JobEnded;
import io.roster.junit.generated.History.JobGivenUp;
import io.roster.junit.generated.History.JobRan;
import io.roster.junit.generated.History.JobStarted;
import io.roster.junit.generated.History.Phase;
import io.roster.junit.generated.History.Run;
import io.roster.junit.generated.History.Sent;
import io.roster.junit.generated.History.Trouble;
import io.roster.junit.generated.Script.Event;
import io.roster.junit.generated.Script.Way;
import java.util.List;
import java.util.function.Predicate;

/** The guarantees of jobs. {@code isStored} tells the handler runs that are known to be stored. */
record JobRules(Script script, History history, Predicate<Run> isStored) {

  private static final int CRASHES_MAX = 3;

  void check() {
    for (JobRan ran : history.all(JobRan.class)) {
      history.expect(
          history.has(
              JobStarted.class, it -> it.message() == ran.message() && it.key().equals(ran.key())),
          "a job keeps its key",
          ran);
      history.expect(
          beside(ran).stream()
                  .filter(it -> it.type().equals(ran.type()) && it.at() < ran.at())
                  .count()
              < ScriptedJobs.RUNNING_MAX,
          "a node runs only so many jobs",
          ran);
    }
    if (!script.forks()) {
      history.all(JobRan.class).forEach(this::checkAttempt);
      history.all(JobGivenUp.class).forEach(this::checkGivingUp);
      history.all(Sent.class, it -> it.is(Way.OWNED_JOB)).forEach(this::checkDeletion);
    }
  }

  /** The other attempts that its node has run at the same time. */
  private List<JobRan> beside(JobRan ran) {
    return history.all(
        JobRan.class,
        it ->
            it.at() != ran.at()
                && it.node().equals(ran.node())
                && it.at() < endOf(ran)
                && ran.at() < endOf(it));
  }

  private int endOf(JobRan ran) {
    return history.all(JobEnded.class, it -> it.ran() == ran.at()).stream()
        .mapToInt(JobEnded::at)
        .findAny()
        .orElse(Integer.MAX_VALUE);
  }

  private void checkAttempt(JobRan ran) {
    history.expect(
        !history.has(
            JobRan.class, it -> it.message() != ran.message() && it.key().equals(ran.key())),
        "no two jobs have the same key",
        ran);
    List<JobRan> earlier =
        history.all(JobRan.class, it -> it.message() == ran.message() && it.at() < ran.at());
    history.expect(
        !earlier.isEmpty()
            || ran.attempt() == 1
            || !history.isCalm(History.NONE, history.sent(ran.message()), ran),
        "waiting for a node, or for code that reads the input, uses no attempt",
        ran);
    for (JobRan before : earlier) {
      history.expect(
          !history.isCalm(History.NONE, before, ran)
              || history.has(
                  JobEnded.class,
                  it -> it.ran() == before.at() && it.at() < ran.at() && !it.hasReturned()),
          "a job runs again only after a failure, also when nodes join and leave",
          before,
          ran);
    }
    checkAfterCrashes(ran, earlier.stream().filter(this::hasCrashed).toList());
  }

  private boolean hasCrashed(JobRan ran) {
    return history.has(JobCrashed.class, it -> it.ran() == ran.at());
  }

  private void checkAfterCrashes(JobRan ran, List<JobRan> crashed) {
    history.expect(
        crashed.stream().allMatch(it -> it.attempt() < ran.attempt()),
        "an attempt that ends with its node counts",
        crashed,
        ran);
    history.expect(crashed.size() < CRASHES_MAX, "three crashes end a job", crashed, ran);
    history.expect(
        crashed.size() < CRASHES_MAX - 1 || beside(ran).isEmpty(),
        "a suspect job runs alone",
        ran,
        beside(ran));
  }

  /** A node that has lost the database can be taken for dead. */
  private void checkGivingUp(JobGivenUp end) {
    int faults =
        history
                .all(
                    Began.class,
                    it ->
                        it.at() < end.at() && List.of(Event.KILL, Event.SPLIT).contains(it.event()))
                .size()
            + history.all(Trouble.class, it -> it.what().startsWith("Outage")).size();
    history.expect(
        end.reason().contains("as scripted") || faults >= CRASHES_MAX,
        "a job is given up only for its failures or three crashes",
        end);
  }

  /** A state has the run that has started a job until the worker is deleted. */
  private void checkDeletion(Sent sent) {
    Run starter = history.run(sent.run());
    for (Run result : history.runsOf(sent)) {
      history.expect(
          !isStored.test(result) || result.state().contains(starter.at()),
          "no result reaches a worker after its deletion",
          sent,
          result);
    }
    for (Run reborn :
        history.all(
            Run.class,
            it ->
                it.worker() == starter.worker()
                    && it.at() > starter.at()
                    && it.phase() == Phase.HANDLER
                    && isStored.test(it)
                    && !it.state().contains(starter.at()))) {
      for (JobRan ran : history.all(JobRan.class, it -> it.message() == sent.at())) {
        history.expect(
            !history.has(Began.class, it -> reborn.at() < it.at() && it.at() < ran.at())
                || !history.isCalm(History.NONE, reborn, ran),
            "no attempt starts after the worker's deletion",
            reborn,
            ran);
      }
    }
  }
}
