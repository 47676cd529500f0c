package io.roster.node.names.internal;

import com.google.common.collect.Streams;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import io.roster.core.time.Ticker;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.names.internal.conflict.LockMajority;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.table.DeltaPace;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.names.internal.table.Reservations;
import io.roster.node.quorum.internal.protocol.MajorityList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The name protocol of one node.
 *
 * <ol>
 *   <li>Each node is the only writer of its processes' claims ({@link OwnStream}). Peers replicate
 *       them ({@link PeerStream}), so a released name cannot come back.
 *   <li>Every node picks the same winner from the claims' own fields ({@code ClaimIndex}). Only the
 *       loser's node acts ({@link Disputes}).
 *   <li>The store decides between concurrent {@link Registrations}. Owners restore what it loses
 *       ({@link StoreSync}), and lookups never use it.
 * </ol>
 *
 * <p>Messages and replies wait for the next tick, so a burst of changes shares one frame.
 */
public final class NameTable implements Machine<NamesInput, NamesEffect> {
  private static final long TICK_NANOS = 100_000_000L;
  private static final long REPAIR_NANOS = 200_000_000L;
  private static final long DIGEST_NANOS = 1_000_000_000L;
  private static final int BATCH_INPUTS_MAX = 2_000;

  private final TableState state;
  private final StoreSync store;
  private final Registrations registrations;
  private final LockWitness witness;
  private final LockChecks checks;
  private final Arrivals arrivals;
  private final Disputes disputes;
  private final ClaimSweep sweep;
  private final DeltaPace pace;

  /** Filters for claims that the store may have lost, to write back at {@link #repairNanos}. */
  private final List<Predicate<ProcessName>> repairs = new ArrayList<>();

  /** Locks whose holders are stopping. A release would reach the majority if the split heals. */
  private final List<Claim> lostLocks = new ArrayList<>();

  private long repairNanos;
  private long lastTickNanos;
  private long lastDigestNanos;
  private int batchInputs;

  public NameTable(NodeId self, Resolver resolver, long nowNanos) {
    this(self, resolver, nowNanos, ProtocolLimits.USUAL);
  }

  public NameTable(NodeId self, Resolver resolver, long nowNanos, ProtocolLimits limits) {
    this(self, resolver, nowNanos, limits, Optional.empty());
  }

  /** Tokens need {@code realTime} if the time of the inputs can run faster than the time of day. */
  public NameTable(
      NodeId self,
      Resolver resolver,
      long nowNanos,
      ProtocolLimits limits,
      Optional<Ticker> realTime) {
    state = new TableState(self, resolver, limits);
    state.nowNanos = nowNanos;
    state.tokens.begin(self.name(), realTime.orElse(() -> state.nowNanos));
    store = new StoreSync(state);
    state.onRaised = store::writeBack;
    sweep = new ClaimSweep(state, store);
    pace = new DeltaPace(nowNanos);
    witness = new LockWitness(state);
    checks = new LockChecks(state, store, witness);
    registrations = new Registrations(state, store, checks);
    arrivals = new Arrivals(state);
    disputes = new Disputes(state, store, arrivals);
    lastTickNanos = nowNanos;
    lastDigestNanos = nowNanos;
  }

  @Override
  public List<NamesEffect> handle(NamesInput input, long nowNanos) {
    state.nowNanos = nowNanos;
    apply(input);
    // A snapshot must be sent before any later change.
    boolean isWant = input instanceof NamesInput.Received(_, NamesMessage.Want _);
    return effects(
        isWant
            || input instanceof NamesInput.Flush
            || ++batchInputs >= state.limits.of(BATCH_INPUTS_MAX, 1));
  }

  @Override
  public List<NamesEffect> tick(long nowNanos) {
    state.nowNanos = nowNanos;
    if (nowNanos - lastTickNanos >= TICK_NANOS) {
      lastTickNanos = nowNanos;
      runTimers(nowNanos);
    }
    sweep.step();
    store.stepRepair();
    return effects(true);
  }

