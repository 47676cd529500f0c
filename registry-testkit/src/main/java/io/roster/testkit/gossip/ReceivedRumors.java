package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The membership information in an input.
 *
 * @param from the sender, if the input proves that it is alive
 */
record ReceivedRumors(Optional<NodeId> from, List<Rumor> news) {

  private static final ReceivedRumors NOTHING = new ReceivedRumors(Optional.empty(), List.of());

  static ReceivedRumors by(SimNode node, GossipInput input) {
    return switch (input) {
      case GossipInput.Received(_, Packet packet) ->
          // A node's echo carries no information about members.
          packet.from().equals(node.id())
              ? NOTHING
              : new ReceivedRumors(Optional.of(packet.from()), packet.rumors());
      case GossipInput.StreamReceived(_, StreamMessage message) -> over(node, message);
      case GossipInput.Start _,
          GossipInput.Wake _,
          GossipInput.StreamAccepted _,
          GossipInput.StreamFailed _,
          GossipInput.Seeds _,
          GossipInput.Meet _,
          GossipInput.Publish _,
          GossipInput.Check _,
          GossipInput.Leave _ ->
          NOTHING;
    };
  }

  private static ReceivedRumors over(SimNode node, StreamMessage message) {
    return switch (message) {
      case StreamMessage.Compare(var member, _) ->
          member.id().equals(node.id()) && member.gossipAddress().equals(node.address())
              ? NOTHING
              : new ReceivedRumors(Optional.empty(), List.of(new Rumor.Told(member)));
      case StreamMessage.Rows(_, var rows, _) -> {
        var news = new ArrayList<Rumor>(rows.size());
        rows.forEach(row -> news.add(new Rumor.Told(row.member())));
        yield new ReceivedRumors(Optional.empty(), news);
      }
      case StreamMessage.Probe _,
          StreamMessage.Alive _,
          StreamMessage.Same _,
          StreamMessage.Versions _,
          StreamMessage.WhoIs _ ->
          NOTHING;
      case StreamMessage.ThisIs(var latest) ->
          new ReceivedRumors(
              Optional.empty(), latest.stream().<Rumor>map(Rumor.Told::new).toList());
    };
  }
}
