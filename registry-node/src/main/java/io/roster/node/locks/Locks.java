package io.roster.node.locks;

import com.google.common.base.Ascii;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.node.locks.internal.LockHolder;
import io.roster.node.locks.internal.LockHolders;
import io.roster.node.locks.internal.LockHolders.Owned;
import io.roster.node.locks.internal.LockSide;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.node.names.internal.start.StartGate;
import io.roster.node.names.internal.turns.LineHost;
import io.roster.node.names.internal.turns.LineInput;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Locks with one holder in the whole cluster. Thread-safe.
 *
 * <p>A lock belongs to the calling process, or else to the calling thread, and is released when
 * that exits. It is reentrant.
 *
 * <p>A node that is cut off from the majority refuses locks, and loses those that it has before
 * another node gets them: a process exits with {@code QuorumLost}, and a thread must check {@link
 * HeldLock#isHeld}. With {@code NodeOptions.withLocksOnEverySide}, each side of a split can have a
 * holder instead. The lower token then loses in the heal, with {@code NameConflict}.
 *
 * <p>A leaving node waits for its holders, within the time of its stop.
 *
 * @see <a href="https://www.erlang.org/doc/apps/kernel/global.html#trans/2">global:trans</a>
 */
public final class Locks {

  /*
   * A lock is a global name, held by a small process on behalf of its owner. Ending that process
   * releases the lock and cancels a pending registration, so a timeout leaks nothing. The higher
   * token wins whatever resolver names use, because a fenced resource would refuse the other.
   */

  private static final int OWNER_CHARS_MAX = 200;

  private static final String STOPPING = "this node is stopping";
  private static final String LOST = "this node was cut off from the majority";

  private final ProcessSystem system;
  private final GlobalNames names;
  private final LockSide side;
  private final StartGate gate;
  private final LockHolders held;
  private final HeadStarts headStarts = new HeadStarts();

  private final LineHost lines;

  /** Wakes each waiter. */
  private final Set<Semaphore> alarms = ConcurrentHashMap.newKeySet();

  /** A held lock. {@code owner} describes the process or thread. */
  public record Info(String name, NodeName node, String owner, long token) {}

  /** Code that runs under a lock, on the caller's thread. */
  @FunctionalInterface
  public interface Action<T extends @Nullable Object, E extends Exception> {
    T run(HeldLock lock) throws E;
  }

  public Locks(ProcessSystem system, GlobalNames names) {
    this.system = system;
    this.names = names;
    side = LockSide.of(system);
    gate = StartGate.of(system);
    held = LockHolders.of(system);
    lines = LineHost.of(system);
    side.onChange(this::wakeAll);
    held.onRefusing(this::wakeAll);
  }

  private void wakeAll() {
    alarms.forEach(Semaphore::release);
  }

  /** Takes the lock if it is free. Waits for the name store, but not for another holder. */
  public LockResult<HeldLock> tryLock(String name) {
    return lock(name, Duration.ZERO);
  }

  /**
   * Takes the lock, waiting at most {@code timeout} behind those who came earlier. Zero means
   * {@link #tryLock}. A caller that repeats its wait within two seconds keeps its place.
   */
  public LockResult<HeldLock> lock(String name, Duration timeout) {
    var wanted =
        new Owned(
            new ProcessName(Claim.LOCK_PREFIX + new ProcessName(name)),
            system.current().isPresent() ? system.self() : Thread.currentThread());
    try {
      long startNanos = System.nanoTime();
      if (!gate.await(timeout.isPositive() ? timeout : StartGate.WAIT_MAX)) {
        return new LockResult.Unavailable<>("this node has not joined its cluster yet");
      }
      var result = acquire(wanted, timeout, timeout.isPositive() ? startNanos : System.nanoTime());
      if (result instanceof LockResult.Unavailable<?>(String reason)) {
        NodeCondition.of(system).onRefusal(reason);
      }
      return result;
    } catch (InterruptedException e) {
      throw system.interrupted("waiting for lock " + name);
    }
  }

  private LockResult<HeldLock> acquire(Owned wanted, Duration timeout, long startNanos)
      throws InterruptedException {
    if (side.isCutOff()) {
      return unavailable(LOST);
    }
    LockHolder holder = held.find(wanted);
    if (holder != null && !held.isClosed() && side.isHeld() && holder.reenter()) {
      return new LockResult.Acquired<>(new Acquisition(holder));
    }
    if (held.refuses(wanted)) {
      return new LockResult.Unavailable<>(STOPPING);
    }
    long nanos =
        TimeUnit.NANOSECONDS.convert(
            timeout.isPositive() ? timeout : gate.extend(names.options().registerTimeout()));
    long deadline = startNanos + nanos;
    if (holder != null && !holder.awaitExit(nanos)) {
      return new LockResult.Unavailable<>("the caller's last release still waits for the store");
    }
    return timeout.isPositive() ? await(wanted, deadline) : tryOnce(wanted, deadline);
  }

  /** Runs {@code action} under the lock and releases it, even if the action throws. */
  public <T extends @Nullable Object, E extends Exception> LockResult<T> withLock(
      String name, Duration timeout, Action<T, E> action) throws E {
    return switch (lock(name, timeout)) {
      case LockResult.Acquired<HeldLock>(HeldLock lock) -> {
        try (lock) {
          yield new LockResult.Acquired<>(action.run(lock));
        }
      }
      case LockResult.Busy<HeldLock> _ -> new LockResult.Busy<>();
      case LockResult.Unavailable<HeldLock>(String reason) -> new LockResult.Unavailable<>(reason);
    };
  }

  /** The locks that are held in the cluster, sorted by name. */
  public List<Info> list() {
    return names.lockClaims().stream()
        .map(
            claim ->
                new Info(
                    claim.name().value().substring(Claim.LOCK_PREFIX.length()),
                    claim.owner().nodeName(),
                    claim.metadata().getOrDefault(LockOwners.OWNER, ""),
                    names.token(claim.name().value(), claim.owner()).orElse(claim.epoch())))
        .sorted(Comparator.comparing(Info::name))
        .toList();
  }

  /** The processes that hold locks on behalf of their owners on this node. */
  public Set<Pid> holders() {
    return held.pids();
  }

  private LockResult<HeldLock> tryOnce(Owned wanted, long deadline) throws InterruptedException {
    if (headStarts.isOverdue(wanted.name())) {
      if (lines.table.hasWaiterOn(system.node(), wanted.name())) {
        return new LockResult.Busy<>();
      }
      headStarts.give(wanted.name(), deadline);
    }
    return attempt(wanted, deadline - System.nanoTime());
  }

  private LockResult<HeldLock> await(Owned wanted, long deadline) throws InterruptedException {
    LockResult<HeldLock> result = new LockResult.Busy<>();
    if (lines.table.isOpen(wanted.name())) {
      result = attempt(wanted, deadline - System.nanoTime());
    }
    return result instanceof LockResult.Acquired ? result : awaitTurn(wanted, deadline, result);
  }

  private LockResult<HeldLock> awaitTurn(Owned wanted, long deadline, LockResult<HeldLock> soFar)
      throws InterruptedException {
    LockResult<HeldLock> result = soFar;
    var alarm = new Semaphore(0);
    var hasTurn = new AtomicBoolean();
    alarms.add(alarm);
    long id =
        lines.join(
            wanted.name(),
            wanted.owner(),
            describe(wanted),
            () -> {
              hasTurn.set(true);
              alarm.release();
            });
    try {
      for (long left = deadline - System.nanoTime();
          left > 0;
          left = deadline - System.nanoTime()) {
        if (side.isCutOff()) {
          return unavailable(LOST);
        }
        if (held.refuses(wanted)) {
          return new LockResult.Unavailable<>(STOPPING);
        }
        if (hasTurn.getAndSet(false)) {
          result = attempt(wanted, left);
          if (result instanceof LockResult.Acquired
              || deadline - System.nanoTime() <= 0
              || (result instanceof LockResult.Unavailable && lacksRoom(wanted))) {
            return result;
          }
          lines.send(new LineInput.Missed(id));
        } else {
          var _ = alarm.tryAcquire(left, TimeUnit.NANOSECONDS);
          result = names.whereis(wanted.name()).isPresent() ? new LockResult.Busy<>() : result;
        }
      }
      return result;
    } finally {
      lines.quit(id, !(result instanceof LockResult.Acquired));
      alarms.remove(alarm);
    }
  }

  private LockResult<HeldLock> unavailable(String otherwise) {
    return new LockResult.Unavailable<>(side.obstacle().orElse(otherwise));
  }

  /** Waiting does not help then. */
  private boolean lacksRoom(Owned wanted) {
    var budget = NameBudget.of(system);
    return !budget.admits(wanted.name(), budget.growth(wanted.name(), metadataOf(wanted)));
  }

  private static Map<String, String> metadataOf(Owned wanted) {
    return Map.of(LockOwners.OWNER, describe(wanted));
  }

  private static String describe(Owned wanted) {
    return Ascii.truncate(wanted.owner().toString(), OWNER_CHARS_MAX, "…");
  }

  private LockResult<HeldLock> attempt(Owned wanted, long nanos) throws InterruptedException {
    Runnable onRelease = headStarts.onAttempt(wanted.name());
    var holder = LockHolder.start(system, side, wanted);
    LockResult<HeldLock> result = new LockResult.Busy<>();
    try {
      var metadata = metadataOf(wanted);
      result =
          switch (names
              .lockAsync(wanted.name(), holder.pid(), metadata)
              .get(nanos, TimeUnit.NANOSECONDS)) {
            case Registration.Registered _ -> granted(wanted, holder, onRelease);
            case Registration.AlreadyRegistered _ -> new LockResult.Busy<>();
            case Registration.Refused(var _, String reason) -> new LockResult.Unavailable<>(reason);
            case Registration.Unknown(var _, String reason) -> new LockResult.Unavailable<>(reason);
            case Registration.NotAlive _ -> unavailable(STOPPING);
          };
      return result;
    } catch (TimeoutException | ExecutionException _) {
      return new LockResult.Unavailable<>(side.silence());
    } finally {
      if (!(result instanceof LockResult.Acquired)) {
        holder.release();
      }
    }
  }

  private LockResult<HeldLock> granted(Owned wanted, LockHolder holder, Runnable onRelease) {
    OptionalLong token = names.token(wanted.name().value(), holder.pid());
    if (token.isEmpty()) {
      return new LockResult.Busy<>();
    }
    holder.granted(token.getAsLong(), onRelease);
    held.add(wanted, holder);
    lines.served(wanted.name(), wanted.owner());
    if (held.refuses(wanted)) {
      return new LockResult.Unavailable<>(STOPPING);
    }
    return holder.isAlive() && side.isHeld()
        ? new LockResult.Acquired<>(new Acquisition(holder))
        : new LockResult.Busy<>();
  }

  private final class Acquisition implements HeldLock {
    private final LockHolder holder;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Acquisition(LockHolder holder) {
      this.holder = holder;
    }

    @Override
    public long token() {
      return holder.token();
    }

    @Override
    public boolean isHeld() {
      boolean isHeld = !isClosed.get() && holder.isAlive() && side.isHeld() && !held.isClosed();
      if (isHeld) {
        holder.checks.checked();
      }
      return isHeld;
    }

    @Override
    public void close() {
      if (!isClosed.getAndSet(true)) {
        holder.close();
      }
    }

    @Override
    public String toString() {
      return "lock with token " + token();
    }
  }
}