  @Override
  public long wakeNanos() {
    if (state.outbox.needsFlush() || !sweep.isIdle() || store.canRepair()) {
      return state.nowNanos;
    }
    if (state.own.hasUnsent()) {
      return pace.dueNanos(state.nowNanos);
    }
    long next = lastTickNanos + TICK_NANOS;
    return isIdle() ? Math.max(next, lastDigestNanos + DIGEST_NANOS) : next;
  }

  /** The claims, for lookups from any thread. */
  public ClaimTable table() {
    return state.index.table;
  }

  /** Present while a large snapshot or many conflicts are being worked through. */
  public OptionalLong busyUntilNanos() {
    return state.isBusy() ? OptionalLong.of(state.busyUntilNanos()) : OptionalLong.empty();
  }

  /** All known claims to {@code name}, including those that lose. */
  public List<Claim> claims(ProcessName name) {
    return state.index.of(name);
  }

  /** The reservation of a lease, which keeps the name even without a claim. Thread-safe. */
  public Optional<Claim> reservation(ProcessName name) {
    return table().reservations.of(name.value());
  }

  /** Whether no changes of that member are known to be missing. */
  public boolean isCurrent(NodeId peer) {
    return state.peers.stream(peer).filter(PeerStream::isCurrent).isPresent();
  }

  public NameSet namesOf(Pid local) {
    return state.own.namesOf(local);
  }

  /** Removes the remaining claims of nodes that are gone. */
  public void finishSweep() {
    while (!sweep.isIdle()) {
      sweep.step();
    }
  }

  public boolean hasUnsent() {
    return state.own.hasUnsent();
  }

  /** See {@link AwaitedNames}. */
  public void followWaiters(Predicate<ProcessName> hasWaiters) {
    state.awaited.hasWaiters = hasWaiters;
  }

  /** Tells whether a mass exit is under way, for which the store's releases wait. */
  public void followExitBacklog(BooleanSupplier hasBacklog) {
    store.hasExitBacklog = hasBacklog;
  }

  /** Tells whether a link or monitor has reported the exit of a claim's owner. */
  public void followExits(Predicate<Claim> hasExited) {
    state.hasExited = hasExited;
  }

  /** An owner that still runs {@code grace} after the loss of a lock has survived that loss. */
  public void followLocks(LockOwners owners, Duration grace) {
    state.claimants.followLocks(owners, grace);
  }

  /** Call it before the first input. */
  public void followMajority(LockMajority majority) {
    state.majority = majority;
  }

  /** The local processes that have a claim. Thread-safe. */
  public List<Pid> localOwners() {
    return Streams.stream(state.index.table.rows())
        .flatMap(row -> row.claimOf(state.self).stream())
        .map(Claim::owner)
        .toList();
  }

  /** Whether no registration, conflict or write-back is pending. */
  public boolean isIdle() {
    return repairs.isEmpty()
        && sweep.isIdle()
        && !state.isBusy()
        && registrations.isIdle()
        && lostLocks.isEmpty()
        && witness.isIdle()
        && disputes.isIdle()
        && state.awaited.isIdle()
        && store.isIdle();
  }

  private List<NamesEffect> effects(boolean flush) {
    checks.reviewChanged();
    if (witness.proceed()) {
      checks.tick();
    }
    disputes.proceed();
    store.proceed();
    if (flush) {
      batchInputs = 0;
      boolean isDue =
          state.outbox.needsChanges() || pace.dueNanos(state.nowNanos) == state.nowNanos;
      if (isDue && state.own.hasUnsent()) {
        pace.sent(state.nowNanos);
        state.outbox.flush(state.own.takeUnsent(), state.peers.reachable());
      } else {
        state.outbox.flush(List.of(), List.of());
      }
    }
    return state.outbox.take();
  }

