package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.net.transport.Frame;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Raft;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.StateDigest;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Voters named a, b, c and so on, and one other node, on a simulated network. */
final class RaftSim {
  static final Duration PATIENCE = Duration.ofSeconds(30);
  static final Duration DOUBT = Duration.ofSeconds(16);
  static final int SNAPSHOT = 30;

  final Simulation simulation;
  final SimNetwork<NodeName> network;
  final Map<NodeName, SimLogNode> nodes = new TreeMap<>();
  final LedgerView.History history = new LedgerView.History();

  /** For each founding, whether it continued an earlier log. */
  final List<Boolean> foundings = new ArrayList<>();

  int replyBytes = Long.BYTES;
  long logNanos;
  long dueNanos = Long.MAX_VALUE;

  /** On top of the network's delay. Lowering it would reorder packets. */
  ToIntFunction<Packet> delayMillis = _ -> 0;

  // For the nodes that start from now on.
  List<NodeName> named;
  int snapshotEntries = SNAPSHOT;

  private final List<Predicate<Packet>> stalls = new ArrayList<>();
  private final List<Packet> stalled = new ArrayList<>();
  private final Map<List<Long>, StateDigest> digests = new HashMap<>();
  private long incarnations;

  record Packet(SimLogNode from, SimLogNode to, Frame frame, LogMessage message) {
    boolean is(Class<?> type) {
      return type.isInstance(message)
          || (message instanceof Raft raft && type.isInstance(raft.message()));
    }
  }

  RaftSim(Simulation simulation, int size) {
    this.simulation = simulation;
    network = new SimNetwork<>(simulation, LinkQuality.lan());
    named = names("abcde".substring(0, size));
    LoggedFailures.reportTo(this::fail);
  }

  /** In an event of its own, because a voter catches everything. */
  private void fail(String violation) {
    simulation.after(
        Duration.ZERO,
        () -> {
          throw new AssertionError(violation);
        });
  }

  void expectDivergence() {
    history.mayDiverge = true;
  }

  /** Also compares voters that never hear each other's digest. */
  void checkDigests(Status sent) {
    for (StateDigest digest : sent.digests()) {
      var first = digests.putIfAbsent(List.of(digest.log(), digest.index()), digest);
      if (first != null && !first.equals(digest) && !history.mayDiverge) {
        fail("a false alarm: " + digest + " after " + first);
      }
    }
  }

  static RaftSim of(int size) {
    return new RaftSim(new Simulation(1, false), size);
  }

  static List<NodeName> names(String letters) {
    return letters.chars().mapToObj(Character::toString).map(NodeName::new).toList();
  }

  RaftSim started() {
    named.forEach(it -> start(it.value()));
    start("z");
    recover();
    return this;
  }

  SimLogNode node(String name) {
    return Objects.requireNonNull(nodes.get(new NodeName(name)));
  }

  /** The node that does not vote. */
  SimLogNode outsider() {
    return node("z");
  }

  List<SimLogNode> voters() {
    return nodes.values().stream().filter(it -> named.contains(it.name)).toList();
  }

  Optional<SimLogNode> anyLeader() {
    return nodes.values().stream()
        .filter(SimLogNode::leads)
        .max(Comparator.comparingInt(it -> it.status.term()));
  }

  SimLogNode leader() {
    return anyLeader().orElseThrow();
  }

  List<SimLogNode> followers() {
    return voters().stream().filter(it -> !it.leads()).toList();
  }

  /** With an empty disk. */
  SimLogNode start(String name) {
    return start(new NodeName(name), new SimFolder());
  }

  /** With an empty disk that declares the cluster's first start. */
  SimLogNode startMarked(String name) {
    return start(new NodeName(name), new SimFolder().markFirstStart());
  }

  /** Replaces any node of that name. */
  SimLogNode start(NodeName name, SimFolder disk) {
    Optional.ofNullable(nodes.remove(name)).ifPresent(this::kill);
    var node = new SimLogNode(this, new NodeId(name, ++incarnations), disk);
    for (var peer : nodes.values()) {
      node.linked.add(peer.self());
      peer.linked.add(node.self());
      peer.links.onUp(node.self());
    }
    nodes.put(name, node);
    return node;
  }

