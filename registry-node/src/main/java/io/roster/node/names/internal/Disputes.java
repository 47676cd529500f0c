package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.Claimants.Fate;
import io.roster.node.names.internal.NamesMessage.Dispute;
import io.roster.node.names.internal.NamesMessage.Verdict;
import io.roster.node.names.internal.conflict.ConflictCycles;
import io.roster.node.names.internal.conflict.ConflictTimeouts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Resolves conflicts between local and remote claims.
 *
 * <p>A conflict may be real or caused by a stale replica, so the losing node first asks the winning
 * node to confirm its claim. The winner raises its epoch above the loser's and writes it to the
 * store. The loser drops its claim, then notifies its peers, then its process.
 *
 * <p>A claim is confirmed only if it is the best of all sides ({@link Arrivals}). One that wins by
 * its age also waits until its owner has survived its other conflicts ({@link Claimants}).
 *
 * <p>After a timeout nothing waits any longer, and the older claim wins even if the resolvers of
 * the two nodes disagree.
 */
final class Disputes {

  private static final long RETRY_NANOS = 500_000_000L;
  private static final long RETIRE_NANOS = 500_000_000L;

  /** A rival that ends sooner is usually a former owner, whose release was on its way. */
  private static final long OVERLAP_NANOS = 100_000_000L;

  /** More open contests would wait longer than it takes to repeat them. */
  private static final int CONTESTED_MAX = 2_000;

  private final TableState state;
  private final StoreSync store;
  private final Arrivals arrivals;
  private final CycleSearch cycles;
  private final ConflictTimeouts timeouts;

  /** The steps that wait for the fate of a local owner: at most one for each losing claim. */
  private final Map<Pid, Map<RegistrationId, Runnable>> deferred = new LinkedHashMap<>();

  /** When each losing local claim was contested, oldest first. */
  private final SequencedMap<ProcessName, Long> contested = new LinkedHashMap<>();

  /**
   * Losing local claims that wait for room in {@link #contested}, and whether to ask at once then.
   */
  private final SequencedMap<ProcessName, Boolean> waiting = new LinkedHashMap<>();

  /** When to drop each local claim that was replaced. */
  private final Map<ProcessName, Long> retiringNanos = new HashMap<>();

  private final RecentMap<RegistrationId, Claim> losses;

  Disputes(TableState state, StoreSync store, Arrivals arrivals) {
    this.arrivals = arrivals;
    cycles = new CycleSearch(state, arrivals);
    timeouts = new ConflictTimeouts(() -> state.nowNanos);
    this.state = state;
    this.store = store;
    losses =
        new RecentMap<>(
            state.limits.of(EndedShare.LOST_CLAIMS.bytes(), 1_024),
            (_, lost) -> EndedShare.bytesOf(lost.name(), lost.metadata()));
  }

  boolean isIdle() {
    return contested.isEmpty()
        && waiting.isEmpty()
        && retiringNanos.isEmpty()
        && deferred.isEmpty();
  }

  /** Checks the local claim for a conflict after the claims to {@code name} have changed. */
  private void review(ProcessName name) {
    review(name, false);
  }

  private void review(ProcessName name, boolean hasWaited) {
    var mine = state.own.claim(name);
    var claims = state.index.of(name);
    if (mine.isPresent() && state.isReplaced(mine.get())) {
      // Wait, so that other nodes receive the successor before this claim is dropped.
      retiringNanos.putIfAbsent(name, state.nowNanos + RETIRE_NANOS);
      state.claimants.settled(name);
      return;
    }
    retiringNanos.remove(name);
    if (mine.isEmpty() || claims.size() < 2) {
      contested.remove(name);
      long overlapNanos = timeouts.stop(name);
      if (mine.isPresent() && overlapNanos >= OVERLAP_NANOS) {
        store.writeBack(name); // the rival may have ended with the store's record
      }
      state.claimants.settled(name);
      return;
    }
    timeouts.startIfAbsent(name);
    var winner = winner(name, claims);
    boolean isAhead = winner.equals(mine);
    state.claimants.rivalled(mine.get(), isAhead);
    if (isAhead) {
      contested.remove(name);
      return;
    }
    var rival = winner.orElseGet(() -> rivalOf(mine.get(), claims));
    if (contested.containsKey(name)) {
      return;
    }
    if (!mayContest()) {
      waiting.putIfAbsent(name, hasWaited || rival.replaces().isEmpty());
      return;
    }
    if (!mine.get().isFenced() && fate(mine.get()) == Fate.IN_DOUBT) {
      // Locks and fences decide first.
      defer(mine.get(), mine.get().id(), () -> review(name));
      return;
    }
    contested.put(name, state.nowNanos);
    // Same tenure: this claim was probably replaced, and its successor has not arrived yet.
    if (hasWaited || rival.since() != mine.get().since()) {
      state.outbox.contest(rival.owner().node(), new Dispute(mine.get(), rival.id()));
    }
  }

