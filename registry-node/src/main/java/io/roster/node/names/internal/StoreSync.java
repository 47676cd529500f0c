package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs store operations and keeps the store consistent with the owners: writes local claims back,
 * releases ended claims and removes stale records. Retries failed operations.
 */
final class StoreSync {

  /** Registrations queue behind these operations. */
  private static final int IN_FLIGHT_MAX = 1_000;

  private static final int VERIFYING_MAX = 5_000;

  /** The rows that a tick examines for a repair, and for the routine write-back. */
  private static final int STEP_ROWS = 2_000;

  /** The routine's pause for each row of a step. Rare, large steps fill the store's batches. */
  private static final long ROUTINE_ROW_NANOS = 1_000_000L;

  private static final long ROUTINE_NANOS = 60_000_000_000L;

  private static final int REPAIRS_MAX = 100;
  private static final long PAUSE_NANOS = 500_000_000L;
  private static final int RELEASE_ATTEMPTS_MAX = 60;

  /** How long releases wait for the end of a mass exit. */
  private static final long YIELD_NANOS = 30_000_000_000L;

  private final TableState state;
  private final int inFlightMax;
  private final Map<Long, Consumer<StoreAnswer>> callbacks = new HashMap<>();

  /** Local registrations that the store may have granted already. They count as valid. */
  final Set<RegistrationId> taking = new HashSet<>();

  private final SequencedMap<ProcessName, Set<RegistrationId>> toWrite = new LinkedHashMap<>();
  private final SequencedMap<Registered, Integer> toRelease = new LinkedHashMap<>();
  private final ReleaseBacklog backlog = new ReleaseBacklog();
  private final Set<Registered> verifying = new HashSet<>();
  private Iterator<ClaimRow> repairRows = Collections.emptyIterator();
  private final List<Predicate<ProcessName>> repairs = new ArrayList<>();
  private Iterator<ClaimRow> routineRows = Collections.emptyIterator();
  private long lastScanNanos;
  private long routineDueNanos;

  private long lastTicket;
  private int writing;
  private long pausedUntilNanos;
  private boolean paused;

  /** Whether many exits wait for the names thread. */
  BooleanSupplier hasExitBacklog = () -> false;

  /** The last time at which none did. */
  private long calmNanos;

  StoreSync(TableState state) {
    lastScanNanos = state.nowNanos;
    calmNanos = state.nowNanos;
    this.state = state;
    inFlightMax = state.limits.of(IN_FLIGHT_MAX, 8);
  }

  boolean isIdle() {
    return toWrite.isEmpty()
        && toRelease.isEmpty()
        && writing == 0
        && backlog.isEmpty()
        && !repairRows.hasNext()
        && !routineRows.hasNext();
  }

  void submit(StoreOperation operation, Consumer<StoreAnswer> callback) {
    callbacks.put(++lastTicket, callback);
    state.outbox.effect(new NamesEffect.Submit(lastTicket, operation));
  }

  void completed(long ticket, StoreAnswer answer) {
    var callback = callbacks.remove(ticket);
    if (callback != null) {
      callback.accept(answer);
    }
  }

  boolean isValid(Registered local) {
    return state.own.holds(local.name(), local.id()) || taking.contains(local.id());
  }

  void writeBack(ProcessName name) {
    toWrite.putIfAbsent(name, Set.of());
  }

  void writeBack(ProcessName name, Set<RegistrationId> over) {
    toWrite.put(name, over);
  }

  /** Starts to write back the local claims that match any of the filters. */
  void repair(List<Predicate<ProcessName>> filters) {
    if (state.own.ownerCount() == 0) {
      return;
    }
    if (!repairRows.hasNext()) {
      repairs.clear();
    }
    repairs.addAll(filters);
    if (repairs.size() > state.limits.of(REPAIRS_MAX, 1)) {
      repairs.clear();
      repairs.add(_ -> true);
    }
    repairRows = state.index.table.rows().iterator();
  }

  /** Whether {@link #stepRepair} would make progress. */
  boolean canRepair() {
    return repairRows.hasNext() && toWrite.size() < inFlightMax && !state.isBusy();
  }

  void stepRepair() {
    if (canRepair()) {
      writeBack(
          repairRows,
          state.limits.of(STEP_ROWS, 1),
          name -> repairs.stream().anyMatch(it -> it.test(name)));
    }
  }

