package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.report.NameReports;
import io.roster.node.fleet.internal.host.report.RunningWorkers;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.ShardNode;

/** Tells the shards and the names of workers about members and links. Thread-safe. */
public record MemberWatch(
    Membership membership,
    ShardNode node,
    ShardLoop loop,
    NameReports names,
    RunningWorkers running) {

  /** Runs on the part. */
  public void onMember(Member member) {
    NodeId id = member.id();
    // An event may be older than what this node has just published.
    Member current = id.equals(loop.self()) ? membership.self() : member;
    if (current.isUp()) {
      var metadata = current.metadata();
      boolean isSuspect = current.state() == MemberState.SUSPECT;
      node.onUp(new Placement.Node(id, metadata.weight(), metadata.leaving(), isSuspect));
    } else {
      node.onDown(id);
    }
  }

  /** Tells all members, including this one. */
  void setLeaving(boolean isLeaving) {
    membership.updateMetadata(metadata -> metadata.withLeaving(isLeaving));
    loop.execute(() -> onMember(membership.self()));
  }

  /** A node with the same store is linked. */
  void onLinkUp(NodeId peer) {
    loop.execute(
        () -> {
          node.onLinkUp(peer);
          names.onLinkUp(peer);
        });
  }

  void onLinkDown(NodeId peer) {
    if (membership.member(peer.name()).filter(it -> it.id().equals(peer) && it.isUp()).isEmpty()) {
      releaseNames(peer);
    }
    loop.execute(() -> node.onLinkDown(peer));
  }

  /** The names of a failed node are free before monitors of its processes fire. */
  public void beforeMonitors(MemberEvent event) {
    if (event instanceof MemberEvent.Down) {
      releaseNames(event.member().id());
    }
  }

  private void releaseNames(NodeId failed) {
    names.table.hide(failed);
    loop.execute(
        () -> {
          names.table.sweep(running::onFailed);
          names.table.announceEvents();
        });
  }
}
