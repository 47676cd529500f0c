package io.roster.core.internal.process;

import static java.lang.invoke.ConstantBootstraps.fieldVarHandle;
import static java.lang.invoke.MethodHandles.lookup;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.Weight;
import io.roster.core.internal.collection.PidChain;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.process.Relations.MonitorTarget;
import io.roster.core.internal.scheduler.AdaptiveSpin;
import io.roster.core.internal.scheduler.Alarm;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.internal.scheduler.Schedulable;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessExited;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.SendResult;
import io.roster.core.process.TraceEvent;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state of one process. A {@link Runner} executes its code. */
final class ProcessCell implements Schedulable {

  /*
   * The thread that changes the phase from IDLE to ACTIVE schedules the process. A sender appends
   * its message and then reads the phase; the runner writes IDLE and then reads the mailbox. So at
   * least one sees the other. This object's lock guards `relations` and the write to `exited`.
   * Nothing is added after that write, and the thread that made it cleans up (see Exits).
   */

  static final int IDLE = 0;
  static final int ACTIVE = 1;
  static final int SUSPENDED = 2;

  /**
   * A shorter mailbox is no backlog. A worker's always is, because senders can start many workers.
   */
  private static final int BACKLOG_MIN = 2;

  /** A worker's mailbox needs no {@link MailboxBacklog} for fewer small messages. */
  private static final int FEW = 8;

  /** The size of a message that is never weighed. */
  static final int WEIGHTLESS = -1;

  private static final VarHandle PHASE =
      fieldVarHandle(lookup(), "phase", VarHandle.class, ProcessCell.class, int.class);

  private final ProcessRuntime system;
  private final Pid pid;
  private final @Nullable PidChain ancestors;
  private final Runner runner;
  private final Mailbox mailbox;

  @SuppressWarnings("unused") // through PHASE
  private volatile int phase = ACTIVE;

  /** Set once; the process is dead from then on. */
  private volatile @Nullable ExitReason exited;

  /** The thread that is running the process's code. */
  private volatile @Nullable Thread thread;

  private volatile @Nullable Consumer<TraceEvent> tracer;

  private volatile @Nullable Alarm alarm;

  private @Nullable AdaptiveSpin spin;

  /** See {@link ProcessContext#sendThrough}. */
  private volatile @Nullable Executor executor;

  private volatile @Nullable Boundary boundary;

  /**
   * Whether a {@link Exits.Successor} has the messages and calls. Only the exiting thread reads it.
   */
  private boolean isInherited;

  private volatile boolean suspended;
  private volatile boolean trapsExits;
  private @Nullable Relations relations;
  private @Nullable PidChain childAncestors;
  private boolean fullReported;

  ProcessCell(
      ProcessRuntime system, Pid pid, @Nullable PidChain ancestors, Runner runner, int mailboxMax) {
    this.system = system;
    this.pid = pid;
    this.ancestors = ancestors;
    this.runner = runner;
    mailbox = new Mailbox(mailboxMax);
  }

  ProcessRuntime system() {
    return system;
  }

  Pid pid() {
    return pid;
  }

  Runner runner() {
    return runner;
  }

  Mailbox mailbox() {
    return mailbox;
  }

  Optional<Object> ownLabel() {
    return withRelations(it -> Optional.ofNullable(it.label()));
  }

  String label() {
    return label(ownLabel());
  }

  /** Takes the label as an argument because a dead process has dropped it. */
  String label(Optional<Object> given) {
    return given.map(own -> runner.label() + " (" + textOf(own) + ")").orElseGet(runner::label);
  }

  private static String textOf(Object label) {
    try {
      return String.valueOf(label);
    } catch (RuntimeException thrown) {
      // A broken label must not suppress a report.
      return "label without text: " + thrown.getClass().getSimpleName();
    }
  }

  void runFor(@Nullable PidChain callers) {
    if (runner instanceof PlainRunner plain) {
      plain.runFor(callers);
    }
  }

  Optional<Pid> parent() {
    return ancestors == null ? Optional.empty() : Optional.of(ancestors.pid());
  }

  boolean isParent(Pid other) {
    return ancestors != null && ancestors.pid().equals(other);
  }

  List<Pid> ancestors() {
    return ancestors == null ? List.of() : ancestors.pids();
  }

