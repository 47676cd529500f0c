package io.roster.core.supervisor;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Pid;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.PendingStart;
import io.roster.core.process.StartName;
import io.roster.core.process.StartResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The state of one child. Confined to its supervisor. */
final class Child {

  private final ChildSpec spec;

  /** The neighbours in the linked list of {@link Children}. */
  @Nullable Child earlier;

  @Nullable Child later;

  /** Set only while the child starts, runs or stops. */
  private @Nullable Pid pid;

  private ChildInfo.Status status = ChildInfo.Status.DOWN;

  private @Nullable PendingStart<?> start;

  private @Nullable ExitWatch watch;

  /** The last pid that ran. It identifies the child during a restart. */
  private @Nullable Pid former;

  /** Consecutive failed restarts. */
  private int failures;

  /** The node's count of refusals when the current start began. */
  long refusalsAtStart;

  /** Whether the current start is a restart, which is retried on failure. */
  private boolean restarted;

  /** Whether the current start is neither a first one, nor requested, nor a standby's. */
  private boolean isReplacement;

  /** Whether the current process has exited for the reason of another. */
  private boolean hasForeignExit;

  /** The restarts after such exits. */
  private RestartRule.@Nullable History foreignRestarts;

  /** The time at which the current restart was counted towards the supervisor's limit. */
  @Nullable Long countedAtNanos;

  /** Whether a request has already waited for the current start. */
  private boolean awaited;

  /** True until the first start completes. A new child that fails to start is removed. */
  private boolean isNew = true;

  /** The exit reason, if the exit arrived before the result of the start. */
  private @Nullable ExitReason earlyExit;

  /** Incremented at each status change, to detect stale messages. */
  private long turn;

  /** Callers that wait for the current start or stop. */
  private List<ReplyTo<ChildResult>> waiting = List.of();

  private @Nullable Scheduled timer;

  /** The holder of the name that a standby child waits for. */
  private Optional<Pid> holder = Optional.empty();

  /** Removes the monitor on the holder. */
  private @Nullable Runnable releaseHolder;

  Child(ChildSpec spec) {
    this.spec = spec;
  }

  ChildSpec spec() {
    return spec;
  }

  String id() {
    return spec.id();
  }

  StartName name() {
    return spec.options().name();
  }

  ChildPolicy policy() {
    return spec.policy();
  }

  Optional<Pid> pid() {
    return Optional.ofNullable(pid);
  }

  Optional<Pid> former() {
    return Optional.ofNullable(former);
  }

  ChildInfo.Status status() {
    return status;
  }

  boolean is(ChildInfo.Status expected) {
    return status == expected;
  }

  long turn() {
    return turn;
  }

  int failures() {
    return failures;
  }

  void starting(PendingStart<?> pending, ExitWatch end, boolean replaces) {
    isReplacement = replaces;
    hasForeignExit = false;
    earlyExit = null;
    awaited = false;
    start = pending;
    watch = end;
    become(ChildInfo.Status.STARTING, pending.pid());
  }

  /** The pid, if the status is still STARTING but the start has succeeded. */
  @Nullable Pid startedMeanwhile() {
    return status == ChildInfo.Status.STARTING
            && start != null
            && start.outcome().orElse(null)
                instanceof StartResult.Started<?>(Pid started, var handle)
        ? started
        : null;
  }

  /** Waits for a restart in progress, at most once per restart. Returns false on timeout. */
  boolean awaitRestart(long endNanos) {
    PendingStart<?> pending = start;
    if (!restarted || awaited || status != ChildInfo.Status.STARTING || pending == null) {
      return true;
    }
    awaited = true;
    return pending.await(Duration.ofNanos(endNanos - System.nanoTime())).isPresent();
  }

  /** The result of an unsuccessful restart that the supervisor has not handled yet. */
  Optional<StartResult<?>> failedRestart() {
    PendingStart<?> pending = start;
    return restarted && status == ChildInfo.Status.STARTING && pending != null
        ? pending
            .outcome()
            .<StartResult<?>>map(result -> result)
            .filter(result -> !(result instanceof StartResult.Started))
        : Optional.empty();
  }

