package io.roster.node.names.internal;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The claims of local processes and the numbered log of their changes, which peers replicate. */
final class OwnStream {

  /** The most claims or changes in one message. */
  static final int BATCH_MAX = 500;

  private static final int LOG_MAX = 16_384;

  private final Map<ProcessName, Claim> claims = new HashMap<>();
  private final SetMultimap<Pid, ProcessName> namesByOwner = LinkedHashMultimap.create();
  private final ArrayDeque<Change> log = new ArrayDeque<>();
  private final List<Change> unsent = new ArrayList<>();
  private long sequence;
  private long hash;

  Optional<Claim> claim(ProcessName name) {
    return Optional.ofNullable(claims.get(name));
  }

  boolean holds(ProcessName name, RegistrationId id) {
    var claim = claims.get(name);
    return claim != null && claim.id().equals(id);
  }

  Collection<Claim> claims() {
    return claims.values();
  }

  List<ProcessName> namesOf(Pid owner) {
    return List.copyOf(namesByOwner.get(owner));
  }

  /** Adds a claim, replacing any local claim to that name. */
  void hold(Claim claim) {
    forget(claim.name());
    claims.put(claim.name(), claim);
    namesByOwner.put(claim.owner(), claim.name());
    hash += hash(claim);
    append(new Change.Hold(claim));
  }

  void drop(Claim claim) {
    forget(claim.name());
    append(new Change.Drop(claim.name(), claim.id()));
  }

  void lose(Claim lost, Claim winner) {
    forget(lost.name());
    append(new Change.Lost(lost, winner));
  }

  NamesMessage.Digest digest(boolean answer) {
    return new NamesMessage.Digest(sequence, hash, answer);
  }

  List<NamesMessage> takeUnsent() {
    var messages = deltas(sequence - unsent.size(), unsent);
    unsent.clear();
    return messages;
  }

  boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  boolean hasChangesSince(long after) {
    return after >= sequence - log.size() && after <= sequence;
  }

  List<NamesMessage> since(long after) {
    return deltas(after, log.stream().skip(after - (sequence - log.size())).toList());
  }

  List<NamesMessage> snapshot() {
    var all = List.copyOf(claims.values());
    int parts = Math.max(1, (all.size() + BATCH_MAX - 1) / BATCH_MAX);
    var messages = new ArrayList<NamesMessage>(parts);
    for (int part = 0; part < parts; part++) {
      var batch = all.subList(part * BATCH_MAX, Math.min(all.size(), (part + 1) * BATCH_MAX));
      messages.add(new NamesMessage.Snapshot(sequence, part, parts, batch));
    }
    return messages;
  }

  private static List<NamesMessage> deltas(long after, List<Change> changes) {
    var messages = new ArrayList<NamesMessage>();
    for (int i = 0; i < changes.size(); i += BATCH_MAX) {
      var batch = List.copyOf(changes.subList(i, Math.min(changes.size(), i + BATCH_MAX)));
      messages.add(new NamesMessage.Delta(after + i, batch));
    }
    return messages;
  }

  private void forget(ProcessName name) {
    var before = claims.remove(name);
    if (before != null) {
      hash -= hash(before);
      namesByOwner.remove(before.owner(), name);
    }
  }

  private void append(Change change) {
    sequence++;
    log.addLast(change);
    if (log.size() > LOG_MAX) {
      log.removeFirst();
    }
    unsent.add(change);
  }

  /** The same on every node. A digest carries the sum over all claims. */
  static long hash(Claim claim) {
    long hash = claim.name().value().hashCode();
    hash = mix(hash ^ claim.id().node().incarnation());
    hash = mix(hash ^ claim.id().number());
    hash = mix(hash ^ claim.epoch());
    return mix(hash ^ claim.owner().serial());
  }

  /** The SplitMix64 finalizer. */
  private static long mix(long value) {
    long z = value + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