  /** The race is benign: two threads create equal chains. */
  PidChain ancestorsOfChildren() {
    PidChain current = childAncestors;
    if (current == null) {
      current = PidChain.prepend(pid, ancestors);
      childAncestors = current;
    }
    return current;
  }

  boolean isAlive() {
    return exited == null;
  }

  Optional<ExitReason> exited() {
    return Optional.ofNullable(exited);
  }

  /** The reason given to senders and monitors that arrive after the exit. */
  ExitReason reasonAfterExit() {
    return exited instanceof ExitReason.Moved moved ? moved : ExitReason.noProcess();
  }

  void requireAlive() {
    ExitReason reason = exited;
    if (reason != null) {
      throw new ProcessExited(pid, reason);
    }
  }

  /**
   * Appends a user message unless the mailbox is full. {@code encodedBytes} is zero for a local
   * message. Never returns {@code UNWEIGHED}.
   */
  Mailbox.Offer offerUser(Object body, boolean callerParks, int encodedBytes) {
    Mailbox.Offer offer =
        encodedBytes >= ByteBudget.SMALL_BYTES
            ? Mailbox.Offer.UNWEIGHED
            : mailbox.offerBounded(body, boundary == null || encodedBytes > 0 ? BACKLOG_MIN : 0);
    if (offer == Mailbox.Offer.UNWEIGHED) {
      offer =
          !isAlive() || isLight(body, encodedBytes)
              ? mailbox.offerWeighed(body, null, false)
              : backlog().offer(mailbox, body, encodedBytes, false);
    }
    return offered(offer, callerParks);
  }

  private boolean isLight(Object item, int encodedBytes) {
    int bytesMax = ByteBudget.SMALL_BYTES / 2;
    return encodedBytes == WEIGHTLESS
        || (boundary != null
            && mailbox.backlog == null
            && mailbox.length() < FEW
            && encodedBytes < bytesMax
            && Weight.isBelow(MailboxBacklog.bodyOf(item), bytesMax));
  }

  /** Appends a user message that must not be refused. Returns false if the process is dead. */
  boolean offerAdmitted(Object body, int encodedBytes) {
    return offered(backlog().offer(mailbox, body, encodedBytes, true), false)
        == Mailbox.Offer.TAKEN;
  }

  MailboxBacklog backlog() {
    MailboxBacklog known = mailbox.backlog;
    return known == null ? createBacklog() : known;
  }

  private synchronized MailboxBacklog createBacklog() {
    MailboxBacklog known = mailbox.backlog;
    if (known == null) {
      known = new MailboxBacklog(this);
      mailbox.backlog = known;
      if (!isAlive()) {
        known.bytes.close();
      }
    }
    return known;
  }

  private Mailbox.Offer offered(Mailbox.Offer offer, boolean callerParks) {
    if (offer == Mailbox.Offer.TAKEN) {
      wake(callerParks);
    }
    return offer;
  }

  /** Appends a system message, ignoring the limit. */
  void offerSystem(Object item) {
    if (mailbox.offer(item) == Mailbox.Offer.TAKEN) {
      wake(false);
    }
  }

  /** Rejects a message. Reports once each time the mailbox becomes full. */
  SendResult refuse(Destination to) {
    system.refused.increment();
    MailboxBacklog backlog = backlog();
    backlog.bytes.onRefused();
    if (backlog.isRefusing && mailbox.hasRoom()) {
      system.budget.warn("no memory for more messages to", backlog::name);
    } else if (isNewlyFull()) {
      system.report(new ProcessReport.MailboxFull(pid, label(), mailbox.lengthMax()));
    }
    return new SendResult.Overloaded(to, mailbox.length());
  }

  /** Whether the message is a call that should be refused: see {@code LateCalls}. */
  boolean wouldBeLate(Object message) {
    return runner instanceof ReactorRunner server && server.wouldBeLate(this, message) && isAlive();
  }

  SendResult refuseLate(Destination to) {
    system.budget.onRefused();
    system.refused.increment();
    return new SendResult.Overloaded(to, mailbox.length());
  }

  private synchronized boolean isNewlyFull() {
    boolean isNew = !fullReported;
    fullReported = true;
    return isNew;
  }

  @Override
  public void run(ThreadContext context) {
    system.loader.install(); // the thread's previous process may have changed it
    context.setProcess(this);
    runner.run(this, context);
    context.setProcess(null);
  }

  void wake(boolean callerParks) {
    if (phase == IDLE && PHASE.compareAndSet(this, IDLE, ACTIVE)) {
      runner.schedule(this, callerParks);
    }
  }

