package io.roster.testkit.quorum;

import io.roster.core.machine.Host;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.internal.swim.Swim;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.node.health.internal.protocol.HealthInput;
import io.roster.testkit.gossip.GossipSim;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the real gossip of a {@link LanHost}. */
final class LanGossip {
  static final GossipOptions OPTIONS = GossipOptions.lan();

  private record End(LanGossip peer, long peerStream, LanPipe pipe) {}

  final Swim swim;
  private final LanHost self;
  private final Host<GossipInput, GossipEffect> host;
  private final Map<Long, End> streams = new HashMap<>();
  private long lastAccepted;

  LanGossip(LanHost self, Swim swim) {
    this.self = self;
    this.swim = swim;
    host = new Host<>(swim, self.thread, this::perform);
    host.send(new GossipInput.Start(List.of()));
  }

  boolean isUp(LanHost other) {
    return swim.member(other.node.id.name()).filter(Member::isUp).isPresent();
  }

  void check(LanHost other) {
    host.send(new GossipInput.Check(other.node.id.name()));
  }

  private void perform(GossipEffect effect) {
    switch (effect) {
      case GossipEffect.Send(var to, var packet) -> send(self.lan.at(to), packet);
      case GossipEffect.Echo(long sequence) -> {
        var ping = new Packet.Ping(sequence, new Packet.Named(self.node.id.name()));
        send(self, new Packet(self.node.id, ping, List.of()));
      }
      case GossipEffect.Open(long stream, var to, var first) ->
          open(stream, self.lan.at(to), first);
      case GossipEffect.Write(long stream, var message, _) -> write(stream, message);
      case GossipEffect.Close(long stream) -> streams.remove(stream);
      case GossipEffect.Announce(var event) -> {
        self.health.host.send(new HealthInput.MemberChanged(event.member()));
        LanHost peer = self.lan.at(event.member().gossipAddress());
        if (peer != self
            && (event instanceof MemberEvent.Up || event instanceof MemberEvent.Down)) {
          self.lan.setMember(self, peer, event instanceof MemberEvent.Up);
        }
      }
      default -> {}
    }
  }

  private void send(LanHost to, Packet packet) {
    if (to != self && (self.dropsUdp || to.dropsUdp)) {
      return;
    }
    long nanos =
        self.transmit(
            to,
            self.measure(to, () -> PacketCodec.encode(packet).length + GossipSim.ENVELOPE_BYTES));
    if (nanos != LanHost.LOST) {
      var input = new GossipInput.Received(swim.self().gossipAddress(), packet);
      self.lan.simulation.at(nanos, () -> to.thread.deliver(() -> to.gossip.host.handle(input)));
    }
  }

  private void open(long stream, LanHost to, StreamMessage first) {
    var out = new LanPipe(self, to);
    var back = new LanPipe(to, self);
    long accepted = --to.gossip.lastAccepted;
    streams.put(stream, new End(to.gossip, accepted, out));
    to.gossip.streams.put(accepted, new End(this, stream, back));
    out.sendToKernel(
        0,
        () ->
            back.send(
                () -> 0,
                () -> {
                  if (!to.node.isUp()) {
                    fail(stream, true);
                  } else if (streams.containsKey(stream)) {
                    host.handle(new GossipInput.StreamAccepted(stream));
                    write(stream, first);
                  }
                }));
    self.lan.simulation.after(
        OPTIONS.streamTimeout(),
        () -> {
          out.close();
          back.close();
          to.gossip.streams.remove(accepted);
          fail(stream, false);
        });
  }

  private void write(long stream, StreamMessage message) {
    if (streams.get(stream) instanceof End(LanGossip peer, long peerStream, LanPipe pipe)) {
      pipe.send(
          () -> StreamCodec.encode(message).length + GossipSim.ENVELOPE_BYTES,
          () -> {
            if (peer.streams.containsKey(peerStream)) {
              peer.host.handle(new GossipInput.StreamReceived(peerStream, message));
            }
          });
    }
  }

  private void fail(long stream, boolean isRefused) {
    if (streams.remove(stream) != null) {
      host.send(new GossipInput.StreamFailed(stream, isRefused));
    }
  }
}