  private void apply(NamesInput input) {
    switch (input) {
      case NamesInput.Register register -> registrations.begin(register);
      case NamesInput.Unregister(long request, var name, var pid) -> {
        var claim = state.own.claim(name).filter(c -> c.owner().equals(pid));
        claim.ifPresent(this::release);
        state.outbox.afterwards(new NamesEffect.Unregistered(request, claim.isPresent()));
      }
      case NamesInput.Exited(var pid) -> {
        registrations.exited(pid);
        state.claimants.exited(pid);
        state.own.namesOf(pid).stream()
            .forEach(name -> state.own.claim(name).ifPresent(this::exited));
      }
      // Non-members are ignored. They get a digest when they join.
      case NamesInput.Received(var from, var message) ->
          state.peers.stream(from).ifPresent(stream -> received(from, stream, message));
      case NamesInput.Flush() -> state.outbox.hurry();
      case NamesInput.LinkUp(var peer) -> {
        state.peers.linked(peer);
        arrivals.begin();
        state.startSync(peer);
      }
      case NamesInput.LinkDown(var peer) -> state.peers.unlinked(peer);
      case NamesInput.MemberUp(var node) -> {
        sweep.finish(node);
        state.peers.up(node, new PeerStream(node, state, disputes::peerLost));
        state.forgetReplaced(node);
        registrations.memberUp(node);
        arrivals.memberUp();
        state.startSync(node);
      }
      case NamesInput.MemberDown(var node) ->
          state.peers.down(node).ifPresent(stream -> memberDown(node, stream));
      case NamesInput.Stored(long ticket, var answer) -> store.completed(ticket, answer);
      case NamesInput.StoreRepaired(var affected) -> {
        repairNanos = repairs.isEmpty() ? state.nowNanos + REPAIR_NANOS : repairNanos;
        repairs.add(affected);
      }
      case NamesInput.Scanned(var held) -> store.scanned(held);
      case NamesInput.FromLeases news -> fromLeases(news);
    }
  }

  private void fromLeases(NamesInput.FromLeases news) {
    Reservations reservations = table().reservations;
    switch (news) {
      case NamesInput.Reserve(Claim reservation) -> {
        reservations.add(reservation);
        follow(reservation);
        state.index.reservationChanged(reservation);
      }
      case NamesInput.Unreserve(Claim reservation, _, _) -> {
        reservations.remove(reservation);
        state.index.reservationChanged(reservation);
      }
      case NamesInput.Stands(Pid pid, var standing) -> reservations.set(pid, standing);
      case NamesInput.Merged(NodeId peer, boolean isMerged) -> {
        reservations.setMerged(peer, isMerged);
        if (isMerged) {
          witness.synced(peer);
        }
      }
    }
  }

  /** The record of a lease decides about its metadata, and a merge can change the record. */
  private void follow(Claim reservation) {
    if (reservation.owner().node().equals(state.self)) {
      state
          .own
          .claim(reservation.name())
          .filter(claim -> claim.owner().equals(reservation.owner()))
          .ifPresent(claim -> state.update(claim, reservation.metadata()));
    }
  }

  private void release(Claim claim) {
    state.drop(claim);
    store.release(claim);
  }

  /** A lock's helper process exits at the loss of the majority, before the lock's owner stops. */
  private void exited(Claim claim) {
    if (Claim.isLock(claim.name()) && state.majority.isInGrace()) {
      lostLocks.add(claim);
      state.outbox.effect(new NamesEffect.KeepExit());
    } else {
      releaseAfterExit(claim);
    }
  }

  private void releaseLostLocks() {
    if (!lostLocks.isEmpty() && !state.majority.isInGrace()) {
      lostLocks.forEach(
          it -> state.own.claim(it.name(), it.id()).ifPresent(this::releaseAfterExit));
      lostLocks.clear();
    }
  }

  private void releaseAfterExit(Claim claim) {
    state.dropAfterExit(claim);
    store.release(claim);
  }

  private void memberDown(NodeId node, PeerStream stream) {
    witness.memberDown(node);
    table().complete.remove(node);
    if (stream.hasClaims()) {
      sweep.start(node);
    }
    registrations.memberDown(node);
  }

