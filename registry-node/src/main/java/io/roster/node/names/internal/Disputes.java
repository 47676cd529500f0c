package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage.Dispute;
import io.roster.node.names.internal.NamesMessage.Verdict;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Resolves conflicts between local and remote claims.
 *
 * <p>A conflict may be real or caused by a stale replica, so the losing node first asks the winning
 * node to confirm its claim. The winner raises its epoch above the loser's and writes it to the
 * store. The loser drops its claim, then notifies its peers, then its process.
 *
 * <p>If the resolvers of the two nodes disagree, the older claim wins after a timeout.
 */
final class Disputes {

  private static final long RETRY_NANOS = 500_000_000L;
  private static final long RETIRE_NANOS = 500_000_000L;

  /** More open contests would wait longer than it takes to repeat them. */
  private static final int CONTESTED_MAX = 2_000;

  /** Much longer than the reply of a slow node takes. */
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  private final TableState state;
  private final StoreSync store;

  /** When each losing local claim was contested, oldest first. */
  private final SequencedMap<ProcessName, Long> contested = new LinkedHashMap<>();

  /** Losing local claims that wait for room in {@link #contested}. */
  private final SequencedSet<ProcessName> waiting = new LinkedHashSet<>();

  /** When to drop each local claim that was replaced. */
  private final Map<ProcessName, Long> retiringNanos = new HashMap<>();

  /** When each local name got a rival claim, oldest first. */
  private final Map<ProcessName, Long> conflictSinceNanos = new LinkedHashMap<>();

  private final RecentMap<RegistrationId, Claim> losses;

  private long progressNanos;

  Disputes(TableState state, StoreSync store) {
    progressNanos = state.nowNanos - TIMEOUT_NANOS;
    this.state = state;
    this.store = store;
    losses =
        new RecentMap<>(
            state.limits.of(EndedShare.LOST_CLAIMS.bytes(), 1_024),
            (_, lost) -> EndedShare.bytesOf(lost.name(), lost.metadata()));
  }

  boolean isIdle() {
    return contested.isEmpty() && waiting.isEmpty() && retiringNanos.isEmpty();
  }

  /** Checks the local claim for a conflict after the claims to {@code name} have changed. */
  void review(ProcessName name) {
    review(name, false);
  }

  private void review(ProcessName name, boolean hasWaited) {
    var mine = state.own.claim(name);
    var claims = state.index.of(name);
    if (mine.isPresent() && isReplaced(mine.get(), claims)) {
      // Wait, so that other nodes receive the successor before this claim is dropped.
      retiringNanos.putIfAbsent(name, state.nowNanos + RETIRE_NANOS);
      return;
    }
    retiringNanos.remove(name);
    if (mine.isEmpty() || claims.size() < 2) {
      contested.remove(name);
      conflictSinceNanos.remove(name);
      return;
    }
    conflictSinceNanos.putIfAbsent(name, state.nowNanos);
    var winner = winner(name, claims);
    if (winner.isPresent() && winner.get().equals(mine.get())) {
      contested.remove(name);
      return;
    }
    var rival = winner.orElseGet(() -> rivalOf(mine.get(), claims));
    if (contested.containsKey(name)) {
      return;
    }
    if (contested.size() >= state.limits.of(CONTESTED_MAX, 1)) {
      waiting.add(name);
      return;
    }
    contested.put(name, state.nowNanos);
    // Same tenure: this claim was probably replaced, and its successor has not arrived yet.
    if (hasWaited || rival.since() != mine.get().since()) {
      state.outbox.contest(rival.owner().node(), new Dispute(mine.get(), rival.id()));
    }
  }

  /** Contests the claims that have waited for room. */
  void proceed() {
    while (!waiting.isEmpty() && contested.size() < state.limits.of(CONTESTED_MAX, 1)) {
      review(waiting.removeFirst(), true);
    }
  }

  /** Repeats the requests to a peer that may have ignored them so far. */
  void reconnected(NodeId peer) {
    for (var name : List.copyOf(conflictSinceNanos.keySet())) {
      if (state.index.of(name).stream().anyMatch(c -> c.owner().node().equals(peer))) {
        contested.remove(name);
        conflictSinceNanos.remove(name);
        review(name);
      }
    }
  }

  void tick() {
    for (var name : conflictSinceNanos.keySet().stream().takeWhile(this::hasTimedOut).toList()) {
      if (state.index.of(name).stream().anyMatch(this::isReachable)) {
        review(name);
      } else {
        restartTimeout(name);
      }
    }
    while (!contested.isEmpty()
        && state.nowNanos - contested.firstEntry().getValue() >= RETRY_NANOS) {
      waiting.add(contested.pollFirstEntry().getKey());
    }
    for (var entry : List.copyOf(retiringNanos.entrySet())) {
      if (state.nowNanos - entry.getValue() >= 0) {
        retiringNanos.remove(entry.getKey());
        state.own.claim(entry.getKey()).ifPresent(this::retire);
      }
    }
  }

