package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.Agenda;
import io.roster.net.membership.wire.Packet;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/** Pings members on behalf of others and relays their acks. */
final class Relays {

  private static final int RELAYS_MAX = 1_024;

  private record Relay(
      NodeName requester, InetSocketAddress address, long sequence, Agenda.Timer late) {}

  private final Context context;
  private final Map<Long, Relay> open = new HashMap<>();

  Relays(Context context) {
    this.context = context;
  }

  void ping(NodeName requester, InetSocketAddress address, Packet.PingRequest request) {
    if (open.size() >= RELAYS_MAX) {
      return;
    }
    long own = context.nextSequence();
    var options = context.options;
    // The nack must arrive before the requester's probe ends.
    var late = context.after(options.probeTimeout().multipliedBy(4).dividedBy(5), () -> nack(own));
    open.put(own, new Relay(requester, address, request.sequence(), late));
    context.sendTo(
        request.target(),
        request.address(),
        new Packet.Ping(own, new Packet.Named(request.target())));
    context.after(options.probeInterval().multipliedBy(2), () -> open.remove(own));
  }

  private void nack(long own) {
    var relay = open.get(own);
    if (relay != null) {
      context.sendTo(relay.requester(), relay.address(), new Packet.Nack(relay.sequence()));
    }
  }

  void answered(long own, NodeId who) {
    var relay = open.remove(own);
    if (relay != null) {
      relay.late().cancel();
      context.sendTo(relay.requester(), relay.address(), new Packet.Ack(relay.sequence(), who));
    }
  }
}