  void enter(Thread running) {
    thread = running;
  }

  /** Detaches the thread, so that a later kill does not interrupt its next work. */
  synchronized void leave() {
    thread = null;
    if (exited == null) {
      fullReported = fullReported && !mailbox.hasRoom();
    }
  }

  /** Parks the current thread, which {@code owner} owns. May return spuriously. */
  static void park(@Nullable ProcessCell owner, Object blocker, long deadline) {
    if (deadline == Deadlines.NEVER) {
      LockSupport.park(blocker);
    } else if (owner == null || !owner.isAlive()) {
      // The code of a dead process may still run, but its alarm is cancelled.
      LockSupport.parkNanos(blocker, deadline - System.nanoTime());
    } else {
      Alarm alarm = owner.alarm;
      if (alarm == null) {
        alarm = new Alarm(owner.system.waits);
        owner.alarm = alarm;
      }
      alarm.park(blocker, deadline);
    }
  }

  AdaptiveSpin spin() {
    if (spin == null) {
      spin = new AdaptiveSpin();
    }
    return spin;
  }

  void stopAlarm() {
    Alarm current = alarm;
    if (current != null) {
      current.cancel();
    }
  }

  boolean hasAlarmSet() {
    Alarm current = alarm;
    return current != null && current.isSet();
  }

  boolean runsOn(Thread current) {
    return current.equals(thread);
  }

  Optional<Thread> thread() {
    return Optional.ofNullable(thread);
  }

  /** Marks the process idle. Returns false if the caller must keep running it. */
  boolean tryIdle() {
    phase = suspended ? SUSPENDED : IDLE;
    if (suspended) {
      return true;
    }
    if (PHASE.compareAndSet(this, SUSPENDED, ACTIVE)) {
      return false;
    }
    boolean hasMessages = exited == null && !mailbox.isEmpty();
    return !(hasMessages && PHASE.compareAndSet(this, IDLE, ACTIVE));
  }

  /** Whether it runs or is scheduled to run. */
  boolean isActive() {
    return phase == ACTIVE;
  }

  void stayActive() {
    phase = ACTIVE;
  }

  boolean isSuspended() {
    return suspended;
  }

  void suspend() {
    suspended = true;
    PHASE.compareAndSet(this, IDLE, SUSPENDED);
  }

  void resume() {
    suspended = false;
    if (PHASE.compareAndSet(this, SUSPENDED, ACTIVE)) {
      runner.schedule(this, false);
    } else {
      // The runner may have written IDLE, then seen the suspension and left messages queued.
      wake(false);
    }
  }

  void traceTo(@Nullable Consumer<TraceEvent> target) {
    tracer = target;
  }

  boolean isTraced() {
    return tracer != null;
  }

  void trace(TraceEvent event) {
    Consumer<TraceEvent> target = tracer;
    if (target != null) {
      system.guarded("tracer", () -> target.accept(event));
    }
  }

  @Nullable Executor executor() {
    return executor;
  }

  void sendThrough(Executor executor) {
    this.executor = executor;
  }

  @Nullable Boundary boundary() {
    return boundary;
  }

  void setBoundary(Boundary boundary) {
    this.boundary = boundary;
  }

  void markInherited() {
    isInherited = true;
  }

  boolean isInherited() {
    return isInherited;
  }

  synchronized boolean trapExits(boolean trap) {
    boolean before = trapsExits;
    trapsExits = trap;
    return before;
  }

  boolean trapsExits() {
    return trapsExits;
  }

  /** Marks the process dead and returns its relations, or empty if it was already dead. */
  synchronized Optional<Relations> die(ExitReason reason) {
    if (exited != null) {
      return Optional.empty();
    }
    exited = reason;
    Relations released = relations == null ? Relations.NONE : relations;
    relations = null;
    mailbox.close();
    Thread running = thread;
    if (running != null && !running.equals(Thread.currentThread())) {
      running.interrupt();
    }
    return Optional.of(released);
  }

  /** Changes the relations under the lock. Returns false if the process is dead. */
  synchronized boolean update(Consumer<Relations> change) {
    if (exited != null) {
      return false;
    }
    if (relations == null) {
      relations = new Relations();
    }
    change.accept(relations);
    return true;
  }