  /**
   * Writes all local claims back and scans the store, in case a loss went unnoticed. It starts
   * every minute, but a large table takes longer, so that the load does not grow with it.
   */
  void stepRoutine() {
    if (!routineRows.hasNext()
        && state.nowNanos - lastScanNanos >= ROUTINE_NANOS
        && !state.isBusy()) {
      lastScanNanos = state.nowNanos;

      state.outbox.effect(new NamesEffect.Scan());
      routineRows = state.index.table.rows().iterator();
      routineDueNanos = state.nowNanos;
    }
    if (state.nowNanos - routineDueNanos >= 0) {
      int rows = state.limits.of(STEP_ROWS, 1);
      routineDueNanos = state.nowNanos + rows * ROUTINE_ROW_NANOS;
      writeBack(routineRows, rows, _ -> true);
    }
  }

  private void writeBack(Iterator<ClaimRow> rows, int count, Predicate<ProcessName> filter) {
    for (int i = 0; i < count && rows.hasNext(); i++) {
      rows.next().claimOf(state.self).map(Claim::name).filter(filter).ifPresent(this::writeBack);
    }
  }

  /**
   * Releases a local claim. Its last epoch must reach the store first, or the next could be lower.
   */
  void release(Claim claim) {
    Set<RegistrationId> over = toWrite.remove(claim.name());
    if (over != null) {
      write(claim, over);
    }
    if (state.awaited.postpone(claim.name(), claim.id())) {
      return;
    }
    // A release can wait, because a registration overwrites a record that has ended.
    if (writing < inFlightMax && !yieldsToExits()) {
      writing++;
      release(new Registered(claim.name(), claim.id()), 1, () -> writing--);
    } else {
      releaseLater(claim.name(), claim.id());
    }
  }

  /** Lookups do not depend on the store, so the peers learn of a mass exit first. */
  private boolean yieldsToExits() {
    if (!hasExitBacklog.getAsBoolean()) {
      calmNanos = state.nowNanos;
      return false;
    }
    return state.nowNanos - calmNanos < YIELD_NANOS;
  }

  /** For releases that come in masses and that nobody waits for. */
  void releaseLater(ProcessName name, RegistrationId id) {
    if (toRelease.size() < state.limits.of(IN_FLIGHT_MAX, 1)) {
      toRelease.putIfAbsent(new Registered(name, id), 0);
    } else {
      backlog.add(name, id);
    }
  }

  void release(ProcessName name, RegistrationId id) {
    release(new Registered(name, id), 1, () -> {});
  }

  /**
   * Releases an abandoned registration that the store may have granted, and restores the claim that
   * it may have replaced.
   */
  void rollBack(ProcessName name, RegistrationId id) {
    release(name, id);
    var winner = state.index.winner(name);
    // If this fails, the owner's next write-back restores the claim.
    winner.ifPresent(claim -> submit(new StoreOperation.WriteBack(claim, Set.of(id)), _ -> {}));
  }

  /** Releases scanned records that have no owner. */
  void scanned(List<StoredName.Held> held) {
    for (var one : held) {
      var claim = one.claim();
      var registered = new Registered(claim.name(), claim.id());
      switch (state.peers.status(claim.owner().node())) {
        case SELF -> {
          if (!isValid(registered)) {
            release(claim.name(), claim.id());
          }
        }
        case GONE -> release(claim.name(), claim.id());
        case REACHABLE -> verifyIfUnknown(claim, registered);
        case UP, UNKNOWN -> {}
      }
    }
  }

  private void verifyIfUnknown(Claim claim, Registered registered) {
    boolean known = state.index.of(claim.name()).stream().anyMatch(c -> c.id().equals(claim.id()));
    if (!known && verifying.size() < state.limits.of(VERIFYING_MAX, 2)) {
      verifying.add(registered);
      state.outbox.verify(claim.owner().node(), registered);
    }
  }

  void verified(Registered registered, boolean valid) {
    if (verifying.remove(registered) && !valid) {
      release(registered.name(), registered.id());
      if (state.own.claim(registered.name()).isPresent()) {
        writeBack(registered.name(), Set.of(registered.id()));
      }
    }
  }

