package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BiPredicate;

/**
 * The state shared by the components of a {@link NameTable}. All claims change through this class,
 * which publishes each new winner for lookups.
 */
final class TableState {

  final NodeId self;
  final OwnStream own = new OwnStream();
  final Peers peers;
  final ClaimIndex index;
  final Outbox outbox = new Outbox();

  /** Names that have changed since the last check for conflicts. */
  final SequencedSet<ProcessName> changed = new LinkedHashSet<>();

  private long registrations;

  /** The time of the current input or tick. */
  long nowNanos;

  TableState(NodeId self, Resolver resolver) {
    this.self = self;
    this.peers = new Peers(self);
    this.index = new ClaimIndex(resolver);
  }

  RegistrationId nextId() {
    return new RegistrationId(self, ++registrations);
  }

  void hold(Claim claim) {
    own.hold(claim);
    add(claim);
  }

  void drop(Claim claim) {
    own.drop(claim);
    remove(claim);
  }

  void lose(Claim lost, Claim winner) {
    own.lose(lost, winner);
    remove(lost);
    outbox.effect(new NamesEffect.Resolved(lost, winner));
    outbox.afterwards(new NamesEffect.StopLoser(lost, winner));
  }

  void add(Claim claim) {
    var before = index.winner(claim.name());
    index.add(claim, nowNanos);
    publish(claim.name(), before);
  }

  void remove(Claim claim) {
    var before = index.winner(claim.name());
    index.remove(claim);
    publish(claim.name(), before);
  }

  void forgetReplaced() {
    forget((_, untilNanos) -> nowNanos - untilNanos >= 0);
  }

  /** A node that has rejoined is again the source of truth for its claims. */
  void forgetReplaced(NodeId node) {
    forget((id, _) -> id.node().equals(node));
  }

  private void forget(BiPredicate<RegistrationId, Long> filter) {
    var names = index.replaced(filter);
    var before = names.stream().map(index::winner).toList();
    index.forgetReplaced(filter);
    for (int i = 0; i < names.size(); i++) {
      publish(names.get(i), before.get(i));
    }
  }

  private void publish(ProcessName name, Optional<Claim> before) {
    changed.add(name);
    var now = index.winner(name);
    if (!before.equals(now)) {
      outbox.effect(new NamesEffect.Publish(name, before, now));
    }
  }
}