  /**
   * Accesses the relations under the lock. {@code action} may remove, but must not add or block.
   */
  synchronized <T> T withRelations(Function<Relations, T> action) {
    return action.apply(relations == null ? Relations.NONE : relations);
  }

  boolean addLink(Pid other) {
    return update(it -> it.addLink(other));
  }

  boolean isLinkedTo(Pid other) {
    return withRelations(it -> it.links().containsKey(other));
  }

  boolean removeLink(Pid other) {
    return withRelations(it -> it.links().remove(other) != null);
  }

  /** If the other was killed in its unlink, the link breaks: a watch may count on its signal. */
  void unlinkedBy(ProcessCell other) {
    ExitReason reason;
    synchronized (this) {
      reason = other.exited;
      if (reason == null || !trapsExits) {
        removeLink(other.pid);
        return;
      }
    }
    var unused = linkBroken(other.pid, reason);
  }

  /** Retargets a monitor by name. Returns empty for other monitors and removed ones. */
  Optional<MonitorTarget> moveMonitor(Ref ref, @Nullable ProcessCell to) {
    return withRelations(
        it -> {
          MonitorTarget current = it.monitors().get(ref);
          if (current == null || !(current.object() instanceof Named)) {
            return Optional.empty();
          }
          var moved = new MonitorTarget(current.object(), to, false);
          it.addMonitor(ref, moved);
          return Optional.of(moved);
        });
  }

  /** Adds a watcher, or returns the exit reason if the process is dead. */
  Optional<ExitReason> addWatcher(Object key, Object watcher) {
    boolean added = update(it -> it.addWatcher(key, watcher));
    return added ? Optional.empty() : Optional.of(reasonAfterExit());
  }

  void removeWatcher(Object key) {
    var unused = withRelations(it -> it.watchers().remove(key) != null);
  }

  // The following methods check a relation and append its message atomically. So no message arrives
  // after a successful demonitor, unlink or unalias.

  void monitorFired(Ref ref, ExitReason reason) {
    boolean queued;
    synchronized (this) {
      MonitorTarget watched = relations == null ? null : relations.monitors().remove(ref);
      if (relations == null || watched == null) {
        return;
      }
      ExitOrigin.onSeen(relations, reason);
      queued = mailbox.offer(new Signal.Down(ref, watched.object(), reason)) == Mailbox.Offer.TAKEN;
    }
    if (queued) {
      wake(false);
    }
  }

  /** Removes a link. Returns true if it existed and this process does not trap exits. */
  boolean linkBroken(Pid other, ExitReason reason) {
    synchronized (this) {
      if (relations == null || relations.links().remove(other) == null) {
        return false;
      }
      ExitOrigin.onSeen(relations, reason);
      if (!trapsExits) {
        return true;
      }
      mailbox.offer(new Signal.Exit(other, reason, true));
    }
    wake(false);
    return false;
  }

  /** Returns {@code CLOSED} if the alias has been revoked. */
  Mailbox.Offer offerBy(Alias alias, boolean once, Object body) {
    Mailbox.Offer offer;
    synchronized (this) {
      if (relations == null || !relations.aliases().containsKey(alias)) {
        return Mailbox.Offer.CLOSED;
      }
      if (once) {
        relations.aliases().remove(alias);
      }
      // An alias for one message waits for a reply, which is never refused.
      offer = once ? mailbox.offer(body) : mailbox.offerBounded(body, BACKLOG_MIN);
      if (offer == Mailbox.Offer.UNWEIGHED) {
        offer = backlog().offer(mailbox, body, 0, false);
      }
    }
    return offered(offer, false);
  }

  int mailboxLength() {
    return Math.max(0, mailbox.length());
  }

  ProcessInfo info() {
    String label = label();
    return withRelations(
        it ->
            new ProcessInfo(
                pid,
                label,
                status(),
                it.names().keys(),
                it.links().keys(),
                it.monitors().size(),
                it.watchers().size(),
                mailboxLength(),
                runner.handled(),
                runner.busyNanos(),
                trapsExits,
                ancestors(),
                runner.callers(),
                Optional.ofNullable(runner.current()).map(Request::body)));
  }

  private ProcessInfo.Status status() {
    if (!isAlive()) {
      return ProcessInfo.Status.EXITED;
    }
    if (suspended) {
      return ProcessInfo.Status.SUSPENDED;
    }
    return phase == IDLE ? ProcessInfo.Status.WAITING : ProcessInfo.Status.RUNNING;
  }
}