  private boolean mayContest() {
    return !arrivals.isWaiting() && contested.size() < state.limits.of(CONTESTED_MAX, 1);
  }

  /** Reviews the names that have changed, and then continues what has waited. */
  void proceed() {
    if (arrivals.endIfDue(!waiting.isEmpty() || !deferred.isEmpty())) {
      state.claimants.changed.addAll(deferred.keySet());
    }
    while (true) {
      if (!state.changed.isEmpty()) {
        review(state.changed.removeFirst());
      } else if (!state.claimants.changed.isEmpty()) {
        resume(state.claimants.changed.removeFirst());
      } else if (!waiting.isEmpty() && mayContest()) {
        Map.Entry<ProcessName, Boolean> next = waiting.pollFirstEntry();
        review(next.getKey(), next.getValue());
      } else {
        return;
      }
    }
  }

  private void defer(Claim mine, RegistrationId losing, Runnable step) {
    deferred.computeIfAbsent(mine.owner(), _ -> new LinkedHashMap<>()).put(losing, step);
  }

  private void resume(Pid owner) {
    Map<RegistrationId, Runnable> steps = deferred.remove(owner);
    if (steps != null) {
      steps.values().forEach(Runnable::run);
    }
  }

  /** The fate of the claim's owner, as far as it matters for this claim. */
  private Fate fate(Claim mine) {
    Fate fate =
        state.index.isByAge(mine.name()) ? state.claimants.fate(mine.owner()) : Fate.SURVIVES;
    return fate != Fate.STOPS && timeouts.hasExpired(mine.name()) ? Fate.SURVIVES : fate;
  }

  /** Repeats the requests to a peer that may have ignored them so far. */
  void reconnected(NodeId peer) {
    for (var name : timeouts.names()) {
      if (state.index.of(name).stream().anyMatch(c -> c.owner().node().equals(peer))) {
        contested.remove(name);
        timeouts.stop(name);
        review(name);
      }
    }
  }

  void tick() {
    if (state.isBusy() && !state.peers.areCurrent()) {
      timeouts.noteProgress();
    }
    breakCycles();
    for (var name : timeouts.expired()) {
      if (state.index.of(name).stream().anyMatch(this::isReachable)) {
        review(name);
      } else {
        timeouts.restart(name);
      }
    }
    while (!contested.isEmpty()
        && state.nowNanos - contested.firstEntry().getValue() >= RETRY_NANOS) {
      waiting.put(contested.pollFirstEntry().getKey(), true);
    }
    for (var entry : List.copyOf(retiringNanos.entrySet())) {
      if (state.nowNanos - entry.getValue() >= 0) {
        retiringNanos.remove(entry.getKey());
        state.own.claim(entry.getKey()).ifPresent(this::retire);
      }
    }
  }

