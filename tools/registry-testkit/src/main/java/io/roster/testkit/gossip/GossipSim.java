package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.internal.swim.Swim;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of simulated nodes that run gossip. */
public final class GossipSim {

  /** The overhead of encryption per message. */
  public static final int ENVELOPE_BYTES = 41;

  private final Simulation simulation;
  private final SimNetwork<InetSocketAddress> network;
  private final GossipOptions options;
  private final SimStreams streams;
  private final Map<NodeName, SimNode> nodes = new LinkedHashMap<>();

  /** Live processes whose name belongs to another process in {@link #nodes}. */
  private final Set<SimNode> twins = new LinkedHashSet<>();

  private final Map<InetSocketAddress, SimNode> byAddress = new LinkedHashMap<>();
  private final List<Observer> observers = new ArrayList<>();
  private Driver driver = SimNode::step;
  private ToLongFunction<SimNode> clock = SimNode::nowNanos;

  /** Caches the encoded packet sizes of the current step. */
  private final IdentityHashMap<Packet, Integer> sizes = new IdentityHashMap<>();

  private long calmSinceNanos = Long.MAX_VALUE;
  private boolean bytesCounted = true;
  private Predicate<NodeName> voters = _ -> false;

  @FunctionalInterface
  public interface Observer {

    /** Called after each step of a node, before its effects are performed. A tick has no input. */
    void stepped(SimNode node, @Nullable GossipInput input, List<GossipEffect> effects);
  }

  /** Runs one step of a machine. Tests replace it to inject bugs. */
  @FunctionalInterface
  interface Driver {

    List<GossipEffect> step(SimNode node, @Nullable GossipInput input, long nowNanos);
  }

  public GossipSim(Simulation simulation, LinkQuality link, GossipOptions options) {
    this.simulation = simulation;
    this.network = new SimNetwork<>(simulation, link);
    this.options = options;
    this.streams = new SimStreams(this, network, options.streamTimeout());
  }

  public Simulation simulation() {
    return simulation;
  }

  public SimNetwork<InetSocketAddress> network() {
    return network;
  }

  public GossipOptions options() {
    return options;
  }

  public void observe(Observer observer) {
    observers.add(observer);
  }

  /** Makes these names voters on the nodes that start from now on. */
  public void protect(Predicate<NodeName> names) {
    voters = names;
  }

  /** Disables byte counting, which is faster. */
  public void countNoBytes() {
    bytesCounted = false;
  }

  /** Declares that all faults have ended. */
  public void calm() {
    calmSinceNanos = simulation.nowNanos();
  }

  boolean isCalmSince(long nanos) {
    return nanos >= calmSinceNanos;
  }

  /** The latest process of each name. */
  public Collection<SimNode> nodes() {
    return nodes.values();
  }

  public SimNode node(String name) {
    return Optional.ofNullable(nodes.get(new NodeName(name)))
        .orElseThrow(() -> new IllegalArgumentException("expected a node, got: " + name));
  }

  public List<SimNode> running() {
    return processes().filter(SimNode::isRunning).toList();
  }

  /** The latest process of each name, and its live duplicates. */
  Stream<SimNode> processes() {
    return Stream.concat(nodes.values().stream(), twins.stream());
  }

  /** Replaces an exited node with a live duplicate, if there is one. */
  void ended(SimNode node) {
    twins.remove(node);
    if (nodes.get(node.name()) == node) {
      twins.stream()
          .filter(twin -> twin.name().equals(node.name()))
          .findFirst()
          .ifPresent(
              twin -> {
                twins.remove(twin);
                nodes.put(twin.name(), twin);
              });
    }
  }

  /** Starts nodes {@code n0}, {@code n1}, … that already know each other. */
  public void startJoined(int count) {
    var members = new ArrayList<Member>();
    for (int i = 0; i < count; i++) {
      members.add(member(new NodeId(new NodeName("n" + i), 1), address(i)));
    }
    var shared = new Swim.SharedView(members);
    for (Member member : members) {
      begin(shared.machine(member, options, simulation.fork()), List.of());
    }
  }

  public SimNode start(NodeId id, int index, List<InetSocketAddress> seeds) {
    return begin(new Swim(member(id, address(index)), options, simulation.fork()), seeds);
  }

  public SimNode restart(SimNode node, List<InetSocketAddress> seeds) {
    return restart(node, node.id().incarnation() + 1, seeds);
  }

  SimNode restart(SimNode node, long incarnation, List<InetSocketAddress> seeds) {
    var id = new NodeId(node.name(), incarnation);
    node.become(SimNode.State.KILLED);
    note(id + " restarts");
    return begin(new Swim(member(id, node.address()), options, simulation.fork()), seeds);
  }

  /** Stops the host, so that connections time out. */
  public void crash(SimNode node) {
    note(node.id() + " crashes with its host");
    node.become(SimNode.State.CRASHED);
  }

  /** Stops the process, so that its host refuses connections. */
  public void kill(SimNode node) {
    note(node.id() + " is killed");
    node.become(SimNode.State.KILLED);
  }

  public void pause(SimNode node, Duration time) {
    hold(node, SimNode.State.PAUSED, time);
  }

  /** Puts a running node into {@code state} for some time. */
  void hold(SimNode node, SimNode.State state, Duration time) {
    if (node.isRunning()) {
      note("%s is %s for %s".formatted(node.id(), state, time));
      node.become(state);
      simulation.after(
          time,
          () -> {
            if (node.state() == state) {
              note(node.id() + " resumes");
              node.become(SimNode.State.RUNNING);
            }
          });
    }
  }

