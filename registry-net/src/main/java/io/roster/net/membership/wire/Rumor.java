package io.roster.net.membership.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.util.List;

/** An update about one member. */
public sealed interface Rumor {

  NodeId about();

  long version();

  /** The member's full entry. */
  record Told(Member member) implements Rumor {

    @Override
    public NodeId about() {
      return member.id();
    }

    @Override
    public long version() {
      return member.version();
    }
  }

  /**
   * The member is alive and its metadata is unchanged.
   *
   * @param since the version of that metadata; a receiver with an older one must sync
   */
  record Refuted(NodeId about, long version, long since) implements Rumor {}

  /**
   * The member is suspected, is dead or has left.
   *
   * @param accusers the members whose own probes failed, in order
   */
  record Accused(NodeId about, long version, MemberState state, List<NodeName> accusers)
      implements Rumor {}
}