  /** A large heal first settles the conflicts that need no search. */
  private void breakCycles() {
    if (state.isBusy() && timeouts.nanosSinceProgress() < RETRY_NANOS) {
      return;
    }
    for (ConflictCycles.Reversal it : cycles.step()) {
      Claim mine = state.own.claim(it.winner().name()).orElseThrow();
      Claim theirs = it.loser();
      decide(theirs.owner().node(), new Dispute(theirs, mine.id()), Optional.of(win(mine, theirs)));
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
    if (state.index.isReplaced(theirs) || mine.get().isSuccessorOf(theirs)) {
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
      confirm(mine.get(), from, dispute);
    }
    // Otherwise the peer wins. This node sends a Contest when it receives that claim.
  }

  /** The local claim is better than the peer's. Without a reply, the peer repeats its request. */
  private void confirm(Claim mine, NodeId peer, Dispute dispute) {
    Claim theirs = dispute.claim();
    Fate fate = mine.isFencing(theirs) ? Fate.SURVIVES : fate(mine);
    if (fate == Fate.STOPS) {
      noteProgress(mine.name());
      state.drop(mine);
      store.release(mine);
      decide(peer, dispute, Optional.empty());
    } else if (fate != Fate.SURVIVES) {
      defer(mine, theirs.id(), () -> contestedAgain(peer, dispute));
    } else if (timeouts.hasExpired(mine.name())) {
      decide(peer, dispute, Optional.of(win(mine, theirs)));
    } else if (arrivals.isWaiting()) {
      defer(mine, theirs.id(), () -> contestedAgain(peer, dispute));
    } else if (!losesToThird(mine, theirs) && !mayMissConflicts(mine)) {
      // The peer is about to lose, so the timeout must not make this node lose too.
      timeouts.restart(mine.name());
      decide(peer, dispute, Optional.of(win(mine, theirs)));
    }
  }

  private void contestedAgain(NodeId peer, Dispute dispute) {
    state
        .index
        .of(dispute.claim().name(), peer)
        .filter(theirs -> theirs.id().equals(dispute.claim().id()) && isReachable(theirs))
        .ifPresent(theirs -> contested(peer, new Dispute(theirs, dispute.rival())));
  }

  /** Whether a reachable node has a claim that is better than these two. */
  private boolean losesToThird(Claim mine, Claim theirs) {
    var all = new ArrayList<>(state.index.of(mine.name()));
    all.removeIf(it -> it.owner().node().equals(theirs.owner().node()) || !isReachable(it));
    if (all.isEmpty() || timeouts.hasExpired(mine.name())) {
      return false;
    }
    List<Claim> pair = List.of(mine, theirs);
    all.addAll(pair);
    return state.index.winner(all).filter(best -> !pair.contains(best)).isPresent();
  }

  private boolean mayMissConflicts(Claim mine) {
    return state.index.isByAge(mine.name())
        && state.claimants.hasSeveralClaims(mine.owner())
        && !state.peers.areCurrent();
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
   * so if only a higher epoch counts, they cannot both lose. A better claim may also have arrived
   * since the contest.
   */
  private boolean isOutdated(Claim winner, Claim mine) {
    boolean isOvertaken =
        losesToThird(mine, winner)
            && state.index.winner(List.of(mine, winner)).equals(Optional.of(winner));
    return isOvertaken || (winner.epoch() <= mine.epoch() && !state.index.bothLose(mine, winner));
  }

  void peerLost(Claim lost, Claim winner) {
    noteProgress(lost.name());
    state.outbox.effect(new NamesEffect.Resolved(lost, winner));
    var mine = state.own.claim(lost.name());
    if (mine.isPresent() && bothLose(mine.get(), lost)) {
      lose(mine.get(), lost);
    }
  }

  private Optional<Claim> winner(ProcessName name, List<Claim> claims) {
    return timeouts.hasExpired(name)
        ? state.index.defaultWinner(claims)
        : state.index.winner(claims);
  }

  private boolean bothLose(Claim mine, Claim theirs) {
    return !timeouts.hasExpired(mine.name()) && state.index.bothLose(mine, theirs);
  }

  /** A conflict that only waits for its turn in a large heal must not time out. */
  private void noteProgress(ProcessName name) {
    if ((state.isBusy() || !deferred.isEmpty()) && !timeouts.hasExpired(name)) {
      timeouts.noteProgress();
    }
  }

  private boolean isReachable(Claim claim) {
    return state.peers.isReachable(claim.owner().node());
  }

  /** Finds a lost local claim if the resolver rejects both claims: the peer must then lose too. */
  private Optional<Claim> lostWithoutWinner(RegistrationId id, Claim theirs) {
    return Optional.ofNullable(losses.get(id)).filter(lost -> state.index.bothLose(lost, theirs));
  }

  private Claim win(Claim mine, Claim theirs) {
    noteProgress(mine.name());
    var raised = state.raisedAbove(mine, theirs);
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
    if (state.isReplaced(claim)) {
      state.drop(claim);
    }
  }

  private void decide(NodeId to, Dispute dispute, Optional<Claim> winner) {
    state.outbox.decide(
        to, new Verdict(dispute.claim().name(), dispute.claim().id(), dispute.rival(), winner));
  }

  private static Claim rivalOf(Claim mine, List<Claim> claims) {
    return claims.stream().filter(claim -> !claim.id().equals(mine.id())).findFirst().orElseThrow();
  }
}
