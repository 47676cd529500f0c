package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.hook.WatchedNames;
import io.roster.core.internal.process.StartPromise;
import io.roster.core.internal.supervisor.ChildWaits;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.internal.supervisor.DownSupervisors;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.internal.supervisor.RestartScope;
import io.roster.core.internal.supervisor.TakenNames;
import io.roster.core.naming.Via;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.StartName;
import io.roster.core.process.StartName.NameNotTaken;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.process.Startable;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Starts, restarts and terminates the children of one supervisor. Confined to its process. A method
 * that returns an exit reason tells the supervisor to exit.
 *
 * <p>Independent children start and stop asynchronously, so a slow child delays only its own
 * requests. Groups restart synchronously, as in OTP. Unlike OTP, failed restarts back off, and a
 * child whose node leaves, or whose global name is taken, stays down without counting as a restart.
 * One that has lost the quorum waits for its return.
 */
record Supervision(
    SupervisorConfig config, ProcessContext self, Children children, Stopper stopper, int kind) {

  /*
   * A child that registers a global name waits for the network in init. So init does not run on the
   * supervisor's thread, where it would delay its siblings. A child stays linked while it stops, or
   * killing the supervisor would orphan it.
   */

  static Supervision of(SupervisorConfig config, ProcessContext self, List<ChildSpec> specs) {
    int kind = Objects.hash(config, specs.stream().map(ChildSpec::id).toList());
    var children = new Children(!config.dynamic());
    return new Supervision(config, self, children, new Stopper(self, children), kind);
  }

  /** A supervisor that was started outside any process treats {@link Pid#outside} as its parent. */
  boolean isOutsideParent(Pid from) {
    return self.parent().isEmpty() && from.equals(Pid.outside(self.system().node()));
  }

  // Starts

  Optional<ExitReason> startChild(ChildSpec spec, ReplyTo<ChildResult> replyTo) {
    if (children.size() >= config.childrenMax()) {
      awaitRestarts();
    }
    Optional<ChildResult> refusal = config.refusalToStart(spec, find(spec.id()), children.size());
    if (refusal.isPresent()) {
      replyTo.reply(refusal.get());
      return Optional.empty();
    }
    var child = new Child(spec);
    children.add(child);
    child.answerLater(replyTo);
    return start(child);
  }

  Optional<ExitReason> restartChild(String id, ReplyTo<ChildResult> replyTo) {
    Optional<Child> found = find(id);
    Optional<ChildResult> refusal = SupervisorConfig.refusalUnlessDown(found.map(Child::status));
    if (refusal.isPresent()) {
      replyTo.reply(refusal.get());
      return Optional.empty();
    }
    Child child = found.orElseThrow();
    child.answerLater(replyTo);
    return start(child);
  }

  void deleteChild(String id, ReplyTo<ChildResult> replyTo) {
    Optional<Child> found = find(id);
    Optional<ChildResult> refusal = SupervisorConfig.refusalUnlessDown(found.map(Child::status));
    if (refusal.isEmpty()) {
      children.remove(found.orElseThrow());
      downChildren().remove(keyOf(found.orElseThrow()));
    }
    replyTo.reply(refusal.orElseGet(ChildResult.Done::new));
  }

  /**
   * Waits briefly for restarts in progress. As in OTP, a caller that has seen a child exit then
   * sees the result of its restart.
   */
  void awaitRestarts() {
    children.awaitRestarts(this::applyFailedRestart);
  }

  Optional<Child> find(String id) {
    children.byId(id).ifPresent(child -> children.awaitRestart(child, this::applyFailedRestart));
    return children.byId(id);
  }

  Optional<Child> find(Pid pid) {
    return children.byLastPid(pid, this::applyFailedRestart);
  }

  /** Applies the result early. The {@code StartEnded} message that follows is ignored. */
  private void applyFailedRestart(Child child) {
    child.failedRestart().ifPresent(result -> startCompleted(child, child.turn(), result));
  }

  private Optional<ExitReason> checkName(Child child) {
    var holder = child.name().holder(self.system());
    if (holder.isEmpty()) {
      return takeName(child);
    }
    standBy(child, holder);
    ChildWaits.of(self.system()).onProgress();
    return Optional.empty();
  }

  Optional<ExitReason> holderExited(Child child, ExitReason reason) {
    // An unreachable holder may be alive: wait for the release of its name.
    return reason instanceof ExitReason.NoConnection ? Optional.empty() : takeName(child);
  }

  private Optional<ExitReason> takeName(Child child) {
    if (!config.dynamic()) {
      child.restarted();
      return start(child);
    }
    if (children.takeovers.beginOrQueue(child)) {
      child.restarted();
      startAsync(child, false, () -> self.send(self.pid(), new Op.TakeoverEnded()));
    }
    return Optional.empty();
  }

  void takeoverEnded() {
    children.takeovers.end(
        child -> {
          var unused =
              child.is(ChildInfo.Status.STANDING_BY) ? checkName(child) : checkQuorum(child);
        });
  }

  private Optional<ExitReason> start(Child child) {
    if (config.independent()) {
      startAsync(child, false, () -> {});
      return Optional.empty();
    }
    StartResult<?> result = startNow(child, false);
    return startCompleted(child, child.turn(), result);
  }

  Optional<ExitReason> startCompleted(Child child, long turn, StartResult<?> result) {
    if (child.is(ChildInfo.Status.STARTING) && child.turn() == turn && !yieldName(child, result)) {
      Optional<ExitReason> failure = failureOf(child, result);
      boolean again = child.failures() > 0 || child.wasRestarted();
      if (failure.isPresent() && again) {
        restartFailed(child, failure.get());
        return Optional.empty();
      }
      boolean isNew = child.isNew();
      recordStart(child, result);
      if (failure.isPresent() && isNew) {
        children.remove(child);
      }
      child.answer(resultOf(child, result));
    }
    return exitedEarly(child);
  }

  /** Handles an exit that arrived before the result of the start. */
  private Optional<ExitReason> exitedEarly(Child child) {
    if (!child.is(ChildInfo.Status.RUNNING)) {
      return Optional.empty();
    }
    Optional<ExitReason> reason = child.takeEarlyExit();
    return reason.isPresent() ? exited(child.pid().orElseThrow(), reason.get()) : Optional.empty();
  }

  /**
   * Starts a child with its supervisor, and returns its failure. A standby child does not ask for a
   * name that is known on another node, because its siblings would wait for each refusal.
   */
  Optional<ExitReason> startFirst(Child child, boolean replaces) {
    if (child.policy().standsBy()) {
      Optional<Pid> holder = child.name().holder(self.system());
      if (holder.isPresent() && !holder.get().node().equals(self.pid().node())) {
        standBy(child, holder);
        return Optional.empty();
      }
    }
    return startInOrder(child, replaces);
  }

  /** Starts a child whose later siblings wait for it. Returns its failure. */
  private Optional<ExitReason> startInOrder(Child child, boolean replaces) {
    StartResult<?> result = startNow(child, replaces);
    if (yieldName(child, result)) {
      return Optional.empty();
    }
    recordStart(child, result);
    return failureOf(child, result);
  }

  private StartResult<?> startNow(Child child, boolean replaces) {
    return begin(child, child.spec().options().awaited(), replaces).await();
  }

  /**
   * Starts a child without waiting. On success the child's thread replies to the callers; otherwise
   * the supervisor gets a message.
   */
  private void startAsync(Child child, boolean replaces, Runnable afterwards) {
    PendingStart<?> pending = begin(child, child.spec().options(), replaces);
    long turn = child.turn();
    List<ReplyTo<ChildResult>> waiting = child.waiting();
    pending.whenDone(
        result -> {
          publishStart(child, turn, waiting, result);
          afterwards.run();
        });
  }

  /** Runs on the child's thread, so it must not access the state of {@code child}. */
  private void publishStart(
      Child child, long turn, List<ReplyTo<ChildResult>> waiting, StartResult<?> result) {
    if (result instanceof StartResult.Started<?>(Pid pid, var handle)) {
      onStarted(child, pid);
      var started = new ChildResult.Started(pid);
      if (!waiting.isEmpty()) {
        waiting.forEach(replyTo -> replyTo.reply(started));
        waiting.clear();
      }
      if (self.system().isAlive(pid)) {
        return;
      }
      // The supervisor may have received the exit before it saw the start.
    }
    self.send(self.pid(), new Op.StartEnded(child, turn, result));
  }

  private PendingStart<?> begin(Child child, StartOptions options, boolean replaces) {
    child.refusalsAtStart = NodeCondition.of(self.system()).refusals();
    PendingStart<?> pending;
    try {
      Startable<?> startable = child.spec().start().get();
      Supplier<PendingStart<?>> start = () -> startable.begin(self.system(), options.withLink());
      pending = replaces ? RestartScope.run(start) : start.get();
    } catch (Throwable thrown) { // user code may throw an Error too
      pending = StartPromise.failed(self.system(), self.pid(), thrown);
      child.startFailed(pending);
      return pending;
    }
    ExitWatch watch = self.system().watchExit(pending.pid());
    watch.notifyOnExit(self.pid());
    child.starting(pending, watch, replaces);
    children.indexByPid(child, pending.pid());
    return pending;
  }

  private void recordStart(Child child, StartResult<?> result) {
    child
        .pid()
        .filter(pid -> !(result instanceof StartResult.Started))
        .ifPresent(children::removePid);
    switch (result) {
      case StartResult.Started<?>(Pid pid, var handle) -> {
        children.runs(child, pid);
        onStarted(child, pid);
      }
      case StartResult.Ignored<?>() -> stopPermanently(child);
      case StartResult.AlreadyStarted<?> unused -> recordFailedStart(child, result);
      case StartResult.Failed<?> unused -> recordFailedStart(child, result);
      case StartResult.TimedOut<?> unused -> recordFailedStart(child, result);
    }
  }

  /** May run on the child's thread. */
  private void onStarted(Child child, Pid pid) {
    downChildren().onStarted(keyOf(child), pid);
    if (child.policy().standsBy()) {
      ChildWaits.of(self.system()).onProgress();
    }
  }

  private void recordFailedStart(Child child, StartResult<?> result) {
    if (waitsForName(child, result)) {
      standBy(child, holder(result));
    } else {
      child.down();
    }
  }

  private static boolean waitsForName(Child child, StartResult<?> result) {
    return child.policy().standsBy()
        && switch (result) {
          case StartResult.AlreadyStarted<?> unused -> true;
          case StartResult.Failed<?>(ExitReason reason) ->
              RestartRule.hasLostName(reason)
                  || (reason instanceof ExitReason.Crashed crashed
                      && crashed.detail() instanceof NameNotTaken);
          case StartResult.Started<?> unused -> false;
          case StartResult.Ignored<?> unused -> false;
          case StartResult.TimedOut<?> unused -> false;
        };
  }

  private static Optional<Pid> holder(StartResult<?> result) {
    return result instanceof StartResult.AlreadyStarted<?>(Pid pid)
        ? Optional.of(pid)
        : Optional.empty();
  }

  private static Optional<ExitReason> failureOf(Child child, StartResult<?> result) {
    if (waitsForName(child, result)) {
      return Optional.empty();
    }
    return switch (result) {
      case StartResult.Started<?> started -> Optional.empty();
      case StartResult.Ignored<?> ignored -> Optional.empty();
      case StartResult.AlreadyStarted<?> unused -> Optional.of(result.reason());
      case StartResult.Failed<?> unused -> Optional.of(result.reason());
      case StartResult.TimedOut<?> unused -> Optional.of(result.reason());
    };
  }

  private ChildResult resultOf(Child child, StartResult<?> result) {
    boolean twinRuns =
        !children.holds(child) && holder(result).flatMap(children::byPid).isPresent();
    if (waitsForName(child, result) && !twinRuns) {
      return new ChildResult.StandingBy(holder(result));
    }
    return switch (result) {
      case StartResult.Started<?>(Pid pid, var handle) -> new ChildResult.Started(pid);
      case StartResult.Ignored<?>() -> new ChildResult.Ignored();
      case StartResult.AlreadyStarted<?>(Pid pid) -> new ChildResult.AlreadyStarted(pid);
      case StartResult.Failed<?> failed -> new ChildResult.Failed(result.reason());
      case StartResult.TimedOut<?> timedOut -> new ChildResult.Failed(result.reason());
    };
  }

  // Exits

  void terminate(Optional<Child> found, ReplyTo<ChildResult> replyTo) {
    if (found.isEmpty()) {
      replyTo.reply(new ChildResult.NotFound());
      return;
    }
    Child child = found.get();
    switch (child.status()) {
      case DOWN -> {
        downChildren().remove(keyOf(child));
        replyTo.reply(new ChildResult.Done());
      }
      case RESTARTING, STANDING_BY -> {
        child.answer(new ChildResult.Failed(ExitReason.shutdown()));
        stopPermanently(child);
        replyTo.reply(new ChildResult.Done());
      }
      case STARTING -> {
        child.answer(new ChildResult.Failed(ExitReason.shutdown()));
        stop(child, replyTo, new Shutdown.Brutal());
      }
      case RUNNING -> stop(child, replyTo, child.policy().shutdown());
      case STOPPING -> child.answerLater(replyTo);
    }
  }

  private void stop(Child child, ReplyTo<ChildResult> replyTo, Shutdown shutdown) {
    Pid pid = child.pid().orElse(null);
    if (pid == null) {
      stopPermanently(child);
      replyTo.reply(new ChildResult.Done());
      return;
    }
    child.stopping(pid);
    boolean brutal = shutdown instanceof Shutdown.Brutal;
    self.exit(pid, brutal ? ExitReason.killed() : ExitReason.shutdown());
    // A child that does not trap exits is already dead.
    Optional<ExitReason> ended = child.end();
    if (ended.isPresent()) {
      stopped(child, pid, ended.get());
      replyTo.reply(new ChildResult.Done());
      return;
    }
    child.answerLater(replyTo);
    if (shutdown instanceof Shutdown.Within(Duration time)) {
      var late = new Op.ShutdownTimeout(child, child.turn());
      child.timed(self.sendAfter(time, self.pid(), late));
    }
  }

  void kill(Child child) {
    child.pid().ifPresent(pid -> self.exit(pid, ExitReason.killed()));
  }

  private void stopped(Child child, Pid pid, ExitReason reason) {
    children.removePid(pid);
    stopper.reportIfBad(child, pid, reason);
    stopPermanently(child);
    child.answer(new ChildResult.Done());
  }

  private void stopPermanently(Child child) {
    child.down();
    child.giveUpRestarting();
    if (config.forgets(child.policy())) {
      children.remove(child);
    }
  }

  /** Handles the exit of a process that may be a child. */
  Optional<ExitReason> exited(Pid pid, ExitReason reason) {
    Child child = children.byPid(pid).orElse(null);
    if (child == null) {
      return Optional.empty();
    }
    if (child.is(ChildInfo.Status.STARTING)) {
      child.exitedEarly(reason);
      return Optional.empty();
    }
    if (child.is(ChildInfo.Status.STOPPING)) {
      stopped(child, pid, reason);
      return Optional.empty();
    }
    children.removePid(pid);
    return exitedByItself(child, pid, reason);
  }

  private Optional<ExitReason> exitedByItself(Child child, Pid pid, ExitReason reason) {
    child.down();
    boolean isForeign =
        child.hasForeignExit()
            || (reason instanceof ExitReason.NodeLeaving(var node) && !node.equals(pid.nodeName()));
    if (!isForeign || child.policy().restart() == Restart.TEMPORARY) {
      return applyRule(child, pid, reason, reason);
    }
    Optional<ExitReason> obstacle = NodeCondition.of(self.system()).obstacle();
    if (obstacle.isPresent()) {
      return applyRule(child, pid, reason, obstacle.get());
    }
    reportEnd(child, pid, reason, true);
    // One leave can end any number of children. Only a child that keeps exiting counts.
    return restart(
        child,
        !child.addForeignRestart(self.system().ticker().nowNanos(), config.limit()),
        Optional.of(reason));
  }

  private void reportEnd(Child child, Pid pid, ExitReason reason, boolean restarted) {
    if (restarted) {
      DownSupervisors.of(self.system()).onRestart(pid);
    }
    self.system()
        .report(new SupervisorReport.ChildEnded(self.pid(), child.id(), pid, reason, restarted));
  }

  /** Treats a child that has exited with {@code actual} as if it had exited with {@code reason}. */
  private Optional<ExitReason> applyRule(
      Child child, Pid pid, ExitReason actual, ExitReason reason) {
    boolean left = child.policy().significant() && children.isSignificantLeft();
    RestartRule.Decision decision = RestartRule.decision(config, child.policy(), reason, left);
    boolean restarted = decision.verdict() == RestartRule.Verdict.RESTART;
    if (restarted || !reason.isExpected()) {
      reportEnd(child, pid, actual, restarted);
    }
    if (RestartRule.needsStandby(child.policy(), reason)) {
      downChildren().add(keyOf(child), pid, reason);
    }
    return switch (decision.verdict()) {
      // Many such restarts could exceed the limit before the first is cancelled.
      case RESTART ->
          restart(child, !new TakenNames(self).seemsTaken(child.name()), Optional.of(actual));
      case STANDS_BY -> {
        standBy(child, winner(reason));
        yield endOf(decision);
      }
      case AWAITS_QUORUM -> {
        child.restarting();
        children.restarts(child);
        awaitQuorum(child);
        yield Optional.empty();
      }
      case STAYS_DOWN -> endOf(decision);
      case FORGOTTEN -> {
        children.remove(child);
        yield endOf(decision);
      }
    };
  }

  private static Optional<ExitReason> endOf(RestartRule.Decision decision) {
    return decision.endsSupervisor() ? Optional.of(ExitReason.shutdown()) : Optional.empty();
  }

  private DownChildren downChildren() {
    return DownChildren.of(self.system());
  }

  private DownChildren.Key keyOf(Child child) {
    return new DownChildren.Key(self.pid(), config.dynamic(), child.id(), child.name());
  }

  // Restarts

  /**
   * Restarts a child and, depending on the strategy, its siblings. {@code exit} is empty after a
   * failed start.
   */
  private Optional<ExitReason> restart(Child child, boolean counts, Optional<ExitReason> exit) {
    if (counts && !children.mayRestart(child, self.system().ticker().nowNanos(), config.limit())) {
      self.system().report(new SupervisorReport.GaveUp(self.pid(), child.id(), config.limit()));
      DownSupervisors.of(self.system()).add(keyOf(child), kind, exit);
      children.remove(child);
      return Optional.of(new ExitReason.Shutdown("reached the restart limit"));
    }
    child.restarted();
    children.restarts(child);
    if (config.independent()) {
      startAsync(child, true, () -> {});
    } else {
      restartGroup(
          RestartRule.Plan.of(
              config.strategy(),
              children.inOrder(),
              child,
              each -> each.policy().restart() == Restart.TEMPORARY));
    }
    return Optional.empty();
  }

  private void restartGroup(RestartRule.Plan<Child> plan) {
    plan.stopped().forEach(stopper::stop);
    plan.forgotten().forEach(children::remove);
    for (Child child : plan.started()) {
      Optional<ExitReason> failure = startInOrder(child, true);
      if (failure.isPresent()) {
        restartFailed(child, failure.get());
        return;
      }
    }
  }

  /** Treats a restart that has found its global name taken as a lost conflict. False for others. */
  private boolean yieldName(Child child, StartResult<?> result) {
    ExitReason conflict = new TakenNames(self).conflict(child.name(), result).orElse(null);
    if (conflict == null || !child.isReplacement()) {
      return false;
    }
    Pid attempt = child.pid().orElseThrow();
    children.removePid(attempt);
    children.cancelRestart(child);
    child.down();
    child.giveUpRestarting();
    if (applyRule(child, child.former().orElse(attempt), conflict, conflict).isPresent()) {
      // Significant siblings may be about to start.
      self.send(self.pid(), new Op.CheckShutdown(child));
    }
    return true;
  }

  /** Retries through the mailbox, so that requests are served between attempts. */
  void restartFailed(Child child, ExitReason reason) {
    self.system().report(new SupervisorReport.ChildNotStarted(self.pid(), child.id(), reason));
    child.pid().ifPresent(children::removePid);
    child.failedToRestart();
    child.restarting();
    if (NodeCondition.of(self.system()).neededQuorum(reason, child.refusalsAtStart)) {
      awaitQuorum(child);
      return;
    }
    Duration wait = config.limit().backoffAfter(child.failures());
    retryAfter(wait, child, () -> restart(child, true, Optional.empty()));
  }

  private void retryAfter(Duration wait, Child child, Supplier<Optional<ExitReason>> step) {
    var again = new Op.Retry(child, child.turn(), step);
    if (wait.isZero()) {
      self.send(self.pid(), again);
    } else {
      child.timed(self.sendAfter(wait, self.pid(), again));
    }
  }

  /** The next attempt does not count, or each split would end the supervisor. */
  private Optional<ExitReason> checkQuorum(Child child) {
    if (!NodeCondition.of(self.system()).grantsLocks()) {
      awaitQuorum(child);
    } else if (!config.dynamic()) {
      return restart(config.independent() ? child : firstToRestart(child), false, Optional.empty());
    } else if (children.takeovers.beginOrQueue(child)) {
      child.restarted();
      children.restarts(child);
      startAsync(child, true, () -> self.send(self.pid(), new Op.TakeoverEnded()));
    }
    return Optional.empty();
  }

  /** Several children of a group can wait, and the later ones may need the earlier. */
  private Child firstToRestart(Child child) {
    return children.inOrder().stream()
        .filter(each -> each.is(ChildInfo.Status.RESTARTING))
        .findFirst()
        .orElse(child);
  }

  private void awaitQuorum(Child child) {
    beginWait(child, () -> checkQuorum(child)).untilQuorum();
  }

  private ChildWaits.Wait beginWait(Child child, Supplier<Optional<ExitReason>> step) {
    var again = new Op.Retry(child, child.turn(), step);
    ChildWaits.Wait wait = ChildWaits.of(self.system()).begin(self.pid(), again);
    child.timed(wait);
    return wait;
  }

  static Optional<Pid> winner(ExitReason reason) {
    return reason instanceof ExitReason.NameConflict(var name, Pid winner)
        ? Optional.of(winner)
        : Optional.empty();
  }

  /**
   * Monitors each holder only once. A dead holder that still has the name would otherwise cause a
   * busy loop.
   */
  private void standBy(Child child, Optional<Pid> holder) {
    if (children.hasTwin(child)) {
      // Otherwise a child that is started on demand would leave a standby for each request.
      stopPermanently(child);
      return;
    }
    if (config.dynamic()) {
      children.restarts(child); // so that its last pid can terminate it
    }
    boolean another = holder.isPresent() && !holder.equals(child.holder());
    child.standingBy(holder);
    if (another) {
      Ref monitor = self.monitor(holder.get());
      children.standsBy(monitor, child);
      child.whenNoLongerStandingBy(
          () -> {
            children.removeStandby(monitor);
            self.demonitor(monitor); // a late Down finds no child
          });
    }
    awaitName(child, holder);
  }

  /** Without a holder, it must not wake at a release, which may be that of its own failed start. */
  private void awaitName(Child child, Optional<Pid> holder) {
    Via name =
        switch (child.name()) {
          case StartName.InRegistry(Via via) -> via;
          case StartName.Local(var local) -> new Via(self.system().names(), local);
          case StartName.Anonymous() -> throw new IllegalStateException("invariant: it has a name");
        };
    if (!(name.registry() instanceof WatchedNames registry)) {
      retryAfter(ChildWaits.TICK, child, () -> checkName(child));
      return;
    }
    ChildWaits.Wait wait = beginWait(child, () -> checkName(child));
    if (holder.isPresent()) {
      wait.untilRelease(registry, name.name());
    }
    if (holder.isEmpty() || !holder.equals(child.name().holder(self.system()))) {
      wait.untilRetry();
    }
  }
}