  /** Submits waiting operations, unless the store has just failed. */
  void proceed() {
    boolean mayRelease = !yieldsToExits();
    while (!backlog.isEmpty() && toRelease.size() < state.limits.of(IN_FLIGHT_MAX, 1)) {
      backlog.take().forEach(it -> toRelease.putIfAbsent(it, 0));
    }
    // Refilling only when half have returned makes the store's batches larger.
    if ((toWrite.isEmpty() && toRelease.isEmpty())
        || writing > inFlightMax / 2
        || state.isBusy()
        || (paused && state.nowNanos - pausedUntilNanos < 0)) {
      return;
    }
    paused = false;
    while (writing < inFlightMax && !toWrite.isEmpty()) {
      var next = toWrite.pollFirstEntry();
      state.own.claim(next.getKey()).ifPresent(claim -> write(claim, next.getValue()));
    }
    while (mayRelease && writing < inFlightMax && !toRelease.isEmpty()) {
      var next = toRelease.pollFirstEntry();
      writing++;
      release(next.getKey(), next.getValue() + 1, () -> writing--);
    }
  }

  void expireVerifications() {
    verifying.clear();
  }

  private void write(Claim claim, Set<RegistrationId> over) {
    writing++;
    submit(
        new StoreOperation.WriteBack(claim, over),
        answer -> {
          writing--;
          written(claim, over, answer);
        });
  }

  private void written(Claim claim, Set<RegistrationId> over, StoreAnswer answer) {
    if (!state.own.holds(claim.name(), claim.id())) {
      // The claim ended during the write.
      release(claim.name(), claim.id());
      return;
    }
    var current = state.own.claim(claim.name()).orElseThrow();
    switch (answer) {
      case StoreAnswer.Granted(Claim stored) -> {
        if (stored.epoch() > current.epoch()
            && Claim.isLock(claim.name())
            && !isRaisedByFormerHost(current, stored)) {
          // Another process has held the lock since, so this token is stale.
          Optional<Claim> rival =
              state.index.winner(claim.name()).filter(it -> !it.equals(current));
          state.lose(current, rival.orElse(stored));
          release(claim.name(), claim.id());
        } else if (stored.epoch() > current.epoch()) {
          holdStored(current.withEpoch(stored.epoch()));
        }
      }
      case StoreAnswer.Ended(RegistrationId _, long epoch) -> {
        state.hold(state.raised(current, epoch + 1));
        writeBack(claim.name(), over);
      }
      case StoreAnswer.Taken(Claim holder) -> takenBy(holder, current);
      case StoreAnswer.Unavailable _, StoreAnswer.Indeterminate _ -> {
        toWrite.putIfAbsent(claim.name(), over);
        pause();
      }
      case StoreAnswer.Released() -> throw new IllegalStateException("invariant: not a release");
    }
  }

  /** Holds a claim whose epoch the store has raised by one step, which may be another's token. */
  void holdStored(Claim stored) {
    Claim mine = stored.withEpoch(state.epochFrom(stored, stored.epoch()));
    state.hold(mine);
    if (mine.epoch() > stored.epoch()) {
      writeBack(mine.name());
    }
  }

  /** A lease's former host raises the epoch too, until it learns of the adoption. */
  private boolean isRaisedByFormerHost(Claim current, Claim stored) {
    return state.index.table.reservations.of(current.name().value()).isPresent()
        && current.epoch() > state.index.table.tokenOf(current)
        && !Tokens.hasPassedAnotherGrant(current.epoch(), stored.epoch());
  }

  /**
   * Overwrites a stale record. If its claim is still valid, {@link Disputes} resolves the conflict.
   */
  private void takenBy(Claim holder, Claim mine) {
    switch (state.peers.status(holder.owner().node())) {
      case SELF, GONE -> writeBack(mine.name(), Set.of(holder.id()));
      case REACHABLE -> verifyIfUnknown(holder, new Registered(holder.name(), holder.id()));
      case UP, UNKNOWN -> {}
    }
  }

  private void release(Registered registered, int attempt, Runnable done) {

    submit(
        new StoreOperation.Release(registered.name(), registered.id()),
        answer -> {
          done.run();
          boolean failed =
              answer instanceof StoreAnswer.Unavailable
                  || answer instanceof StoreAnswer.Indeterminate;
          // After the last attempt, a scan removes the record.
          if (failed && attempt < RELEASE_ATTEMPTS_MAX) {
            toRelease.put(registered, attempt);
            pause();
          }
        });
  }

  private void pause() {
    paused = true;
    pausedUntilNanos = state.nowNanos + PAUSE_NANOS;
  }
}