  /** Handles a peer's request to confirm a local claim. */
  void contested(NodeId from, Dispute dispute) {
    var theirs = dispute.claim();
    var mine = state.own.claim(theirs.name());
    if (mine.isEmpty() || !mine.get().id().equals(dispute.rival())) {
      decide(from, dispute, lostWithoutWinner(dispute.rival(), theirs));
      return;
    }
    if (isReplaced(theirs, List.of(mine.get()))) {
      // Not a conflict: the peer drops its claim when it receives the successor.
      return;
    }
    if (state.index.table.reservations.mayBeStale(mine.get(), from)) {
      return; // the peer repeats its request
    }
    if (bothLose(mine.get(), theirs)) {
      decide(from, dispute, mine);
      lose(mine.get(), theirs);
    } else if (winner(theirs.name(), List.of(mine.get(), theirs)).equals(mine)) {
      if (!hasTimedOut(theirs.name())) {
        // The peer is about to lose, so the timeout must not make this node lose too.
        restartTimeout(theirs.name());
      }
      decide(from, dispute, Optional.of(win(mine.get(), theirs)));
    }
    // Otherwise the peer wins. This node sends a Contest when it receives that claim.
  }

  void decided(PeerStream from, Verdict verdict) {
    contested.remove(verdict.name());
    var mine = state.own.claim(verdict.name());
    boolean stillMine = mine.isPresent() && mine.get().id().equals(verdict.contested());
    if (verdict.winner().isPresent()) {
      if (stillMine && isOutdated(verdict.winner().get(), mine.get())) {
        review(verdict.name());
      } else if (stillMine) {
        lose(mine.get(), verdict.winner().get());
      }
    } else {
      from.retract(verdict.name(), verdict.rival());
      review(verdict.name());
    }
  }

  /**
   * While metadata changes, two owners can each win the other's contest. Both raise their epochs,
   * so if only a higher epoch counts, they cannot both lose.
   */
  private boolean isOutdated(Claim winner, Claim mine) {
    return winner.epoch() <= mine.epoch() && !state.index.bothLose(mine, winner);
  }

  void peerLost(Claim lost, Claim winner) {
    state.outbox.effect(new NamesEffect.Resolved(lost, winner));
    var mine = state.own.claim(lost.name());
    if (mine.isPresent() && bothLose(mine.get(), lost)) {
      lose(mine.get(), lost);
    }
  }

  private Optional<Claim> winner(ProcessName name, List<Claim> claims) {
    return hasTimedOut(name) ? state.index.defaultWinner(claims) : state.index.winner(claims);
  }

  private boolean bothLose(Claim mine, Claim theirs) {
    return !hasTimedOut(mine.name()) && state.index.bothLose(mine, theirs);
  }

  private boolean hasTimedOut(ProcessName name) {
    var since = conflictSinceNanos.get(name);
    return since != null
        && state.nowNanos - since >= TIMEOUT_NANOS
        && state.nowNanos - progressNanos >= TIMEOUT_NANOS;
  }

  /** A conflict that only waits for its turn in a large heal must not time out. */
  private void noteProgress(ProcessName name) {
    if (state.isBusy() && !hasTimedOut(name)) {
      progressNanos = state.nowNanos;
    }
  }

  private boolean isReachable(Claim claim) {
    return state.peers.isReachable(claim.owner().node());
  }

  private void restartTimeout(ProcessName name) {
    conflictSinceNanos.remove(name);
    conflictSinceNanos.put(name, state.nowNanos);
  }

  /** Finds a lost local claim if the resolver rejects both claims: the peer must then lose too. */
  private Optional<Claim> lostWithoutWinner(RegistrationId id, Claim theirs) {
    return Optional.ofNullable(losses.get(id)).filter(lost -> state.index.bothLose(lost, theirs));
  }

  private Claim win(Claim mine, Claim theirs) {
    noteProgress(mine.name());
    var raised = mine.withEpoch(Math.max(mine.epoch(), theirs.epoch() + 1));
    state.hold(raised);
    store.writeBack(raised.name(), Set.of(theirs.id()));
    state.outbox.effect(new NamesEffect.Resolved(theirs, raised));
    return raised;
  }

  private void lose(Claim lost, Claim winner) {
    noteProgress(lost.name());
    contested.remove(lost.name());
    losses.put(lost.id(), lost);
    state.lose(lost, winner);
    store.releaseLater(lost.name(), lost.id());
  }

  private void retire(Claim claim) {
    if (isReplaced(claim, state.index.of(claim.name()))) {
      state.drop(claim);
    }
  }

  private boolean isReplaced(Claim mine, List<Claim> claims) {
    return state.index.isReplaced(mine)
        || claims.stream().anyMatch(rival -> rival.isSuccessorOf(mine));
  }

  private void decide(NodeId to, Dispute dispute, Optional<Claim> winner) {
    state.outbox.decide(
        to, new Verdict(dispute.claim().name(), dispute.claim().id(), dispute.rival(), winner));
  }

  private static Claim rivalOf(Claim mine, List<Claim> claims) {
    return claims.stream().filter(claim -> !claim.id().equals(mine.id())).findFirst().orElseThrow();
  }
}
