package io.roster.node.cluster.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.nodes.Nodes;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.Transport;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.NodeSecrets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The links part of a node: keeps a link to every member that is up. It keeps dialing a failed
 * member, which may be on the other side of a split, and forgets a member that left. Thread-safe.
 */
public final class MemberLinks implements Nodes.Network, Transport.LinkListener, AutoCloseable {
  private final ProcessSystem system;
  private final NettyTransport transport;
  private final GossipMembership membership;
  private final Part part;
  private final List<Membership.Listener> earlyListeners = new CopyOnWriteArrayList<>();

  private MemberLinks(ProcessSystem system, NettyTransport transport, GossipMembership membership) {
    this.system = system;
    this.transport = transport;
    this.membership = membership;
    this.part = Part.start(system, "links");
  }

  /** Binds the link port. It serves no connections before {@link #open}. */
  public static NettyTransport bind(NodeId id, NodeOptions options, NodeSecrets secrets)
      throws IOException {
    var security = options.security();
    var links = LinkOptions.of(options.cluster(), secrets.linkCookie());
    links = secrets.clientCookie().map(links::withClientCookie).orElse(links);
    links = links.withLimits(links.limits().withFrameBytesMax(options.messageBytesMax()));
    links = security.certificates().map(links::withCertificates).orElse(links);
    return NettyTransport.bind(
        id, new InetSocketAddress(options.bind(), options.linkPort()), links);
  }

  public static MemberLinks start(
      ProcessSystem system, NettyTransport transport, GossipMembership membership) {
    var links = new MemberLinks(system, transport, membership);
    transport.onLinks(links);
    return links;
  }

  /**
   * A view whose listeners receive a member's failure before this part fires the monitors of its
   * processes. Listeners must subscribe before {@link #open} and must not block.
   */
  public Membership beforeMonitors() {
    return new EarlyMembership();
  }

  /**
   * Starts to accept and dial links. Call it after the other parts have registered their frame
   * handlers.
   *
   * @param onAddresses receives the link addresses that clients can use, after each change
   */
  public void open(Consumer<List<InetSocketAddress>> onAddresses) {
    transport.open();
    part.execute(new CutLinks(part, transport, membership)::watch);
    part.onRestart(
        () ->
            membership.members().stream()
                .filter(Member::isUp)
                .forEach(member -> follow(new MemberEvent.Updated(member))));
    membership.subscribe(
        event -> {
          // Separate tasks, so that one failure does not skip the others.
          earlyListeners.forEach(listener -> part.execute(() -> listener.on(event)));
          part.execute(() -> onAddresses.accept(addressesForClients()));
          part.execute(() -> follow(event));
        });
  }

  private List<InetSocketAddress> addressesForClients() {
    return membership.members().stream()
        .filter(member -> member.isUp() && !member.metadata().leaving())
        .flatMap(member -> member.metadata().linkAddress().stream())
        .toList();
  }

  /** The last known link addresses of these nodes, even if they seem to have failed. */
  public List<InetSocketAddress> addressesOf(Set<NodeId> nodes) {
    return nodes.stream()
        .filter(node -> !node.equals(system.node()))
        .flatMap(node -> membership.member(node.name()).stream())
        .flatMap(member -> member.metadata().linkAddress().stream())
        .toList();
  }

  private void follow(MemberEvent event) {
    var member = event.member();
    if (member.id().name().equals(system.node().name())) {
      return;
    }
    if (member.isUp() && membership.isVoter(member.id().name())) {
      transport.admit(member.id());
    }
    switch (event) {
      case MemberEvent.Up _, MemberEvent.Updated _, MemberEvent.Refuted _ ->
          member.metadata().linkAddress().ifPresent(link -> transport.connect(member.id(), link));
      case MemberEvent.Suspected _ -> {}
      case MemberEvent.Down _ -> {
        SignalGateway.of(system).nodeDown(member.id());
        if (member.state() == MemberState.LEFT) {
          transport.forget(member.id());
        } else {
          // A process that got NoConnection must receive nothing more over the old link.
          transport.disconnect(member.id(), "gossip declared it down");
        }
      }
    }
  }

  @Override
  public void onUp(NodeId peer) {}

  /** Probes the peer at once: a crashed JVM closes its links long before the next regular probe. */
  @Override
  public void onDown(NodeId peer) {
    membership.check(peer.name());
  }

  @Override
  public Optional<NodeName> meet(InetSocketAddress address) {
    var known =
        membership.members().stream()
            .filter(member -> member.isUp() && member.gossipAddress().equals(address))
            .map(member -> member.id().name())
            .findAny();
    if (known.isEmpty()) {
      membership.meet(address);
    }
    return known;
  }

  @Override
  public boolean disconnect(NodeName node) {
    return transport.reset(node);
  }

  @Override
  public void close() {
    part.close();
  }

  private final class EarlyMembership implements Membership {
    @Override
    public void subscribe(Listener listener) {
      earlyListeners.add(listener);
    }

    @Override
    public Member self() {
      return membership.self();
    }

    @Override
    public List<Member> members() {
      return membership.members();
    }

    @Override
    public Optional<Member> member(NodeName name) {
      return membership.member(name);
    }

    @Override
    public boolean isInContact() {
      return membership.isInContact();
    }

    @Override
    public void updateMetadata(UnaryOperator<NodeMetadata> change) {
      membership.updateMetadata(change);
    }
  }
}
