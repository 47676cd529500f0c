package io.roster.testkit.gossip;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * I7: a node retransmits a rumor at most {@code multiplier * ceil(log10(members + 1))} times.
 *
 * <p>Direct notifications do not count: a rumor sent to its subject, a node's own leave, and its
 * reply to an accusation. The count restarts when the node hears a rumor about itself or a member
 * comes up, because a duplicate process can cause the same rumor again.
 */
final class RetransmitCheck {

  private final GossipSim cluster;
  private final SimNode node;

  /** The latest rumor about each name. Older ones are not retransmitted. */
  private final Map<NodeName, Passed> passed = new HashMap<>();

  private int mostUp;

  private record Passed(Rumor rumor, int times) {}

  RetransmitCheck(GossipSim cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
  }

  void stepped(@Nullable GossipInput input, ReceivedRumors received, List<GossipEffect> effects) {
    mostUp = Math.max(mostUp, node.swim().upCount());
    for (Rumor rumor : received.rumors()) {
      if (rumor.about().equals(node.id())) {
        passed.remove(node.name());
      }
    }
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Announce(MemberEvent.Up(Member member))) {
        passed.remove(member.id().name());
      }
      if (effect instanceof GossipEffect.Send send) {
        send.packet().rumors().stream()
            .filter(rumor -> !concerns(rumor, send, input))
            .forEach(this::pass);
      }
    }
  }

  private void pass(Rumor rumor) {
    var last = passed.get(rumor.about().name());
    int times = last != null && last.rumor.equals(rumor) ? last.times + 1 : 1;
    passed.put(rumor.about().name(), new Passed(rumor, times));
    int most =
        cluster.options().retransmitMultiplier()
            * Math.max(1, (int) Math.ceil(Math.log10(mostUp + 1.0)));
    Invariant.I7.require(
        times <= most,
        () -> "%s retransmits %s %d times, limit %d".formatted(node.id(), rumor, times, most));
  }

  private boolean concerns(Rumor rumor, GossipEffect.Send send, @Nullable GossipInput input) {
    var about = rumor.about().name();
    if (isOf(about, send.to())
        || (about.equals(node.name()) && input instanceof GossipInput.Leave)) {
      return true;
    }
    if (input instanceof GossipInput.Received(var source, Packet packet)) {
      var asker = packet.from().name();
      // The reply to a duplicate process goes to the known address of that name.
      boolean answer = source.equals(send.to()) || isOf(asker, send.to());
      return answer && (about.equals(asker) || about.equals(node.name()));
    }
    return false;
  }

  private boolean isOf(NodeName name, InetSocketAddress address) {
    return cluster.at(address).filter(there -> there.name().equals(name)).isPresent();
  }
}