  /** A crash that closes the links. */
  void kill(SimLogNode node) {
    node.crash();
    for (var peer : nodes.values()) {
      if (peer.linked.remove(node.self())) {
        peer.links.onDown(node.self());
      }
    }
  }

  SimLogNode restart(SimLogNode node) {
    return start(node.name, node.disk);
  }

  SimLogNode wipe(SimLogNode node) {
    return start(node.name.value());
  }

  void send(Packet packet) {
    if (stalls.stream().anyMatch(it -> it.test(packet))) {
      stalled.add(packet);
      return;
    }
    simulation.note(() -> "%s to %s: %s".formatted(packet.from, packet.to, packet.message));
    Runnable arrive =
        () -> {
          if (packet.to.isUp() && packet.to.linked.contains(packet.from.self())) {
            packet.to.receivedBytes += packet.frame.payload().size();
            packet.to.frames.onFrame(packet.from.self(), packet.frame);
          }
        };
    var delay = Duration.ofMillis(delayMillis.applyAsInt(packet));
    Runnable delayed = delay.isZero() ? arrive : () -> simulation.after(delay, arrive);
    network.connected(packet.from.name, packet.to.name, Duration.ZERO, delayed, () -> {});
  }

  /** Delays the matching packets until the returned action runs. */
  Runnable stall(Predicate<Packet> which) {
    stalls.add(which);
    return () -> {
      stalls.remove(which);
      var packets = List.copyOf(stalled);
      stalled.clear();
      packets.forEach(this::send);
    };
  }

  /** Replaces any split by one between these nodes and the rest. */
  void separate(SimLogNode... side) {
    var names = Stream.of(side).map(it -> it.name).toList();
    network.split(
        List.of(names, nodes.keySet().stream().filter(it -> !names.contains(it)).toList()));
  }

  /** Whether each named voter knows that exactly the named voters vote, in one log. */
  boolean allVote() {
    var disks = voters().stream().flatMap(it -> it.status.disk().stream()).toList();
    var ids = disks.stream().map(VoterDisk::id).toList();
    return ids.size() == named.size()
        && disks.stream()
            .allMatch(
                it ->
                    it.latest().equals(it.committed())
                        && it.lineage().equals(disks.getFirst().lineage())
                        && !it.hasRetired(it.lineage())
                        && it.latest().all().size() == ids.size()
                        && it.latest().voting().containsAll(ids));
  }

  LogOutcome outcome(CompletableFuture<LogOutcome> request) {
    simulation.runUntil("answered", PATIENCE.plusSeconds(1), request::isDone);
    return request.join();
  }

  /** Returns the time until the request succeeds. */
  Duration confirm(CompletableFuture<LogOutcome> request) {
    var start = simulation.now();
    if (!(outcome(request) instanceof LogOutcome.Applied)) {
      throw new AssertionError(request.join() + describe());
    }
    return simulation.now().minus(start);
  }

  void commit(int entries) {
    IntStream.range(0, entries).forEach(_ -> confirm(outsider().write()));
  }

  /** Requires that every running node can write and read, and returns the longest wait. */
  Duration settle() {
    var start = simulation.now();
    nodes.values().stream()
        .filter(SimLogNode::isUp)
        .flatMap(it -> Stream.of(it.write(), it.read()))
        .toList()
        .forEach(this::confirm);
    return simulation.now().minus(start);
  }

  /** Also requires that all voters get their vote. */
  void recover() {
    for (int i = 0; i < PATIENCE.toMillis() && !allVote(); i += 50) {
      runMillis(50);
    }
    assertThat(allVote()).as(() -> "all vote" + describe()).isTrue();
    settle();
  }

  private String describe() {
    return voters().stream().map(it -> "\n" + it + ": " + it.status).collect(Collectors.joining());
  }

  void await(String goal, BooleanSupplier reached) {
    simulation.runUntil(goal, PATIENCE, reached);
  }

  void runMillis(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }
}
