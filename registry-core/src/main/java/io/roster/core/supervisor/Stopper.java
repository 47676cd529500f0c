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

  private record PendingStop(Child child, Pid pid, Duration timeout, long startNanos) {

    Duration remaining(long nowNanos) {
      return timeout.minusNanos(nowNanos - startNanos);
    }
  }

  /** Stops the children one by one in reverse start order. */
  void stopSequentially() {
    children.inOrder().reversed().forEach(this::stop);
  }

  /** Stops all children concurrently. Waits in deadline order, so that each is killed on time. */
  void stopConcurrently() {
    List<PendingStop> pending = new ArrayList<>();
    for (Child child : children.inOrder()) {
      child.pid().ifPresent(pid -> pending.add(requestStop(child, pid)));
    }
    long now = System.nanoTime();
    pending.sort(Comparator.comparing(each -> each.remaining(now)));
    for (PendingStop each : pending) {
      await(each);
    }
    children.inOrder().forEach(this::markDown);
  }

  void stop(Child child) {
    child.pid().ifPresent(pid -> await(requestStop(child, pid)));
    markDown(child);
  }

  private void markDown(Child child) {
    child.pid().ifPresent(children::removePid);
    child.answer(new ChildResult.Failed(ExitReason.shutdown()));
    child.down();
  }

  private PendingStop requestStop(Child child, Pid pid) {
    self.exit(pid, isBrutal(child) ? ExitReason.killed() : ExitReason.shutdown());
    return new PendingStop(child, pid, timeout(child), System.nanoTime());
  }

  /** A child in {@code init} cannot handle a shutdown signal. */
  private static boolean isBrutal(Child child) {
    return child.is(ChildInfo.Status.STARTING)
        || child.policy().shutdown() instanceof Shutdown.Brutal;
  }

  private void await(PendingStop pending) {
    ExitWatch watch = pending.child.watch();
    Optional<ExitReason> reason = watch.await(pending.remaining(System.nanoTime()));
    if (reason.isEmpty()) {
      self.exit(pending.pid, ExitReason.killed());
      reason = watch.await(AFTER_KILL);
    }
    reason.ifPresent(ended -> reportIfBad(pending.child, pending.pid, ended));
  }

  private static Duration timeout(Child child) {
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
