package io.roster.net.membership.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.util.List;

/**
 * A message on a TCP stream: a probe, a lookup or part of a view sync.
 *
 * <p>A sync is {@code Compare} → {@code Same}, or {@code Compare} → {@code Versions} → {@code Rows}
 * → {@code Rows}.
 */
public sealed interface StreamMessage {

  record Probe(NodeId from, NodeName target) implements StreamMessage {}

  /** The reply to {@link Probe}. */
  record Alive(NodeId who) implements StreamMessage {}

  record Compare(Member self, Digest digest) implements StreamMessage {}

  record Same() implements StreamMessage {}

  record Versions(NodeId from, List<Row> rows) implements StreamMessage {}

  /** The entries that the receiver lacks, and the names that the sender lacks. */
  record Rows(NodeId from, List<Known> rows, List<NodeName> wants) implements StreamMessage {}

  /** Requests the latest known incarnation of a name. */
  record WhoIs(NodeName name) implements StreamMessage {}

  /** The reply to {@link WhoIs}: at most one member. */
  record ThisIs(List<Member> latest) implements StreamMessage {}

  /** Equal views have equal digests. */
  record Digest(int members, long hash) {}

  record Row(NodeId id, MemberState state, long version) {}

  /** A full entry. {@code downMillis} lets all nodes forget a member at the same time. */
  record Known(Member member, long downMillis) {}
}
