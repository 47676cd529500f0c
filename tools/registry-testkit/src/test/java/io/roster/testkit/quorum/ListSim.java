package io.roster.testkit.quorum;

import static com.google.common.base.Verify.verify;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.MajorityInput;
import io.roster.node.quorum.internal.protocol.MajorityMemory;
import io.roster.node.quorum.internal.protocol.MajorityMessage;
import io.roster.node.quorum.wire.MajorityCodec;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Nodes without voters that keep a majority list. A cut drops messages at once, and the two ends of
 * its link notice that up to some seconds later.
 */
final class ListSim {
  static final Duration RECOVERY_MAX = Duration.ofSeconds(20);
  private static final Duration STEP = Duration.ofMillis(200);

  final Simulation simulation;
  final RandomGenerator random;

  /** The last run of each name. */
  final Map<String, SimListNode> nodes = new TreeMap<>();

  List<String> seeds;

  /** Turns the invariant off, for what the manual says that a list cannot exclude. */
  boolean mayHaveTwoLists;

  int delayMillisMax = 2;
  long messages;

  private final Multiset<List<String>> cuts = HashMultiset.create();

  /** For each node and peer that it has a link to, when its last message arrives. */
  private final Table<NodeId, NodeId, Long> links = HashBasedTable.create();

  private long incarnations;

  ListSim(Simulation simulation, String... seeds) {
    this.simulation = simulation;
    this.seeds = List.of(seeds);
    random = simulation.fork();
    step();
  }

  /** Starts the nodes, which are also the seeds, and waits until the list is complete. */
  static ListSim started(Simulation simulation, String... names) {
    var cluster = new ListSim(simulation, names);
    Stream.of(names).forEach(cluster::start);
    cluster.awaitCalm();
    return cluster;
  }

  SimListNode node(String name) {
    return requireNonNull(nodes.get(name));
  }

  List<SimListNode> up() {
    return nodes.values().stream().filter(SimListNode::isUp).toList();
  }

  List<String> holders() {
    return up().stream().filter(SimListNode::isHeld).map(SimListNode::name).toList();
  }

  List<String> listOf(String name) {
    return node(name).status.voters().stream().map(NodeName::value).toList();
  }

  /** Starts or restarts a node with its data directory. */
  void start(String name) {
    start(name, Optional.ofNullable(nodes.get(name)).flatMap(it -> it.disk), true);
  }

  void startEmpty(String name) {
    start(name, Optional.empty(), true);
  }

  void startLastRelease(String name) {
    start(name, Optional.ofNullable(nodes.get(name)).flatMap(it -> it.disk), false);
  }

  private void start(String name, Optional<MajorityMemory> disk, boolean knowsLists) {
    crash(name);
    var id = new NodeId(new NodeName(name), ++incarnations);
    simulation.note(id + (disk.isPresent() ? " starts with its list" : " starts empty"));
    nodes.put(name, new SimListNode(this, id, disk, knowsLists));
  }

  void crash(String name) {
    SimListNode node = nodes.get(name);
    if (node != null && node.isUp()) {
      simulation.note(node.id + " stops");
      node.thread.crash();
      links.row(node.id).clear();
    }
  }

  /** Returns how long the node took. */
  Duration leave(String name) {
    node(name).send(new MajorityInput.Leave());
    return simulation.runUntil("left", RECOVERY_MAX, () -> !node(name).isUp());
  }

  /** Drops the messages in one direction. Returns the repair. */
  Runnable cut(String from, String to) {
    cuts.add(List.of(from, to));
    return () -> cuts.remove(List.of(from, to));
  }

  /** Drops the messages from {@code side} to all others, and those back unless it is one-way. */
  Runnable split(Collection<String> side, Collection<String> all, boolean isOneWay) {
    simulation.note("split " + side + (isOneWay ? ", one way" : ""));
    var repairs = new ArrayList<Runnable>();
    for (String inside : side) {
      for (String outside : all.stream().filter(it -> !side.contains(it)).toList()) {
        repairs.add(cut(inside, outside));
        repairs.add(isOneWay ? () -> {} : cut(outside, inside));
      }
    }
    repairs.add(() -> simulation.note("heal " + side));
    return () -> repairs.forEach(Runnable::run);
  }

  Runnable split(String... side) {
    return split(List.of(side), nodes.keySet(), false);
  }

