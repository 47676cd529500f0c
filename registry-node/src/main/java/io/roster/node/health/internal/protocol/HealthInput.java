package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import java.util.Set;

/** What can happen to a {@link HealthMachine}. */
public sealed interface HealthInput {

  /** Any event of gossip. */
  record MemberChanged(Member member) implements HealthInput {}

  record LinkUp(NodeName peer) implements HealthInput {}

  /** {@code epochMillis} is this node's time of day. */
  record Received(NodeName from, HealthMessage message, long epochMillis) implements HealthInput {}

  /** How many bytes the current link to a peer has carried so far. */
  record Moved(NodeName peer, long bytes) implements HealthInput {}

  /** The members that answer gossip only over TCP. */
  record WithoutUdp(Set<NodeName> members) implements HealthInput {}

  record CopiesChanged(StateCopies copies) implements HealthInput {}

  /** The result of a {@link HealthEffect.ProbeStore}. */
  record StoreProbed(NodeName peer, long id, Outcome outcome) implements HealthInput {}

  enum Outcome {
    REPLIED,
    FAILED,
    /** No reply can be expected now. */
    SKIPPED
  }
}
