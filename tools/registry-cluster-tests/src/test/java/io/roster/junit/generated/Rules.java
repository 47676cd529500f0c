package io.roster.junit.generated;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.junit.generated.History.Began;
import io.roster.junit.generated.History.Claimed;
import io.roster.junit.generated.History.Ended;
import io.roster.junit.generated.History.Entry;
import io.roster.junit.generated.History.Exited;
import io.roster.junit.generated.History.Failed;
import io.roster.junit.generated.History.Locked;
import io.roster.junit.generated.History.LostLock;
import io.roster.junit.generated.History.Phase;
import io.roster.junit.generated.History.Replied;
import io.roster.junit.generated.History.Result;
import io.roster.junit.generated.History.Run;
import io.roster.junit.generated.History.Sent;
import io.roster.junit.generated.History.Spawned;
import io.roster.junit.generated.History.Survived;
import io.roster.junit.generated.Script.Ending;
import io.roster.junit.generated.Script.Kind;
import io.roster.junit.generated.Script.Schedule;
import io.roster.junit.generated.Script.Timing;
import io.roster.junit.generated.Script.Way;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks {@code docs/workers/guarantees.md} on the history of a finished script. */
final class Rules {

  private final Script script;
  private final History history;

  /** The handler runs that are known to have been stored. */
  private final Set<Integer> stored = new HashSet<>();

  Rules(Script script, History history) {
    this.script = script;
    this.history = history;
    history.all(Result.class).forEach(it -> stored.addAll(it.state()));
    history.all(Replied.class).forEach(it -> stored.addAll(it.state()));
  }

  void check() {
    history.all(Replied.class).forEach(this::checkReply);
    history.all(Failed.class).forEach(this::checkFailure);
    history.all(Sent.class).forEach(this::checkMessage);
    history.all(History.JobRan.class).forEach(this::checkJob);
    new JobRules(script, history, this::isStored).check();
    history.all(Locked.class).forEach(this::checkLock);
    for (LostLock lost : history.all(LostLock.class)) {
      Run run = history.run(lost.run());
      history.expect(!history.isCalm(run.worker(), run, lost), "a holder keeps its lock", run);
    }
    history.all(Exited.class).forEach(this::checkMove);
    for (Result result :
        history.all(Result.class, it -> !script.forks() && !mayBeDeleted(it.worker()))) {
      List<Run> runs = result.state().stream().map(history::run).toList();
      checkOrder(runs);
      new TimerRules(history).check(runs);
    }
  }

  private void checkReply(Replied reply) {
    Run run = history.run(reply.state().getLast());
    history.expect(run.message() == reply.message(), "a reply belongs to its call", reply);
    if (!mayBeDeleted(run.worker())) {
      List<Integer> last = history.all(Result.class).get(run.worker()).state();
      history.expect(
          last.containsAll(reply.state()), "an acknowledged state is not lost", reply, last);
      history.expect(
          script.forks() || Collections.indexOfSubList(last, reply.state()) == 0,
          "a worker has one history",
          reply,
          last);
      for (Replied other :
          history.all(
              Replied.class,
              it ->
                  script.setup().hasQuorum()
                      && it.state().getLast() > run.at()
                      && history.run(it.state().getLast()).worker() == run.worker())) {
        history.expect(
            other.state().containsAll(reply.state()),
            "with a quorum, one side replies",
            reply,
            other);
      }
    } else if (!script.forks()) {
      for (Run later :
          history.all(
              Run.class,
              it -> it.worker() == run.worker() && it.at() > reply.at() && isStored(it))) {
        history.expect(
            later.state().contains(run.at())
                || later.millis() - run.millis() >= Program.EXPIRY.toMillis()
                || history.has(
                    Ended.class,
                    it ->
                        it.ending() == Ending.DELETE
                            && it.at() > run.at()
                            && it.at() < later.at()
                            && history.run(it.run()).worker() == run.worker()),
            "a state lasts until it expires or is deleted",
            reply,
            later);
      }
    }
  }

  private void checkFailure(Failed failed) {
    Sent sent = history.sent(failed.message());
    List<Run> runs = history.runsOf(sent);
    if (failed.failure().certainlyNotRun()) {
      runs.forEach(run -> history.expect(!hasEffect(run), "not run means no effect", failed, run));
    }
    history.expect(
        mayFail(sent, failed) || runs.stream().anyMatch(this::hasThrown),
        sent.is(Way.CAST) ? "a cast does not wait for a start" : "a call fails only for a reason",
        failed,
        sent);
  }

  private boolean hasEffect(Run run) {
    return isStored(run)
        || history.has(Sent.class, it -> it.run() == run.at() && !history.runsOf(it).isEmpty())
        || history.has(Spawned.class, it -> it.run() == run.at())
        || history.has(
            Claimed.class,
            it -> it.run() == run.at() && it.result() instanceof Registration.Registered);
  }

  private boolean mayFail(Sent sent, Entry end) {
    boolean meetsLimit =
        switch (script.setup().limit()) {
          case NONE -> false;
          case MAILBOX -> true;
          // Either the receiver is undone, or a call is behind a send without room.
          case OUTBOX ->
              !history.runsOf(sent).isEmpty()
                  || (!isStored(history.run(sent.run()))
                      && history.has(
                          Sent.class,
                          it -> it.run() == sent.run() && it.at() < sent.at() && it.is(Way.SEND)));
        };
    return meetsLimit || !history.isCalm(sent.delivery().to(), sent, end);
  }