  public void leave(SimNode node) {
    note(node.id() + " leaves");
    node.input(new GossipInput.Leave());
  }

  /** Whether all views are equal and list exactly the running nodes as alive. */
  public boolean isConverged() {
    var running = running();
    for (SimNode node : running) {
      if (!node.swim().digest().equals(running.getFirst().swim().digest())
          || node.swim().upCount() != running.size()
          || node.swim().suspicions() > 0) {
        return false;
      }
    }
    return running.stream().allMatch(node -> running.stream().allMatch(node::seesAlive));
  }

  public static InetSocketAddress address(int index) {
    byte[] ip = {10, (byte) (index >> 16), (byte) (index >> 8), (byte) index};
    try {
      return new InetSocketAddress(InetAddress.getByAddress(ip), 7_946);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("expected four bytes to be an address", e);
    }
  }

  void setDriver(Driver other) {
    driver = other;
  }

  /** Replaces the clocks of the nodes, for tests. */
  void setClock(ToLongFunction<SimNode> other) {
    clock = other;
  }

  List<GossipEffect> drive(SimNode node, @Nullable GossipInput input, long nowNanos) {
    var effects = driver.step(node, input, nowNanos);
    sizes.clear();
    for (Observer observer : observers) {
      observer.stepped(node, input, effects);
    }
    return effects;
  }

  long clockNanos(SimNode node) {
    return clock.applyAsLong(node);
  }

  Optional<SimNode> at(InetSocketAddress address) {
    return Optional.ofNullable(byAddress.get(address));
  }

  void note(String line) {
    simulation.note(line);
  }

  void perform(SimNode node, GossipEffect effect) {
    switch (effect) {
      case GossipEffect.Announce(var event) ->
          simulation.note(() -> node.id() + ": " + describe(event));
      case GossipEffect.Paused(var time) -> note(node.id() + " was paused for " + time);
      case GossipEffect.DeclaredDead _ -> note(node.id() + " learns that it was declared dead");
      case GossipEffect.Left() -> node.become(SimNode.State.LEFT);
      case GossipEffect.Superseded(NodeId by) -> {
        note(node.id() + " is replaced by " + by);
        node.become(SimNode.State.LEFT);
      }
      case GossipEffect.Refused(Member voter) -> {
        note(node.id() + " is refused as a copy of " + voter.id());
        node.become(SimNode.State.LEFT);
      }
      case GossipEffect.CopyFound(NodeId copy, _) -> note(node.id() + " refuses " + copy);
      case GossipEffect.Send _,
          GossipEffect.Echo _,
          GossipEffect.Open _,
          GossipEffect.Write _,
          GossipEffect.Close _
          when !node.canSend() ->
          node.holdBack(effect);

      case GossipEffect.Send(InetSocketAddress to, var packet) -> {
        int bytes = bytesCounted ? bytesOf(packet) : 0;
        node.countPacket(bytes);
        network.datagram(node.address(), to, () -> deliver(node.address(), to, packet, bytes));
      }
      case GossipEffect.Echo(long sequence) -> {
        var ping = new Packet.Ping(sequence, new Packet.Named(node.name()));
        var packet = new Packet(node.id(), ping, List.of());
        network.local(() -> node.receive(new GossipInput.Received(node.address(), packet)));
      }
      case GossipEffect.Open(long stream, InetSocketAddress to, var first) ->
          streams.open(node, stream, to, first);
      case GossipEffect.Write(long stream, var message, boolean last) ->
          streams.write(node, stream, message, last);
      case GossipEffect.Close(long stream) -> streams.close(node, stream);
    }
  }

  /** The size of a packet, including its envelope. */
  int bytesOf(Packet packet) {
    return sizes.computeIfAbsent(
        packet, unknown -> PacketCodec.encode(unknown).length + ENVELOPE_BYTES);
  }

  int bytesOf(StreamMessage message) {
    return bytesCounted ? StreamCodec.encode(message).length + ENVELOPE_BYTES + 4 : 0;
  }

  private static String describe(MemberEvent event) {
    var member = event.member();
    var kind = event.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    return kind
        + " "
        + member.id()
        + (member.isUp() ? " v" + member.version() : " " + member.state());
  }

  private void deliver(InetSocketAddress from, InetSocketAddress to, Packet packet, int bytes) {
    var receiver = byAddress.get(to);
    if (receiver != null) {
      receiver.countPacket(bytes);
      receiver.receive(new GossipInput.Received(from, packet));
    }
  }

  private SimNode begin(Swim swim, List<InetSocketAddress> seeds) {
    swim.protect(voters);
    var node = new SimNode(this, swim);
    var before = nodes.put(node.name(), node);
    if (before != null && before.state().isAlive()) {
      twins.add(before);
    }
    byAddress.put(node.address(), node);
    node.input(new GossipInput.Start(seeds));
    return node;
  }

  private static Member member(NodeId id, InetSocketAddress address) {
    var metadata =
        NodeMetadata.PLAIN
            .withLink(new InetSocketAddress(address.getAddress(), 7_100))
            .withArbiter(new InetSocketAddress(address.getAddress(), 5_701))
            .withArbiterReady(true);
    return new Member(id, address, MemberState.ALIVE, 0, metadata);
  }
}
