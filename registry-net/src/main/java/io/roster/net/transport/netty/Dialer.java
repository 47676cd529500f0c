package io.roster.net.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.roster.core.identity.NodeId;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Opens connections to other nodes: directly, through a relay, or as one. Thread-safe. */
final class Dialer implements Connector {

  /** How many relays a connection may pass. */
  static final int RELAYS_MAX = 4;

  /** Shorter than a handshake may take, so that the dialler can try another relay. */
  private static final Duration ONWARD_CONNECT = Duration.ofSeconds(1);

  private static final LaneInfo NO_LINK = new LaneInfo(0, 0, 1, Optional.empty());

  private final NodeId self;
  private final LinkOptions options;
  private final EventLoops loops;
  private final Channels channels;
  private final SecureRandom random = new SecureRandom();

  Dialer(NodeId self, LinkOptions options, EventLoops loops, Channels channels) {
    this.self = self;
    this.options = options;
    this.loops = loops;
    this.channels = channels;
  }

  @Override
  public void dial(
      InetSocketAddress address,
      Duration patience,
      Hello hello,
      Optional<NodeId> expected,
      DialHandshake.Outcome outcome) {
    var handshake = new DialHandshake(options, hello, expected, outcome);
    ChannelHandler first =
        hello.route() instanceof Route.Via
            ? askRelay(
                new Route.Onward(expected.orElseThrow().name(), RELAYS_MAX - 1),
                handshake,
                outcome::onFailed)
            : handshake;
    channels.dial(
        new Bootstrap().group(loops.group()).channel(loops.client()),
        address,
        patience,
        first,
        outcome::onFailed);
  }

  /**
   * Connects {@code inbound}, whose node has proved itself, with the node that it asks for. Runs on
   * the channel's thread.
   *
   * @param answer concludes the handshake of {@code inbound}
   */
  void relay(
      Channel inbound, Route.Onward asked, Routes routes, Consumer<Optional<Refused>> answer) {
    BiConsumer<RefusalCode, String> refuse =
        (_, detail) ->
            answer.accept(
                Optional.of(
                    new Refused(
                        RefusalCode.NO_ROUTE,
                        "%s cannot reach %s: %s".formatted(self, asked.target(), detail))));
    var hop =
        routes
            .nextHop(asked.target())
            .filter(next -> next.node().equals(asked.target()) || asked.relaysLeft() > 0);
    if (hop.isEmpty()) {
      refuse.accept(RefusalCode.NO_ROUTE, "no link");
      return;
    }
    ChannelHandler splice = Splice.onceActive(inbound, () -> answer.accept(Optional.empty()));
    ChannelHandler first =
        hop.get().node().equals(asked.target())
            ? splice
            : askRelay(new Route.Onward(asked.target(), asked.relaysLeft() - 1), splice, refuse);
    channels.dial(
        new Bootstrap().group(inbound.eventLoop()).channel(loops.client()),
        hop.get().address(),
        ONWARD_CONNECT,
        first,
        refuse);
  }

  /** A handshake with a relay, after which {@code next} talks to the target. */
  private ChannelHandler askRelay(
      Route.Onward onward, ChannelHandler next, BiConsumer<RefusalCode, String> failed) {
    return new DialHandshake(
        options,
        Handshake.hello(self, options.cluster(), NO_LINK, onward, random),
        Optional.empty(),
        new DialHandshake.Outcome() {
          @Override
          public void onOpen(LaneConnection lane, NodeId relay) {
            lane.channel().pipeline().replace(lane, "relayed", next);
            lane.channel().config().setAutoRead(true);
          }

          @Override
          public void onFailed(RefusalCode code, String detail) {
            failed.accept(code, detail);
          }
        });
  }
}