  private void checkMessage(Sent sent) {
    Run sender = history.run(sent.run());
    List<Run> runs = history.runsOf(sent);
    List<Run> kept = runs.stream().filter(this::isStored).toList();
    history.expect(
        kept.stream().noneMatch(this::hasThrown), "a handler that throws changes nothing", kept);
    if (!sent.is(Way.CALL, Way.CALL_ASYNC, Way.TO_OWN_PID) && isUndone(sender)) {
      history.expect(kept.isEmpty(), "output leaves only after the write", sent, kept);
    }
    if (!script.forks()
        && !(sent.delivery() instanceof Schedule timer && timer.timing() != Timing.ONCE)) {
      history.expect(kept.size() <= 1, "a message takes effect at most once", sent, kept);
    }
    // A merge turns unconfirmed sends into dead letters.
    if (mustArrive(sent) && isStored(sender) && !script.forks()) {
      history.expect(
          !runs.stream().allMatch(this::isUndone), "a reliable send or a job takes effect", sent);
    }
    if (sent.is(Way.CAST)
        && isStored(sender)
        && !mayFail(sent, history.all(Began.class, it -> it.at() > sent.at()).getFirst())) {
      history.expect(!runs.isEmpty(), "a cast is lost only for a reason", sent);
    }
  }

  private boolean mustArrive(Sent sent) {
    return sent.is(Way.SEND, Way.JOB, Way.FATAL_JOB, Way.NEWER_JOB)
        || (sent.is(Way.OWNED_JOB)
            && history.has(Result.class, it -> it.state().contains(sent.run())));
  }

  private void checkJob(History.JobRan ran) {
    Sent sent = history.sent(ran.message());
    history.expect(
        script.forks() || !isUndone(history.run(sent.run())),
        "a job runs only after the write",
        ran,
        sent);
  }

  private void checkOrder(List<Run> runs) {
    var lastSends = new HashMap<Integer, Sent>();
    var lastPosts = new HashMap<List<?>, Sent>();
    for (Run run : runs) {
      Sent sent = history.sent(run.message());
      if (sent.is(Way.SEND)) {
        Sent before = lastSends.put(history.run(sent.run()).worker(), sent);
        history.expect(
            before == null || before.at() < sent.at(), "reliable sends keep their order", sent);
      } else if (sent.is(Way.CALL, Way.CALL_ASYNC, Way.CAST) && !mayBeOvertaken(sent, run)) {
        Sent before = lastPosts.put(List.of(sent.run(), sent.is(Way.CAST)), sent);
        history.expect(
            before == null || before.at() < sent.at(), "calls and casts keep their order", sent);
      }
    }
  }

  /** A new process waits for earlier messages only for a limited time. */
  private boolean mayBeOvertaken(Sent sent, Run run) {
    return !history.isCalm(run.worker(), sent, run)
        || history.has(
            Run.class,
            it ->
                it.worker() == run.worker()
                    && !it.pid().equals(run.pid())
                    && history.has(
                        Exited.class, exit -> exit.pid().equals(it.pid()) && exit.at() > sent.at())
                    && it.at() < run.at());
  }

  private void checkLock(Locked lock) {
    boolean isCalm = history.isCalm(History.NONE, lock, lock);
    if (isCalm || script.setup().hasQuorum()) {
      history.expect(lock.rivals().isEmpty(), "a lock has one holder", lock);
    }
    for (Locked earlier :
        history.all(Locked.class, it -> it.at() < lock.at() && it.name().equals(lock.name()))) {
      boolean isReentry =
          earlier.token() == lock.token()
              && history.run(earlier.run()).pid().equals(history.run(lock.run()).pid());
      history.expect(
          earlier.token() < lock.token()
              || isReentry
              || !history.isCalm(History.NONE, earlier, lock),
          "fencing tokens grow",
          earlier,
          lock);
    }
  }

  private void checkMove(Exited exit) {
    if (!(exit.reason() instanceof ExitReason.Moved(Pid to))) {
      return;
    }
    for (Run start :
        history.all(
            Run.class,
            it ->
                it.pid().equals(to)
                    && it.phase() == Phase.ON_START
                    && history.isCalm(it.worker(), it, it))) {
      for (Run old : history.all(Run.class, it -> it.pid().equals(exit.pid()))) {
        history.expect(
            history.has(Ended.class, it -> it.run() == old.at() && it.at() < start.at()),
            "a move ends the old process first",
            old,
            start);
        history.expect(
            old.phase() != Phase.ON_START
                || !history.has(
                    Survived.class, it -> it.run() == start.at() && it.spawned().run() == old.at()),
            "a move ends the children of onStart first",
            old,
            start);
      }
      for (Claimed claim : history.all(Claimed.class, it -> it.run() == start.at())) {
        history.expect(
            !(claim.result() instanceof Registration.AlreadyRegistered(var _, Pid owner)
                && owner.equals(exit.pid())),
            "a move frees further names first",
            claim);
      }
    }
  }

  private boolean mayBeDeleted(int worker) {
    return script.roles().get(worker).kind() == Kind.EXPIRING;
  }

  private boolean isStored(Run run) {
    return stored.contains(run.at());
  }

  /** A run of a worker that may be deleted can be neither this nor known as stored. */
  private boolean isUndone(Run run) {
    return run.phase() == Phase.HANDLER
        && (hasThrown(run) || (!isStored(run) && !mayBeDeleted(run.worker())));
  }

  private boolean hasThrown(Run run) {
    return history.has(Ended.class, it -> it.run() == run.at() && it.ending() == Ending.THROW);
  }
}