  private void received(NodeId from, PeerStream stream, NamesMessage message) {
    switch (message) {
      case NamesMessage.Digest digest -> {
        digest.mark().ifPresent(it -> state.tokens.heard(from.name(), it, isOlder(from)));
        stream.compare(digest);
        if (digest.answer()) {
          state.sendFirstDigest(from, false);
          arrivals.begin();
          disputes.reconnected(from);
        }
      }
      case NamesMessage.Want(long sequence) -> stream.sendSince(sequence);
      case NamesMessage.Delta delta -> stream.delta(delta);
      case NamesMessage.Snapshot snapshot -> stream.snapshot(snapshot);
      case NamesMessage.Verify(var all) -> {
        var valid = all.stream().map(store::isValid).toList();
        state.outbox.send(from, new NamesMessage.Verified(all, valid, false));
      }
      case NamesMessage.Doubt doubt -> doubted(from, doubt);
      case NamesMessage.Verified reply -> verified(stream, reply);
      case NamesMessage.Contest(var all) -> {
        if (!stream.hasDigest()) {
          state.startSync(from); // the verdicts wait for the peer's claims
        }
        inBulk(all, one -> disputes.contested(from, one));
      }
      case NamesMessage.Verdicts(var all) -> inBulk(all, one -> disputes.decided(stream, one));
      case NamesMessage.CheckLock question -> witness.asked(from, question);
      case NamesMessage.LockChecked reply -> checks.agreed(from, reply);
      case NamesMessage.OfLog _ -> {}
      default -> throw new IllegalArgumentException("expected a table message, got: " + message);
    }
  }

  private boolean isOlder(NodeId peer) {
    return MajorityList.OLDEST_FIRST.compare(peer, state.self) < 0;
  }

  private <T> void inBulk(List<T> all, Consumer<T> action) {
    state.countBulk(all.size());
    all.forEach(action);
  }

  /** The record of a lease decides about its names, and a lock keeps its token. */
  private void doubted(NodeId from, NamesMessage.Doubt doubt) {
    Registered asked = doubt.claim();
    Claim mine = state.own.claim(asked.name(), asked.id()).orElse(null);
    if (mine != null && reservation(mine.name()).isEmpty()) {
      if (doubt.isReplaced() || state.isReplaced(mine)) {
        release(mine);
      } else if (mine.epoch() <= doubt.floor() && !Claim.isLock(mine.name())) {
        if (state.index.of(mine.name()).size() > 1) {
          return; // Epochs take part in conflicts, and the peer repeats its question.
        }
        state.raiseAbove(mine, doubt.floor());
      }
    }
    state.outbox.send(
        from, new NamesMessage.Verified(List.of(asked), List.of(store.isValid(asked)), true));
  }

  private void verified(PeerStream stream, NamesMessage.Verified reply) {
    List<Registered> registered = reply.registrations();
    List<Boolean> valid = reply.valid();
    for (int i = 0; i < Math.min(registered.size(), valid.size()); i++) {
      var one = registered.get(i);
      if (!valid.get(i)) {
        stream.retract(one.name(), one.id());
      } else if (reply.endsDoubts()) {
        state.index.confirm(one.name(), one.id());
      }
      store.verified(one, valid.get(i));
      registrations.verified(one, valid.get(i));
    }
  }

  private void runTimers(long nowNanos) {
    releaseLostLocks();
    witness.tick();
    checks.tick();
    registrations.tick();
    state.claimants.tick();
    disputes.tick();
    state.forgetReplaced(); // only now, or a replaced local claim would return after a pause
    state.awaited.releaseAll(store::releaseLater);
    if (nowNanos - lastDigestNanos >= DIGEST_NANOS) {
      lastDigestNanos = nowNanos;
      store.expireVerifications();
      state.index.former.doubted().forEach(state::doubt);
      var digest = state.own.digest(false).withMark(state.tokens.mark());
      state.outbox.send(state.peers.reachable(), digest);
    }
    store.stepRoutine();
    if (!repairs.isEmpty() && nowNanos - repairNanos >= 0) {
      store.repair(repairs);
      repairs.clear();
    }
  }
}
