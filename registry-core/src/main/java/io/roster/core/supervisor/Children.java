package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The children of one supervisor in start order. Confined to the supervisor. */
final class Children {

  /*
   * A successful start sends the supervisor no message. Every lookup checks for it instead, so
   * callers never see a running child as STARTING.
   */

  /** How long a request waits for restarts in progress, in total. */
  static final Duration RESTART_WAIT = Duration.ofMillis(100);

  /** After such a wait times out, requests do not wait for this long. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final boolean hasUniqueIds;
  private final Map<String, Child> byId = new HashMap<>();
  private final Map<Pid, Child> byPid = new HashMap<>();

  /** Restarting and standby children by their last pid. */
  private final Map<Pid, Child> restarting = new HashMap<>();

  /** Standby children by the monitor on their name's holder. */
  private final Map<Ref, Child> standingBy = new HashMap<>();

  /** The number of dynamic standby children for each name, in any status. */
  private final Map<StartName, Integer> standbyNames = new HashMap<>();

  final Takeovers takeovers = new Takeovers();

  private final Set<Child> significant = new HashSet<>();

  private @Nullable Child first;
  private @Nullable Child last;
  private int size;

  private long waitsFromNanos = System.nanoTime();

  private final RestartRule.History history = new RestartRule.History();

  Children(boolean hasUniqueIds) {
    this.hasUniqueIds = hasUniqueIds;
  }

  void add(Child child) {
    if (hasUniqueIds) {
      byId.put(child.id(), child);
    } else if (child.policy().standsBy()) {
      standbyNames.merge(child.name(), 1, Integer::sum);
    }
    if (child.policy().significant()) {
      significant.add(child);
    }
    child.earlier = last;
    if (last == null) {
      first = child;
    } else {
      last.later = child;
    }
    last = child;
    size++;
  }

  void remove(Child child) {
    if (!holds(child)) {
      return;
    }
    byId.remove(child.id(), child);
    child.pid().ifPresent(byPid::remove);
    if (child.policy().standsBy()) {
      standbyNames.computeIfPresent(child.name(), (name, count) -> count == 1 ? null : count - 1);
    }
    significant.remove(child);
    removeRestarting(child);
    if (child.earlier == null) {
      first = child.later;
    } else {
      child.earlier.later = child.later;
    }
    if (child.later == null) {
      last = child.earlier;
    } else {
      child.later.earlier = child.earlier;
    }
    child.earlier = null;
    child.later = null;
    size--;
  }

  boolean holds(Child child) {
    return child.earlier != null || child.equals(first);
  }

  Optional<Child> byId(String id) {
    return refresh(byId.get(id));
  }

  Optional<Child> byPid(Pid pid) {
    return refresh(byPid.get(pid));
  }

  /** Finds a child by its pid or, during a restart, by its last pid. */
  Optional<Child> byLastPid(Pid pid, Consumer<Child> onFailure) {
    Optional<Child> found = byPid(pid);
    Child restarted = restarting.get(pid);
    if (found.isPresent() || restarted == null) {
      return found;
    }
    awaitRestart(restarted, onFailure);
    return refresh(restarted).filter(child -> child.equals(restarting.get(pid)));
  }

  private Optional<Child> refresh(@Nullable Child child) {
    if (child != null) {
      Pid started = child.startedMeanwhile();
      if (started != null) {
        child.answered();
        runs(child, started);
      }
    }
    return Optional.ofNullable(child);
  }

  void runs(Child child, Pid pid) {
    removeRestarting(child);
    indexByPid(child, pid);
    child.running(pid);
  }

  void indexByPid(Child child, Pid pid) {
    byPid.put(pid, child);
  }

  void removePid(Pid pid) {
    byPid.remove(pid);
  }

  void restarts(Child child) {
    child.former().ifPresent(pid -> restarting.put(pid, child));
  }

  void removeRestarting(Child child) {
    if (!restarting.isEmpty()) {
      child.former().ifPresent(restarting::remove);
    }
  }

  /** Whether another dynamic standby child has or wants the same name. */
  boolean hasTwin(Child child) {
    return standbyNames.getOrDefault(child.name(), 0) > 1;
  }

  void standsBy(Ref holder, Child child) {
    standingBy.put(holder, child);
  }

  void removeStandby(Ref holder) {
    standingBy.remove(holder);
  }

  Optional<Child> standingBy(Ref holder) {
    return Optional.ofNullable(standingBy.get(holder));
  }

  int size() {
    return size;
  }

  List<Child> inOrder() {
    var all = new ArrayList<Child>(size);
    for (Child at = first; at != null; at = at.later) {
      refresh(at).ifPresent(all::add);
    }
    return all;
  }

  /**
   * Waits briefly for restarts in progress. The callback gets each child that did not start, and
   * may remove it.
   */
  void awaitRestarts(Consumer<Child> onFailure) {
    if (!restarting.isEmpty()) {
      await(List.copyOf(restarting.values()), onFailure);
    }
  }

  void awaitRestart(Child child, Consumer<Child> onFailure) {
    await(List.of(child), onFailure);
  }

  private void await(List<Child> restarts, Consumer<Child> onFailure) {
    long now = System.nanoTime();
    boolean waits = now - waitsFromNanos >= 0;
    long end = waits ? now + RESTART_WAIT.toNanos() : now;
    for (Child child : restarts) {
      if (!child.awaitRestart(end) && waits) {
        waitsFromNanos = end + PAUSE.toNanos();
      }
      if (child.failedRestart().isPresent()) {
        onFailure.accept(child);
      } else {
        var unused = refresh(child);
      }
    }
  }

  boolean isSignificantLeft() {
    return significant.stream().anyMatch(child -> !child.is(ChildInfo.Status.DOWN));
  }

  ChildCounts counts(ProcessSystem system) {
    int active = 0;
    int supervisors = 0;
    for (Child child : inOrder()) {
      boolean runs = child.is(ChildInfo.Status.RUNNING) || child.is(ChildInfo.Status.STOPPING);
      active += runs && child.pid().filter(system::isAlive).isPresent() ? 1 : 0;
      supervisors += child.policy().type() == ChildType.SUPERVISOR ? 1 : 0;
    }
    return new ChildCounts(size, active, supervisors, size - supervisors);
  }

  /** Records a restart. Returns false if it exceeds the limit. */
  boolean mayRestart(Child child, long now, RestartLimit limit) {
    child.countedAtNanos = now;
    return history.add(now, limit);
  }

  /** Ends the child's restart, which then does not count towards the limit. */
  void cancelRestart(Child child) {
    removeRestarting(child);
    if (child.countedAtNanos != null) {
      history.remove(child.countedAtNanos);
      child.countedAtNanos = null;
    }
  }
}
