package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage.Registered;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs store operations and keeps the store consistent with the owners: writes local claims back,
 * releases ended claims and removes stale records. Retries failed operations.
 */
final class StoreSync {

  private static final int IN_FLIGHT_MAX = 5_000;
  private static final long PAUSE_NANOS = 500_000_000L;
  private static final int RELEASE_ATTEMPTS_MAX = 60;

  private final TableState state;
  private final Map<Long, Consumer<StoreAnswer>> callbacks = new HashMap<>();

  /** Local registrations that the store may have granted already. They count as valid. */
  final Set<RegistrationId> taking = new HashSet<>();

  private final Map<ProcessName, Set<RegistrationId>> toWrite = new LinkedHashMap<>();
  private final Map<Registered, Integer> toRelease = new LinkedHashMap<>();
  private final Set<Registered> verifying = new HashSet<>();
  private long lastTicket;
  private int writing;
  private long pausedUntilNanos;
  private boolean paused;

  StoreSync(TableState state) {
    this.state = state;
  }

  boolean isIdle() {
    return toWrite.isEmpty() && toRelease.isEmpty() && writing == 0;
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

  void writeBack(ProcessName name, Set<RegistrationId> over) {
    toWrite.put(name, over);
  }

  void writeBackAll(Predicate<ProcessName> filter) {
    state.own.claims().stream()
        .map(Claim::name)
        .filter(filter)
        .forEach(name -> toWrite.putIfAbsent(name, Set.of()));
  }

  void release(ProcessName name, RegistrationId id) {
    release(new Registered(name, id), 1);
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
    if (!known && verifying.size() < IN_FLIGHT_MAX) {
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
    if (isIdle() || (paused && state.nowNanos - pausedUntilNanos < 0)) {
      return;
    }
    paused = false;
    var names = toWrite.entrySet().iterator();
    while (writing < IN_FLIGHT_MAX && names.hasNext()) {
      var next = names.next();
      names.remove();
      state.own.claim(next.getKey()).ifPresent(claim -> write(claim, next.getValue()));
    }
    var again = List.copyOf(toRelease.entrySet());
    toRelease.clear();
    again.forEach(entry -> release(entry.getKey(), entry.getValue() + 1));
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
        if (stored.epoch() > current.epoch() && Claim.isLock(claim.name())) {
          // Another process has held the lock since, so this token is stale.
          state.lose(current, stored);
          release(claim.name(), claim.id());
        } else if (stored.epoch() > current.epoch()) {
          state.hold(current.withEpoch(stored.epoch()));
        }
      }
      case StoreAnswer.Ended(RegistrationId _, long epoch) -> {
        state.hold(current.withEpoch(Math.max(current.epoch(), epoch + 1)));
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

  private void release(Registered registered, int attempt) {
    submit(
        new StoreOperation.Release(registered.name(), registered.id()),
        answer -> {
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
