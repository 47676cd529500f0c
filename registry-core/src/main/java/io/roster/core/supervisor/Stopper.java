package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Stops children synchronously. */
record Stopper(ProcessContext self, Children children) {

  private static final Duration AFTER_KILL = Duration.ofSeconds(30);

  private record Asked(Child child, Pid pid, Duration allowed, long askedNanos) {

    Duration left(long nowNanos) {
      return allowed.minusNanos(nowNanos - askedNanos);
    }
  }

  /** Stops the children one by one in reverse start order. */
  void stopSequentially() {
    for (Child child : children.reversed()) {
      stopAndForget(child);
    }
  }

  /** Stops all children concurrently. Waits in deadline order, so that each is killed on time. */
  void stopConcurrently() {
    List<Asked> asked = new ArrayList<>();
    for (Child child : children.inOrder()) {
      child.pid().ifPresent(pid -> asked.add(ask(child, pid)));
    }
    long now = System.nanoTime();
    asked.sort(Comparator.comparing(each -> each.left(now)));
    for (Asked each : asked) {
      await(each);
    }
    children.inOrder().forEach(this::gone);
  }

  void stopAndForget(Child child) {
    child.pid().ifPresent(pid -> await(ask(child, pid)));
    gone(child);
  }

  private void gone(Child child) {
    child.pid().ifPresent(children::removePid);
    child.answer(new ChildResult.Failed(ExitReason.shutdown()));
    child.down();
  }

  private Asked ask(Child child, Pid pid) {
    self.exit(pid, isBrutal(child) ? ExitReason.killed() : ExitReason.shutdown());
    return new Asked(child, pid, allowed(child), System.nanoTime());
  }

  /** A child in {@code init} cannot handle a shutdown signal. */
  private static boolean isBrutal(Child child) {
    return child.is(ChildInfo.Status.STARTING)
        || child.policy().shutdown() instanceof Shutdown.Brutal;
  }

  private void await(Asked asked) {
    ExitWatch watch = asked.child.watch();
    Optional<ExitReason> reason = watch.await(asked.left(System.nanoTime()));
    if (reason.isEmpty()) {
      self.exit(asked.pid, ExitReason.killed());
      reason = watch.await(AFTER_KILL);
    }
    reason.ifPresent(ended -> reportIfBad(asked.child, asked.pid, ended));
  }

  private static Duration allowed(Child child) {
    if (isBrutal(child)) {
      return Duration.ZERO;
    }
    return switch (child.policy().shutdown()) {
      case Shutdown.Brutal() -> Duration.ZERO;
      case Shutdown.Unbounded() -> StartOptions.UNLIMITED;
      case Shutdown.Within(Duration time) -> time;
    };
  }

  void reportIfBad(Child child, Pid pid, ExitReason reason) {
    boolean asExpected =
        reason.isExpected()
            || reason.isRelinquished()
            || reason instanceof ExitReason.NoProcess
            || (reason instanceof ExitReason.Killed && isBrutal(child));
    if (!asExpected) {
      self.system()
          .report(new SupervisorReport.ChildStoppedBadly(self.pid(), child.id(), pid, reason));
    }
  }
}
