package io.roster.node.names.internal;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.conflict.LockOwners;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Says whether a local process with several names or locks survives its conflicts. One loss stops
 * it, so it must not win a name before that is known.
 */
final class Claimants {
  enum Fate {
    /**
     * It has a lock in a conflict, is losing a fenced claim, or is expected to exit or lose soon.
     */
    IN_DOUBT,
    /** It survives only if the older claimants of its names do not. */
    AWAITS_RIVALS,
    SURVIVES,
    /**
     * It has lost a conflict, and is killed unless it exits first. A lease ends at its next
     * renewal.
     */
    STOPS
  }

  /** The processes whose fate may have changed. */
  final SequencedSet<Pid> changed = new LinkedHashSet<>();

  private final TableState state;

  /** The conflicts that decide a fate, and how many of them each process has. */
  private final Map<ProcessName, Open> open = new HashMap<>();

  private final Multiset<Pid> openFirst = HashMultiset.create();
  private final Multiset<Pid> openNames = HashMultiset.create();

  private final Map<Pid, Long> doubtedUntilNanos = new LinkedHashMap<>();
  private final Set<Pid> stopping = new HashSet<>();
  private LockOwners locks = new LockOwners();
  private long graceNanos;

  Claimants(TableState state) {
    this.state = state;
  }

  void followLocks(LockOwners owners, Duration grace) {
    locks = owners;
    graceNanos = TimeUnit.NANOSECONDS.convert(grace);
  }

  Fate fate(Pid process) {
    if (stopping.contains(process)) {
      return Fate.STOPS;
    }
    if (openFirst.contains(process) || doubtedUntilNanos.containsKey(process)) {
      return Fate.IN_DOUBT;
    }
    return openNames.contains(process) ? Fate.AWAITS_RIVALS : Fate.SURVIVES;
  }

  boolean hasSeveralClaims(Pid process) {
    return state.own.namesOf(process).size() + locks.locksOf(process) > 1;
  }

  boolean anyAwaitsRivals() {
    return !openNames.isEmpty();
  }

  /** Notes that a local claim has a rival. */
  void rivalled(Claim mine, boolean isAhead) {
    ProcessName name = mine.name();
    boolean decidesFirst = Claim.isLock(name) || mine.isFenced();
    var conflict = new Open(locks.ownerBehind(mine.owner()), isAhead, decidesFirst);
    boolean decidesFate = Claim.isLock(name) || (!isAhead && state.index.isByAge(name));
    if (!decidesFate || !hasSeveralClaims(conflict.process)) {
      settled(name);
    } else if (!conflict.equals(open.get(name))) {
      settled(name);
      open.put(name, conflict);
      countsOf(conflict).add(conflict.process);
    }
  }

  void settled(ProcessName name) {
    Open conflict = open.remove(name);
    if (conflict == null) {
      return;
    }
    if (conflict.decidesFirst && !conflict.isAhead) {
      // Even if the rival has ended first, the name store will find the token stale.
      // A worker that has lost its fenced claim is stopped by its shard.
      expectLoss(conflict.process, state.nowNanos + graceNanos);
    }
    if (countsOf(conflict).remove(conflict.process, 1) == 1) {
      changed.add(conflict.process);
    }
  }

  private Multiset<Pid> countsOf(Open conflict) {
    return conflict.decidesFirst ? openFirst : openNames;
  }

  /** Keeps the fate of a process in doubt until then, if it owns a local claim. */
  void expectLoss(Pid process, long untilNanos) {
    if (hasNames(process)) {
      doubtedUntilNanos.merge(process, untilNanos, (one, other) -> one - other > 0 ? one : other);
    }
  }

  /** Call it when the claim has left the table. The loss of a fenced claim stops no process. */
  void lost(Claim claim) {
    Pid process = locks.ownerBehind(claim.owner());
    if (!process.equals(claim.owner())) {
      // The owner of a lock is not killed if it traps the signal.
      expectLoss(process, state.nowNanos + graceNanos);
    } else if (!claim.isFenced() && hasNames(process)) {
      stops(process);
    }
  }

  /** The exit of the process must still be to come. */
  void stops(Pid process) {
    if (stopping.add(process)) {
      changed.add(process);
    }
  }

  private boolean hasNames(Pid process) {
    return state.own.namesOf(process).size() > 0;
  }

  void exited(Pid process) {
    stopping.remove(process);
    endDoubt(process);
  }

  void tick() {
    List.copyOf(Maps.filterValues(doubtedUntilNanos, it -> state.nowNanos - it >= 0).keySet())
        .forEach(this::endDoubt);
  }

  private void endDoubt(Pid process) {
    if (doubtedUntilNanos.remove(process) != null) {
      changed.add(process);
    }
  }

  private record Open(Pid process, boolean isAhead, boolean decidesFirst) {}
}