  void transmit(SimListNode from, NodeId to, MajorityMessage message) {
    Long lastNanos = links.get(from.id, to);
    SimListNode target = node(to.name().value());
    if (lastNanos == null || !target.id.equals(to)) {
      return;
    }
    verify(target.knowsLists, "%s cannot read %s", to, message);
    messages++;
    long delayNanos = random.nextLong(Duration.ofMillis(delayMillisMax).toNanos());
    long atNanos = Math.max(lastNanos, simulation.nowNanos() + delayNanos);
    links.put(from.id, to, atNanos);
    simulation.at(
        atNanos,
        () -> {
          if (links.contains(to, from.id) && !cuts.contains(List.of(from.name(), target.name()))) {
            target.send(new MajorityInput.Received(from.id, overTheWire(to, message)));
          }
        });
  }

  private static MajorityMessage overTheWire(NodeId to, MajorityMessage message) {
    try {
      return (message instanceof MajorityMessage.Poll || message instanceof MajorityMessage.OfLease)
              && to.incarnation() % 4 != 0
          ? message // faster
          : MajorityCodec.decode(to, MajorityCodec.encode(to, message)).orElseThrow();
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  /** Stands in for gossip, the links and the search for seeds. */
  private void step() {
    simulation.after(STEP, this::step);
    for (var link : List.copyOf(links.cellSet())) {
      SimListNode node = node(link.getRowKey().name().value());
      NodeId peer = link.getColumnKey();
      SimListNode now = node(peer.name().value());
      if (!now.id.equals(peer) || (!reaches(node, now) && random.nextInt(8) == 0)) {
        links.remove(node.id, peer);
        node.send(new MajorityInput.LinkDown(peer));
      }
    }
    for (SimListNode node : up()) {
      up().stream()
          .filter(it -> !it.equals(node) && reaches(node, it))
          .forEach(it -> link(node, it));
    }
    up().stream().filter(it -> it.status.voters().isEmpty()).forEach(this::searchSeeds);
  }

  private boolean reaches(SimListNode one, SimListNode other) {
    return other.isUp()
        && !cuts.contains(List.of(one.name(), other.name()))
        && !cuts.contains(List.of(other.name(), one.name()));
  }

  private void link(SimListNode node, SimListNode peer) {
    if (!links.contains(node.id, peer.id)) {
      links.put(node.id, peer.id, 0L);
      node.send(new MajorityInput.LinkUp(peer.id, peer.knowsLists));
    }
  }

  private void searchSeeds(SimListNode node) {
    var members = Stream.concat(Stream.of(node.id), links.row(node.id).keySet().stream()).toList();
    var names = members.stream().map(it -> it.name().value()).toList();
    var absent = seeds.stream().filter(it -> !names.contains(it)).toList();
    boolean isEnough = absent.isEmpty() || 2 * absent.size() < seeds.size();
    node.send(new MajorityInput.Seeds(isEnough, absent, members.stream().collect(toSet())));
  }

  /** Waits until all running nodes hold a lease, and have the same list of the wanted size. */
  void awaitCalm() {
    for (long steps = RECOVERY_MAX.dividedBy(STEP); !isCalm(); steps--) {
      if (steps == 0) {
        throw simulation.failure("still not calm after " + RECOVERY_MAX, null);
      }
      simulation.runFor(STEP);
    }
  }

  private boolean isCalm() {
    var all = up().stream().filter(it -> it.knowsLists).toList();
    if (!all.stream().allMatch(SimListNode::isHeld)) {
      return false;
    }
    var list = all.getFirst().disk.orElseThrow().list();
    var running = all.stream().map(it -> it.id).toList();
    int size = Math.min(5, all.size() - 1 + all.size() % 2);
    return all.stream().allMatch(it -> it.disk.orElseThrow().list().equals(list))
        && list.members().size() == size
        && (size == 1 || running.containsAll(list.members()))
        && running.stream().map(NodeId::name).toList().containsAll(list.names());
  }

  static String describe(MajorityMemory memory) {
    var list = memory.list();
    return "%s, origin %s, term %d of %s, version %d, promised %d"
        .formatted(
            list.members(),
            list.origin().node(),
            list.term().number(),
            list.term().node(),
            list.version(),
            memory.promised().number());
  }
}
