package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The membership information in an input.
 *
 * @param from the sender, if the input proves that it is alive
 */
record ReceivedRumors(Optional<NodeId> from, List<Rumor> rumors) {

  private static final ReceivedRumors NOTHING = new ReceivedRumors(Optional.empty(), List.of());

  static ReceivedRumors by(SimNode node, @Nullable GossipInput input) {
    return switch (input) {
      case GossipInput.Received(_, Packet packet) ->
          // A node's echo carries no information about members.
          packet.from().equals(node.id())
              ? NOTHING
              : new ReceivedRumors(Optional.of(packet.from()), packet.rumors());
      case GossipInput.StreamReceived(_, StreamMessage message) -> over(node, message);
      case null, default -> NOTHING;
    };
  }

  private static ReceivedRumors over(SimNode node, StreamMessage message) {
    return switch (message) {
      case StreamMessage.Compare(var member, _) ->
          member.id().equals(node.id()) && member.gossipAddress().equals(node.address())
              ? NOTHING
              : of(Stream.of(member));
      case StreamMessage.Rows(_, var rows, _) -> of(rows.stream().map(StreamMessage.Known::member));
      case StreamMessage.Probe _,
          StreamMessage.Alive _,
          StreamMessage.Same _,
          StreamMessage.Versions _,
          StreamMessage.WhoIs _ ->
          NOTHING;
      case StreamMessage.ThisIs(var latest) -> of(latest.stream());
    };
  }

  private static ReceivedRumors of(Stream<Member> members) {
    return new ReceivedRumors(Optional.empty(), members.<Rumor>map(Rumor.Told::new).toList());
  }
}
