package io.roster.core.internal.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.WatchedNames;
import io.roster.core.internal.process.HeldKeys;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the children of a node's supervisors that wait for a name or for the quorum. The cost at
 * rest does not depend on their number. Thread-safe.
 *
 * <p>A release wakes the children of its name. No event tells when a registry stops refusing, so a
 * few of the refused children try again at each tick, in turns, and each success lets two more try.
 * The tick also checks the quorum once for all, because that depends on the clock too.
 */
public final class ChildWaits {

  public static final Duration TICK = Duration.ofSeconds(1);

  /** The refused children that try at each tick. */
  public static final int PROBES = 16;

  private final ProcessSystem system;
  private final NodeCondition condition;
  private final HeldKeys<Wait> bySupervisor;

  // Guarded by this. The timer runs while a set has a wait.
  private final SequencedSet<Wait> refused = new LinkedHashSet<>();
  private final SequencedSet<Wait> withoutQuorum = new LinkedHashSet<>();
  private @Nullable Scheduled timer;
  private long ticks;

  public static ChildWaits of(ProcessSystem system) {
    return system.extension(ChildWaits.class, () -> new ChildWaits(system));
  }

  private ChildWaits(ProcessSystem system) {
    this.system = system;
    condition = NodeCondition.of(system);
    bySupervisor = new HeldKeys<>(system, (wait, supervisor) -> wait.cancel());
  }

  /** Begins a wait that sends {@code message} once, at the first of the events that it is given. */
  public Wait begin(Pid supervisor, Object message) {
    var wait = new Wait(supervisor, message);
    if (!bySupervisor.add(wait, supervisor)) {
      wait.cancel();
    }
    return wait;
  }

  /** A child has got its name or found its holder, so the refusals may be over. */
  public void onProgress() {
    takeRefused(2).forEach(Wait::wake);
  }

  /** Each child tries at most once for each tick. */
  private synchronized List<Wait> takeRefused(int count) {
    var taken = new ArrayList<Wait>();
    while (taken.size() < count && !refused.isEmpty() && refused.getFirst().sinceTick < ticks) {
      taken.add(refused.removeFirst());
    }
    return taken;
  }

  private void tick() {
    boolean hasQuorum = condition.grantsLocks();
    var due = new ArrayList<Wait>();
    synchronized (this) {
      ticks++;
      due.addAll(takeRefused(PROBES));
      if (hasQuorum) {
        due.addAll(withoutQuorum);
        withoutQuorum.clear();
      }
      stopTimer();
      updateTimer();
    }
    due.forEach(Wait::wake);
  }

  private void updateTimer() {
    if (refused.isEmpty() && withoutQuorum.isEmpty()) {
      stopTimer();
    } else if (timer == null) {
      timer = system.timers().after(TICK, this::tick);
    }
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  /** The wait of one child. It ends with its supervisor. */
  public final class Wait implements Scheduled {

    private final Pid supervisor;
    private final Object message;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile Runnable unsubscribe = () -> {};

    /** Guarded by the outer object. */
    private long sinceTick;

    private Wait(Pid supervisor, Object message) {
      this.supervisor = supervisor;
      this.message = message;
    }

    /** Look up the name afterwards, because the release may have come first. */
    public void untilRelease(WatchedNames registry, ProcessName name) {
      unsubscribe = registry.onRelease(name, this::wake);
      if (isOver.get()) {
        unsubscribe.run();
      }
    }

    /** For a name that seems free, but was not granted. */
    public void untilRetry() {
      join(condition.obstacle().isPresent() ? withoutQuorum : refused);
    }

    public void untilQuorum() {
      join(withoutQuorum);
    }

    private void join(SequencedSet<Wait> queue) {
      synchronized (ChildWaits.this) {
        if (!isOver.get()) {
          sinceTick = ticks;
          queue.add(this);
          updateTimer();
        }
      }
    }

    private void wake() {
      if (cancel()) {
        system.inform(supervisor, message);
      }
    }

    @Override
    public boolean cancel() {
      if (isOver.getAndSet(true)) {
        return false;
      }
      unsubscribe.run();
      bySupervisor.remove(this, supervisor);
      synchronized (ChildWaits.this) {
        refused.remove(this);
        withoutQuorum.remove(this);
        updateTimer();
      }
      return true;
    }
  }
}
