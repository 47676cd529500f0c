package io.roster.testkit.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Host;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.internal.link.Link;
import io.roster.net.transport.internal.link.LinkEffect;
import io.roster.net.transport.internal.link.LinkEffect.Dial;
import io.roster.net.transport.internal.link.LinkInput;
import io.roster.net.transport.internal.link.LinkMachine;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.SimScheduler;
import io.roster.testkit.sim.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One incarnation of a node: the real link machine and host, on simulated TCP connections. */
final class SimLinkNode {
  private static final Duration RETRANSMIT = Duration.ofMillis(700);

  final NodeId id;
  final SimScheduler scheduler;
  final Host<LinkInput, LinkEffect> host;

  /** The links that senders can use. */
  final Map<NodeName, LinkEffect.Publish> open = new TreeMap<>();

  int downs;

  /** The peers between their up and down events. */
  private final Map<NodeName, NodeId> up = new HashMap<>();

  private final Map<NodeName, Long> incarnations = new HashMap<>();
  private final Set<Endpoint> endpoints = new LinkedHashSet<>();
  private final Simulation simulation;
  private final SimNetwork<NodeName> network;
  private final Map<NodeName, SimLinkNode> nodes;

  SimLinkNode(
      NodeId id,
      Simulation simulation,
      SimNetwork<NodeName> network,
      Map<NodeName, SimLinkNode> nodes) {
    this.id = id;
    this.simulation = simulation;
    this.network = network;
    this.nodes = nodes;
    scheduler = new SimScheduler(simulation, simulation.random().nextLong(-1L << 50, 1L << 50));
    host =
        new Host<>(
            new LinkMachine(id, 2, LinkTimes.DEFAULT, simulation.fork()), scheduler, this::perform);
  }

  void connect(NodeId peer) {
    host.send(
        new LinkInput.Connect(peer, InetSocketAddress.createUnresolved(peer.name().value(), 1)));
  }

  /** The id of the open link to exactly this incarnation. */
  Optional<Long> linkId(NodeId peer) {
    return Optional.ofNullable(open.get(peer.name()))
        .filter(link -> link.link().peer().equals(peer))
        .map(link -> ((Endpoint) link.lanes().getFirst()).dial.info().link());
  }

  int connections() {
    return endpoints.size();
  }

  void closeSockets() {
    List.copyOf(endpoints).forEach(Endpoint::close);
  }

  private void perform(LinkEffect effect) {
    switch (effect) {
      case Dial dial -> dial(dial);
      case LinkEffect.Attach(var link, Endpoint end) -> end.attach(link);
      case LinkEffect.Accept(Endpoint end) -> end.send(remote -> remote.succeed(id));
      case LinkEffect.Refuse(Endpoint end, var code, var detail) -> {
        end.send(remote -> remote.fail(code, detail));
        end.close();
      }
      case LinkEffect.Discard(Endpoint end) -> end.close();
      case LinkEffect.Relay(Endpoint end, var request, var nextHop, boolean isLastHop) -> {
        endpoints.remove(end);
        var onward = new Route.Onward(request.target(), request.relaysLeft() - 1);
        end.remote.extend(nextHop, isLastHop ? end.dial.route() : onward);
      }
      case LinkEffect.Publish link -> publish(link);
      case LinkEffect.Up(var peer, var _) -> {
        assertThat(up.put(peer.name(), peer)).as("up twice").isNull();
        assertThat(incarnations.merge(peer.name(), peer.incarnation(), Math::max))
            .isEqualTo(peer.incarnation());
      }
      case LinkEffect.Down(var peer) -> {
        downs++;
        assertThat(up.remove(peer.name())).as("down without up").isEqualTo(peer);
      }
      case LinkEffect.Switch(Endpoint relayed, var _) -> endpoints.remove(relayed);
      case LinkEffect.Close(var link, var connections, var _, var _) -> {
        open.remove(link.peer().name());
        connections.forEach(end -> ((Endpoint) end).close());
        scheduler.after(network.delay(), () -> host.handle(new LinkInput.Closed(link)));
      }
      case LinkEffect.Heartbeat(var connections) -> {
        var silent = connections.stream().filter(end -> !((Endpoint) end).heartbeat()).toList();
        host.handle(new LinkInput.Silent(Set.copyOf(silent)));
      }
      case LinkEffect.Log(var _, var message) -> simulation.note(() -> id + ": " + message);
      case LinkEffect _ -> {}
    }
  }

