package io.roster.node.health.internal;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Host;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.net.wire.IdentityWire;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.HealthEffect;
import io.roster.node.health.internal.protocol.HealthInput;
import io.roster.node.health.internal.protocol.HealthInput.Outcome;
import io.roster.node.health.internal.protocol.HealthMachine;
import io.roster.node.health.internal.protocol.HealthMessage;
import io.roster.node.health.internal.protocol.HealthSettings;
import io.roster.node.health.internal.protocol.ProbePath;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Runs the {@link HealthMachine} on a thread of its own, and logs its findings. */
public final class HealthPart {

  private static final Logger LOG = Loggers.of(HealthPart.class);
  static final TypeCodec CODEC = MessageTypes.standard().codecOf(HealthMessage.class);
  private static final Duration UDP_INTERVAL = Duration.ofSeconds(2);

  private final NettyTransport transport;
  private final GossipMembership gossip;
  private final SickNodes sick;
  private final Part part;
  private final Host<HealthInput, HealthEffect> host;

  public HealthPart(
      ProcessSystem system,
      NettyTransport transport,
      GossipMembership gossip,
      HealthSettings settings) {
    this.transport = transport;
    this.gossip = gossip;
    sick = SickNodes.of(system);
    part = Part.start(system, "health");
    host = new Host<>(new HealthMachine(system.node().name(), settings), part, this::perform);
  }

  /** Call it before the links open. Closing the result stops the part. */
  public Part start() {
    transport.onHealthFrames(this::receive);
    transport.onLinks(
        Transport.LinkListener.of(peer -> host.send(new HealthInput.LinkUp(peer.name())), _ -> {}));
    gossip.subscribe(event -> host.send(new HealthInput.MemberChanged(event.member())));
    sick.onCopies(copies -> host.send(new HealthInput.CopiesChanged(copies)));
    part.execute(this::watchUdp);
    return part;
  }

  private void watchUdp() {
    var _ = part.after(UDP_INTERVAL, this::watchUdp);
    gossip.findWithoutUdp(members -> host.send(new HealthInput.WithoutUdp(members)));
  }

  private void receive(NodeId from, ByteString bytes) {
    try {
      HealthMessage message = decode(bytes);
      if (message instanceof HealthMessage.Pong) {
        host.send(new HealthInput.Moved(from.name(), transport.movedBytes(from.name())));
      }
      host.send(new HealthInput.Received(from.name(), message, System.currentTimeMillis()));
    } catch (CodecException e) {
      LOG.debug("health: dropped an invalid frame from {}: {}", from, e.getMessage());
    }
  }

  static HealthMessage decode(ByteString bytes) throws CodecException {
    return (HealthMessage) CODEC.decode(bytes, IdentityWire.NO_REPLIES);
  }

  private void perform(HealthEffect effect) {
    switch (effect) {
      case HealthEffect.Send(var to, var message) -> send(to, message);
      case HealthEffect.ProbeStore(var peer, long id) ->
          probeStore(peer, outcome -> host.send(new HealthInput.StoreProbed(peer, id, outcome)));
      case HealthEffect.Publish(var diagnosis) -> {
        log(sick.diagnosis(), diagnosis);
        sick.publish(diagnosis);
      }
    }
  }

  private void send(NodeName to, HealthMessage message) {
    Lane lane = message.path() == ProbePath.DATA ? Lane.data(0) : Lane.control();
    try {
      transport.sendHealth(to, lane, CODEC.encode(message));
    } catch (CodecException e) {
      throw new IllegalStateException("invariant: every probe can be encoded", e);
    }
  }

  private void probeStore(NodeName peer, Consumer<Outcome> done) {
    var reply = sick.probeStore(peer);
    if (reply == null) {
      done.accept(Outcome.SKIPPED);
    } else {
      var _ =
          reply.whenComplete((_, e) -> done.accept(e == null ? Outcome.REPLIED : Outcome.FAILED));
    }
  }

  private void log(Diagnosis before, Diagnosis now) {
    for (NodeName node : Sets.union(before.sick().keySet(), now.sick().keySet())) {
      if (!now.sick().containsKey(node)) {
        LOG.info("{}: {}", transport.self(), now.line(node));
      } else if (!now.line(node).equals(before.line(node))) {
        LOG.warn("{}: {}", transport.self(), now.line(node));
      }
    }
  }
}
