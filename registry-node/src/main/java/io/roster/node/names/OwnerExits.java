package io.roster.node.names;

import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.LingeringHook;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.signal.ExitReason;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.PacedTasks;
import io.roster.node.names.internal.engine.TableEngine;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.table.NameSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Releases the names of local processes that have exited. Lookups miss them at once.
 *
 * <p>A mass exit must not fill the queue of the names thread, where requests would wait behind it.
 * So most of it waits in a backlog, and a request for one of its names releases that name first.
 */
final class OwnerExits implements LingeringHook {
  /** The most exits that a request can find before it in the thread's queue. */
  static final int QUEUED_MAX = 256;

  private static final Duration MOVE_DELAY = Duration.ofMillis(500);

  private static final int NAMES_PER_STEP = 1_000;

  /** Owners with more names than this are released in steps. */
  private static final int FEW_NAMES = 16;

  private final Consumer<ProcessName> hurryLease;

  private final NamesContext context;
  private final TableEngine table;
  private final NameEngine engine;
  private final NameHistory history;
  private final LockOwners locks;

  /** The exits that later requests may overtake. There is at most one for each owner. */
  private final Map<Pid, ExitReason> delayed = new ConcurrentHashMap<>();

  /** The further names that workers have got. A set is changed only inside the map's methods. */
  private final Map<Pid, Set<ProcessName>> ofWorkers = new ConcurrentHashMap<>();

  /** Confined to the names thread. */
  private final PacedTasks large;

  // Guarded by this.
  private final Deque<Pid> backlog = new ArrayDeque<>();
  private int queued;

  /** {@code hurryLease} frees a name whose lease has ended. */
  OwnerExits(
      NamesContext context,
      TableEngine table,
      NameEngine engine,
      NameHistory history,
      Consumer<ProcessName> hurryLease) {
    this.context = context;
    this.table = table;
    this.engine = engine;
    this.history = history;
    locks = LockOwners.of(context.system);
    this.hurryLease = hurryLease;
    large = new PacedTasks(context.part, NAMES_PER_STEP, Long.MAX_VALUE);
    context.table.followExitBacklog(() -> !delayed.isEmpty());
  }

  /**
   * A moved process keeps its names briefly, so that other nodes learn of its successor first. Its
   * messages are forwarded meanwhile. A worker does not, because its successor registers them
   * again.
   */
  @Override
  public void onExit(Pid pid, ExitReason reason) {
    ofWorkers.remove(pid);
    if (reason instanceof ExitReason.Moved && !ProcessRuntime.of(context.system).isWorker(pid)) {
      var _ = context.part.timers().after(MOVE_DELAY, () -> release(pid, reason));
    } else {
      release(pid, locks.reasonBehind(pid, reason));
    }
  }

  /** A local process has got a name. Thread-safe. */
  void onRegistered(ProcessName name, Pid pid) {
    if (ProcessRuntime.of(context.system).isWorker(pid)) {
      ofWorkers.compute(
          pid,
          (_, known) -> {
            Set<ProcessName> names = known == null ? new HashSet<>() : known;
            names.add(name);
            return context.system.isAlive(pid) ? names : null;
          });
    }
  }

  @Override
  public boolean hasWorkFor(Pid worker) {
    return ofWorkers.computeIfPresent(worker, this::withoutLost) != null;
  }

  /** Drops the names before the first that the process has. Null if it has none. */
  private @Nullable Set<ProcessName> withoutLost(Pid pid, Set<ProcessName> names) {
    for (var all = names.iterator(); all.hasNext(); all.remove()) {
      if (context.replica.whereis(all.next()).equals(Optional.of(pid))) {
        return names;
      }
    }
    return null;
  }

  private void release(Pid pid, ExitReason reason) {
    context.replica.table.hide(pid);
    boolean holdsLock = !locks.ownerBehind(pid).equals(pid);
    synchronized (this) {
      if (queued < QUEUED_MAX) {
        queued++;
        queue(() -> releaseAll(pid, reason));
        return;
      }
      delayed.put(pid, reason);
      if (holdsLock) {
        backlog.addFirst(pid); // its waiters ask for nothing until they see the release
      } else {
        backlog.addLast(pid);
      }
    }
  }

  private void queue(Runnable exit) {
    context.part.execute(
        () -> {
          try {
            exit.run();
          } finally {
            queueNext();
          }
        });
  }

  private synchronized void queueNext() {
    Pid next = backlog.poll();
    if (next == null) {
      queued--;
    } else {
      queue(() -> Optional.ofNullable(delayed.remove(next)).ifPresent(it -> releaseAll(next, it)));
    }
  }

  private void releaseAll(Pid pid, ExitReason reason) {
    NameSet names = table.namesOf(pid);
    if (names.size() <= FEW_NAMES) {
      finish(pid, reason);
      return;
    }
    delayed.put(pid, reason);
    if (names.size() > NAMES_PER_STEP) {
      var batches = Iterators.partition(names.stream().iterator(), NAMES_PER_STEP);
      for (int left = names.size(); left > NAMES_PER_STEP; left -= NAMES_PER_STEP) {
        large.addBatch(NAMES_PER_STEP, () -> releaseSome(pid, reason, batches.next()));
      }
    }
    large.addBatch(NAMES_PER_STEP, () -> finishDelayed(pid)); // each owner takes a whole step
  }

  /** Does nothing if a request has finished the exit. */
  private void finishDelayed(Pid pid) {
    ExitReason reason = delayed.remove(pid);
    if (reason != null) {
      finish(pid, reason);
    }
  }

  private void releaseSome(Pid pid, ExitReason reason, List<ProcessName> names) {
    history.exited(
        pid,
        reason,
        () -> names.forEach(it -> table.handle(new NamesInput.Unregister(0, it, pid))));
  }

  private void finish(Pid pid, ExitReason reason) {
    try {
      history.exited(pid, reason, () -> engine.handle(new NamesInput.Exited(pid)));
    } finally {
      context.replica.table.unhide(pid);
    }
  }

  /** Passes an input to the engine, after the exits that it depends on. On the names thread. */
  void handleAfterExits(NamesInput.Common input) {
    switch (input) {
      case NamesInput.Register it -> hurry(it.name());
      case NamesInput.Unregister it -> hurry(it.name());
      case NamesInput.Received(_, NamesMessage.Verify(var all)) ->
          all.forEach(it -> hurry(it.name()));
      case NamesInput.Received(_, NamesMessage.Doubt it) -> hurry(it.claim().name());
      case NamesInput.Received(_, NamesMessage.Contest(var all)) ->
          all.forEach(it -> hurry(it.claim().name()));
      case NamesInput.Received(_, NamesMessage.ConfirmNode _) when !delayed.isEmpty() -> {
        return; // It asks about all exits so far, and the peer repeats it.
      }
      default -> {}
    }
    engine.handle(input);
  }

  /**
   * Releases the name now if its owner's exit or its lease's end is delayed. On the names thread.
   */
  void hurry(ProcessName name) {
    hurryLease.accept(name);
    if (delayed.isEmpty()) {
      return;
    }
    Pid owner =
        context
            .replica
            .table
            .claimOf(name.value(), context.system.node())
            .map(Claim::owner)
            .orElse(null);
    ExitReason reason = owner == null ? null : delayed.get(owner);
    if (owner == null || reason == null) {
      return;
    }
    if (table.namesOf(owner).size() > NAMES_PER_STEP) {
      releaseSome(owner, reason, List.of(name));
    } else {
      finishDelayed(owner);
    }
  }
}