  /** Records a start that failed before a process existed. */
  void startFailed(PendingStart<?> failed) {
    earlyExit = null;
    awaited = false;
    start = failed;
    watch = null;
    become(ChildInfo.Status.STARTING, null);
  }

  void running(Pid started) {
    become(ChildInfo.Status.RUNNING, started);
    former = started;
    countedAtNanos = null;
    isNew = false;
    holder = Optional.empty();
    failures = 0;
    restarted = false;
  }

  void stopping(Pid running) {
    become(ChildInfo.Status.STOPPING, running);
  }

  void restarting() {
    become(ChildInfo.Status.RESTARTING, null);
  }

  void standingBy(Optional<Pid> process) {
    if (!process.equals(holder)) {
      releaseHolder();
    }
    restarted = false;
    failures = 0;
    holder = process;
    become(ChildInfo.Status.STANDING_BY, null);
  }

  Optional<Pid> holder() {
    return holder;
  }

  void whenNoLongerStandingBy(Runnable action) {
    releaseHolder = action;
  }

  private void releaseHolder() {
    Runnable action = releaseHolder;
    releaseHolder = null;
    if (action != null) {
      action.run();
    }
  }

  void down() {
    isNew = false;
    restarted = false;
    holder = Optional.empty();
    become(ChildInfo.Status.DOWN, null);
  }

  boolean isNew() {
    return isNew;
  }

  void giveUpRestarting() {
    failures = 0;
  }

  void restarted() {
    restarted = true;
  }

  boolean wasRestarted() {
    return restarted;
  }

  boolean isReplacement() {
    return isReplacement;
  }

  void markForeignExit() {
    hasForeignExit = true;
  }

  boolean hasForeignExit() {
    return hasForeignExit;
  }

  /**
   * Records a restart after a foreign exit. Returns false if this child alone exceeds the limit.
   */
  boolean addForeignRestart(long now, RestartLimit limit) {
    if (foreignRestarts == null) {
      foreignRestarts = new RestartRule.History();
    }
    return foreignRestarts.add(now, limit);
  }

  void failedToRestart() {
    failures++;
  }

  void exitedEarly(ExitReason reason) {
    if (earlyExit == null) {
      earlyExit = reason;
    }
  }

  ExitWatch watch() {
    return requireNonNull(watch);
  }

  /**
   * The exit reason, if known. If the process exited before the watch began, the reason arrives
   * later through the link.
   */
  Optional<ExitReason> end() {
    Optional<ExitReason> early = takeEarlyExit();
    return early.isPresent()
        ? early
        : watch().reason().filter(reason -> !(reason instanceof ExitReason.NoProcess));
  }

  Optional<ExitReason> takeEarlyExit() {
    Optional<ExitReason> taken = Optional.ofNullable(earlyExit);
    earlyExit = null;
    return taken;
  }

  private void become(ChildInfo.Status next, @Nullable Pid process) {
    status = next;
    pid = process;
    turn++;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    if (next != ChildInfo.Status.STANDING_BY) {
      releaseHolder();
    }
  }

  /** Sets a timer or a wait that the next status change cancels. */
  void timed(Scheduled running) {
    if (timer != null) {
      timer.cancel();
    }
    timer = running;
  }

  void answerLater(ReplyTo<ChildResult> replyTo) {
    var more = new CopyOnWriteArrayList<>(waiting);
    more.add(replyTo);
    waiting = more;
  }

  /** Shared with the child's thread, which replies to the callers and clears the list. */
  List<ReplyTo<ChildResult>> waiting() {
    return waiting;
  }

  void answered() {
    waiting = List.of();
  }

  void answer(ChildResult result) {
    List<ReplyTo<ChildResult>> callers = waiting;
    waiting = List.of();
    callers.forEach(replyTo -> replyTo.reply(result));
  }

  ChildInfo info() {
    Optional<Pid> shown = is(ChildInfo.Status.STARTING) ? Optional.empty() : pid();
    return new ChildInfo(id(), shown, status, policy());
  }
}
