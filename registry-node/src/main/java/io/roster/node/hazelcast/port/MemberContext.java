package io.roster.node.hazelcast.port;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.EndpointConfig;
import com.hazelcast.instance.AddressPicker;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.cluster.impl.JoinMessage;
import com.hazelcast.internal.cluster.impl.JoinRequest;
import com.hazelcast.internal.cluster.impl.VersionMismatchException;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.server.Server;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.ChannelInitializerFunction;
import com.hazelcast.internal.server.tcp.LocalAddressRegistry;
import com.hazelcast.internal.server.tcp.PacketDecoder;
import com.hazelcast.internal.server.tcp.ServerSocketRegistry;
import com.hazelcast.internal.server.tcp.TcpServer;
import com.hazelcast.nio.MemberSocketInterceptor;
import io.roster.net.internal.detour.Detour;
import io.roster.node.hazelcast.internal.detour.DetourNetworking;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;

/** Installs {@link MemberAcceptor}, outbound authentication and TLS into Hazelcast 5.7.0. */
final class MemberContext extends DefaultNodeContext {

  private final MemberPort members;

  MemberContext(MemberPort members) {
    this.members = members;
  }

  @Override
  public NodeExtension createNodeExtension(Node node) {
    return new Extension(node, members);
  }

  @Override
  public AddressPicker createAddressPicker(Node node) {
    PrivateMember.afterLogging();
    return super.createAddressPicker(node);
  }

  @Override
  public Server createServer(
      Node node, ServerSocketRegistry registry, LocalAddressRegistry addresses) {
    var port = registry.iterator().next().getChannel();
    var closesPort =
        new ServerSocketRegistry(Map.of(EndpointQualifier.MEMBER, port), false) {
          /* Hazelcast's own acceptor gets no port. */
          @Override
          public Iterator<Pair> iterator() {
            return Collections.emptyIterator();
          }
        };
    var server = (TcpServer) super.createServer(node, closesPort, addresses);
    if (Detour.OF_THIS_JVM.isPresent()) {
      // Only a server gives access to Hazelcast's networking. The first one has started nothing.
      server =
          new TcpServer(
              node.getConfig(),
              server.getContext(),
              closesPort,
              addresses,
              node.getNodeEngine().getMetricsRegistry(),
              new DetourNetworking(server.getNetworking(), Detour.OF_THIS_JVM.get()),
              node.getNodeExtension().createChannelInitializerFn(server.getContext()));
    }
    try {
      MemberAcceptor.start(port, server, members);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return server;
  }

  private static final class Extension extends DefaultNodeExtension {

    private final MemberPort members;

    Extension(Node node, MemberPort members) {
      super(node);
      this.members = members;
    }

    /** Logs the reasons, because Hazelcast's own log is off. */
    @Override
    public void validateJoinRequest(JoinMessage request) {
      if (request instanceof JoinRequest join) {
        members.checkJoin(join.getAddress().getHost(), join.getAttributes());
      }
      try {
        super.validateJoinRequest(request);
      } catch (VersionMismatchException e) {
        String reason =
            "expected Hazelcast %s, got: %s"
                .formatted(node.getVersion().asVersion(), request.getMemberVersion());
        members.refused(request.getAddress().getHost(), PeerRefusedException.of(reason));
        throw e;
      }
    }

    @Override
    public InboundHandler<?, ?>[] createInboundHandlers(
        EndpointQualifier endpoint, ServerConnection connection, ServerContext context) {
      Consumer<Packet> dispatcher = node.getNodeEngine().getPacketDispatcher();
      Consumer<Packet> filter =
          packet -> {
            Address sender = connection.getRemoteAddress();
            boolean isHandshake = packet.getPacketType() == Packet.Type.SERVER_CONTROL;
            if (isHandshake || sender == null || members.hears(sender)) {
              dispatcher.accept(packet);
            }
          };
      return new InboundHandler<?, ?>[] {new PacketDecoder(connection, filter)};
    }

    @Override
    public MemberSocketInterceptor getSocketInterceptor(EndpointQualifier endpoint) {
      return new Dialler(members);
    }

    @Override
    public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(
        ServerContext context) {
      var initializers =
          new ChannelInitializerFunction(context, node.getConfig()) {
            @Override
            protected ChannelInitializer provideMemberChannelInitializer(EndpointConfig endpoint) {
              var hazelcast = super.provideMemberChannelInitializer(endpoint);
              return channel -> initialize(channel, hazelcast);
            }
          };
      initializers.init();
      return initializers;
    }

    private void initialize(Channel channel, ChannelInitializer hazelcast) throws Exception {
      var tls = members.encryption(channel.socket());
      tls.ifPresent(session -> channel.inboundPipeline().addLast(new TlsDecoder(session)));
      hazelcast.initChannel(channel);
      tls.ifPresent(session -> channel.outboundPipeline().addLast(new TlsEncoder(session)));
    }
  }

  private record Dialler(MemberPort members) implements MemberSocketInterceptor {

    @Override
    public void init(Properties properties) {}

    @Override
    public void onConnect(Socket socket) throws IOException {
      members.dial(socket);
    }

    @Override
    public void onAccept(Socket socket) throws IOException {
      throw new IOException("invariant: Hazelcast accepts no connections itself");
    }
  }
}