  private void publish(LinkEffect.Publish link) {
    var peer = link.link().peer();
    open.put(peer.name(), link);
    Optional.ofNullable(nodes.get(peer.name()))
        .filter(node -> node.id.equals(peer))
        .flatMap(node -> node.linkId(id))
        .ifPresent(theirs -> assertThat(linkId(peer)).as("one link per pair").contains(theirs));
  }

  private SimLinkNode at(InetSocketAddress address) {
    return Objects.requireNonNull(nodes.get(new NodeName(address.getHostString())));
  }

  private void dial(Dial dial) {
    var end = new Endpoint(dial, new ArrayList<>(List.of(this)));
    end.isDialling = true;
    if (!passes(this, at(dial.address())) || at(dial.address()).scheduler.isCrashed()) {
      scheduler.after(dial.connectTimeout(), () -> end.fail(RefusalCode.OTHER, "connect timeout"));
      return;
    }
    var onward = new Route.Onward(dial.link().peer().name(), LinkMachine.RELAYS_MAX - 1);
    scheduler.after(
        network.handshake(),
        () -> {
          host.handle(new LinkInput.HelloSent(dial));
          end.extend(dial.address(), dial.route() instanceof Route.Via ? onward : dial.route());
          scheduler.after(
              LinkTimes.DEFAULT.handshake(),
              () -> end.fail(RefusalCode.OTHER, "handshake timeout"));
        });
  }

  private boolean passes(SimLinkNode one, SimLinkNode other) {
    return network.passes(one.id.name(), other.id.name())
        && network.passes(other.id.name(), one.id.name());
  }

  /** This node's end of a connection. Segments arrive in order, and wait while the path is cut. */
  private final class Endpoint implements Link.Connection {
    private final Dial dial;

    /** The dialler, any relays and the target. Both ends share the list. */
    private final List<SimLinkNode> path;

    private final Queue<Consumer<Endpoint>> segments = new ArrayDeque<>();
    private Endpoint remote = this;
    private @Nullable Link link;
    private boolean isDialling;
    private boolean hasActivity = true;

    Endpoint(Dial dial, List<SimLinkNode> path) {
      this.dial = dial;
      this.path = path;
      endpoints.add(this);
    }

    SimLinkNode node() {
      return SimLinkNode.this;
    }

    /** Connects the dialler's end to the next node of its path. */
    void extend(InetSocketAddress address, Route route) {
      if (!isDialling) {
        return;
      }
      var next = at(address);
      path.add(next);
      remote = next.new Endpoint(dial, path);
      remote.remote = this;
      var info =
          route instanceof Route.Onward ? new LaneInfo(0, 0, 1, Optional.empty()) : dial.info();
      send(end -> next.host.handle(new LinkInput.Incoming(id, info, route, end)));
    }

    void succeed(NodeId peer) {
      if (isDialling) {
        isDialling = false;
        host.handle(new LinkInput.DialSucceeded(dial, peer, this));
      }
    }

    void fail(RefusalCode code, String detail) {
      if (isDialling) {
        isDialling = false;
        close();
        host.send(new LinkInput.DialFailed(dial, code, detail));
      }
    }

    void attach(Link owner) {
      link = owner;
      if (!endpoints.contains(this)) {
        host.send(new LinkInput.Broken(owner, "connection lost"));
      }
    }

    /** Sends a heartbeat. Returns whether one has arrived since the last call. */
    boolean heartbeat() {
      send(end -> end.hasActivity = true);
      boolean result = hasActivity;
      hasActivity = false;
      return result;
    }

    void close() {
      if (endpoints.remove(this)) {
        fail(RefusalCode.OTHER, "closed during the handshake");
        send(Endpoint::close);
        if (link != null) {
          host.send(new LinkInput.Broken(link, "connection lost"));
        }
      }
    }

    void send(Consumer<Endpoint> segment) {
      segments.add(segment);
      if (segments.size() == 1) {
        simulation.after(network.delay(), this::transmit);
      }
    }

    private void transmit() {
      for (int hop = 1; hop < path.size(); hop++) {
        if (!passes(path.get(hop - 1), path.get(hop))) {
          simulation.after(RETRANSMIT, this::transmit);
          return;
        }
        if (hop < path.size() - 1 && path.get(hop).scheduler.isCrashed()) {
          segments.clear();
          segments.add(Endpoint::close);
        }
      }
      var receiver = remote;
      segments.forEach(
          segment -> receiver.node().scheduler.execute(() -> segment.accept(receiver)));
      segments.clear();
    }
  }
}
