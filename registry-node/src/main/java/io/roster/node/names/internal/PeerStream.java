package io.roster.node.names.internal;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Replication with one peer: holds the copy of its claims, and fills gaps in both directions. */
final class PeerStream {
  private static final long WANT_TIMEOUT_NANOS = 1_000_000_000L;

  /** Snapshot parts sent per request. A whole snapshot may not fit into the link's buffer. */
  private static final int WINDOW = 8;

  private final NodeId peer;
  private final TableState state;
  private final BiConsumer<Claim, Claim> onLost;
  private final Map<ProcessName, Claim> claims = new HashMap<>();
  private final Queue<NamesMessage> unsentParts = new ArrayDeque<>();
  private @Nullable IncomingSnapshot incoming;
  private long applied;
  private long hash;
  private boolean wanting;
  private long wantedNanos;

  private static final class IncomingSnapshot {
    final Map<ProcessName, Claim> claims = new HashMap<>();

    /** Changes that arrived between the parts. The peer's log may not keep them long enough. */
    final List<Change> changes = new ArrayList<>();

    final long sequence;
    int parts;

    IncomingSnapshot(long sequence) {
      this.sequence = sequence;
    }

    long end() {
      return sequence + changes.size();
    }
  }

  PeerStream(NodeId peer, TableState state, BiConsumer<Claim, Claim> onLost) {
    this.peer = peer;
    this.state = state;
    this.onLost = onLost;
  }

  /** Abandons the transfers of the previous link. */
  void reconnected() {
    wanting = false;
    incoming = null;
    unsentParts.clear();
  }

  /** Sends the local changes that the peer lacks, or the next window of a snapshot. */
  void sendSince(long sequence) {
    if (unsentParts.isEmpty()) {
      if (state.own.hasChangesSince(sequence)) {
        state.own.since(sequence).forEach(delta -> state.outbox.send(peer, delta));
        return;
      }
      unsentParts.addAll(state.own.snapshot());
    }
    for (int i = 0; i < WINDOW && !unsentParts.isEmpty(); i++) {
      state.outbox.send(peer, unsentParts.remove());
    }
  }

  void compare(NamesMessage.Digest digest) {
    if (digest.answer()) {
      unsentParts.clear(); // the peer has discarded the earlier parts
    }
    if (digest.sequence() == applied && digest.hash() == hash) {
      incoming = null;
    } else if (digest.sequence() >= applied) {
      wantUnlessWaiting(digest.sequence() == applied ? -1 : applied);
    }
  }

  void delta(NamesMessage.Delta delta) {
    if (incoming != null && delta.after() <= incoming.end()) {
      incoming.changes.addAll(skip(delta.changes(), incoming.end() - delta.after()));
    }
    if (delta.after() > applied) {
      wantUnlessWaiting(applied);
      return;
    }
    for (var change : skip(delta.changes(), applied - delta.after())) {
      apply(change);
      applied++;
    }
    wanting = incoming != null;
  }

  void snapshot(NamesMessage.Snapshot part) {
    int next = part.part() + 1;
    wantedNanos = state.nowNanos;
    if (next % WINDOW == 0 && next < part.parts()) {
      // An older sender has sent all parts already. A lower sequence would make it repeat them.
      want(part.sequence());
    }
    if (part.part() == 0) {
      incoming = new IncomingSnapshot(part.sequence());
    }
    var snapshot = incoming;
    if (snapshot == null || part.part() != snapshot.parts || part.sequence() != snapshot.sequence) {
      return;
    }
    part.claims().forEach(claim -> snapshot.claims.put(claim.name(), claim));
    if (++snapshot.parts == part.parts()) {
      incoming = null;
      wanting = false;
      if (snapshot.end() >= applied) {
        install(snapshot);
      }
    }
  }

  private void install(IncomingSnapshot snapshot) {
    var next = snapshot.claims;
    for (var change : snapshot.changes) {
      switch (change) {
        case Change.Hold(var claim) -> next.put(claim.name(), claim);
        case Change.Drop(var name, _) -> next.remove(name);
        case Change.Lost(var lost, _) -> next.remove(lost.name());
      }
    }
    List.copyOf(Sets.difference(claims.keySet(), next.keySet())).forEach(this::remove);
    next.values().forEach(this::add);
    // Conflicts among the new changes must still be reported.
    skip(snapshot.changes, applied - snapshot.sequence).stream()
        .filter(Change.Lost.class::isInstance)
        .forEach(this::apply);
    applied = snapshot.end();
  }

  void retract(ProcessName name, RegistrationId id) {
    var claim = claims.get(name);
    if (claim != null && claim.id().equals(id)) {
      remove(name);
    }
  }

  /** Removes and returns all claims. */
  List<Claim> clear() {
    var all = List.copyOf(claims.values());
    all.forEach(claim -> remove(claim.name()));
    return all;
  }

  private void apply(Change change) {
    switch (change) {
      case Change.Hold(var claim) -> add(claim);
      case Change.Drop(var name, var id) -> retract(name, id);
      case Change.Lost(var lost, var winner) -> {
        retract(lost.name(), lost.id());
        onLost.accept(lost, winner);
      }
    }
  }

  private void add(Claim claim) {
    // A node may announce only its own processes.
    if (!claim.owner().node().equals(peer) || claim.equals(claims.get(claim.name()))) {
      return;
    }
    // Replaces the previous claim in one step, so that lookups never miss the name.
    var previous = claims.put(claim.name(), claim);
    if (previous != null) {
      hash -= OwnStream.hash(previous);
    }
    hash += OwnStream.hash(claim);
    state.add(claim);
  }

  private void remove(ProcessName name) {
    var claim = claims.remove(name);
    if (claim != null) {
      hash -= OwnStream.hash(claim);
      state.remove(claim);
    }
  }

  private void wantUnlessWaiting(long after) {
    if (!wanting || state.nowNanos - wantedNanos >= WANT_TIMEOUT_NANOS) {
      want(after);
    }
  }

  private void want(long after) {
    wanting = true;
    wantedNanos = state.nowNanos;
    state.outbox.send(peer, new NamesMessage.Want(after));
  }

  private static List<Change> skip(List<Change> changes, long count) {
    return changes.subList(Math.clamp(count, 0, changes.size()), changes.size());
  }
}
