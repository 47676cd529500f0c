package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.memory.GuestPartitions;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.Symptom;
import java.util.Optional;
import java.util.Set;

/** The ports of {@link GuestPartitions}. */
record GuestHost(ShardAssembly base, SickNodes sick) implements GuestPartitions.Host {

  @Override
  public NodeId self() {
    return base.self;
  }

  @Override
  public long nowNanos() {
    return base.loop.nowNanos();
  }

  @Override
  public void execute(Runnable task) {
    base.part.execute(task);
  }

  @Override
  public boolean isExcluded(NodeId node) {
    return sick.isExcluded(node.name());
  }

  /** A node that loses large packets could neither hand its workers over nor run them. */
  @Override
  public boolean takesPart(NodeId node) {
    Set<Symptom> symptoms = sick.diagnosis().sick().getOrDefault(node.name(), Set.of());
    return !symptoms.contains(Symptom.NO_LARGE_PACKETS) && metadata(node).isPresent();
  }

  @Override
  public boolean isOutnumbered(NodeId node) {
    return metadata(node).filter(NodeMetadata::arbiterOutnumbered).isPresent();
  }

  /** Empty unless the node is up. */
  private Optional<NodeMetadata> metadata(NodeId node) {
    Optional<Member> member = base.ports.membership().member(node.name());
    return member.filter(it -> it.isUp() && it.id().equals(node)).map(Member::metadata);
  }

  @Override
  public boolean isLinked(NodeId node) {
    return peers().contains(node);
  }

  @Override
  public Set<NodeId> peers() {
    return base.links.peers;
  }

  /** States must not delay the control lane. */
  @Override
  public boolean send(NodeId to, GuestMessage message) {
    return message instanceof GuestMessage.View
        ? base.links.offer(to, Lane.control(), message) instanceof Sent.Queued
        : base.guestLane.send(to, message);
  }

  @Override
  public boolean mayAcknowledge() {
    return base.side.mayAcknowledge();
  }
}
