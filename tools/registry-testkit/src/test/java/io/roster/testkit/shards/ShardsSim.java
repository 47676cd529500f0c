package io.roster.testkit.shards;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.memory.Eras;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster: its nodes, gossip, callers and faults. */
final class ShardsSim {

  static final int SHARDS = 4;
  static final String PER_ID = "cart";
  static final String DECLARED = "job";

  /** The last id is stopped now and then. */
  static final List<ProcessName> WORKERS =
      List.of(new ProcessName("job-1"), idOf("a"), idOf("b"), idOf("temp"));

  enum Kind {
    /** A node drains, and comes back. */
    DRAIN,
    JOIN,
    KILL,
    KILL_ALL,
    KILL_PROCESS,
    PAUSE,
    SPLIT,
    /** A node loses the others and the database. */
    ISOLATE,
    RESET_LINK,
    STORE_DOWN,
    STORE_CUT,
    STORE_FLAKY,
    /** All copies of a partition of the memory store are gone. */
    LOSE
  }

  /** A bug in the ports of the activations, which the checks must find. */
  enum Defect {
    NONE,
    EARLY_REPLY,
    REPEATED_UNCERTAIN_CALL,
    LOST_TIMER
  }

  /** If {@code isExclusive}, the workers' types have no merge. */
  record Plan(
      int nodes, boolean holdsAnswers, boolean isInMemory, boolean hasQuorum, boolean isExclusive) {
    Plan(int nodes, boolean holdsAnswers, boolean isInMemory, boolean hasQuorum) {
      this(nodes, holdsAnswers, isInMemory, hasQuorum, false);
    }

    Plan(int nodes, boolean holdsAnswers, boolean isInMemory) {
      this(nodes, holdsAnswers, isInMemory, false);
    }

    Plan(int nodes, boolean holdsAnswers) {
      this(nodes, holdsAnswers, false);
    }

    boolean isLarge() {
      return nodes > 16;
    }

    /** The ids of {@link #WORKERS} have the same shards with either number. */
    int shards() {
      return isLarge() ? Keys.SHARDS : SHARDS;
    }
  }

  final Simulation simulation;
  final SimClock clock;
  final RandomGenerator random;
  final Plan plan;

  /** With a database: the voters in each node's options. */
  final Function<NodeName, Set<NodeName>> votersOf;

  final InMemoryDatabase database;
  final Ledger ledger;
  final List<SimEnvelope> sent = new ArrayList<>();
  final StoreException lost = new StoreException("lost", true, null);
  final StoreException unsent = new StoreException("unsent", false, null);

  /** The data directories. */
  final Map<NodeName, Eras.Known> savedEras = new HashMap<>();

  /** If present, the ids are its accounts. */
  @Nullable MailSim bank;

  Defect defect = Defect.NONE;

  /** Whether a starting node reaches only the nodes of side 0, and founds a store without them. */
  boolean startsOnFirstSide;

  /** Whether the disks of all nodes are blocked. */
  boolean areDisksBlocked;

  /** The version of the states in the code of the nodes that start from now on: 1 or 2. */
  int version = 1;

  int outages;
  int flakiness;

  private final Map<NodeId, SimShardNode> all = new HashMap<>();
  private final List<SimShardNode> nodes = new ArrayList<>();
  private final Map<Set<NodeId>, SimShardNode.Wire> wires = new HashMap<>();
  private final Set<Integer> lostPartitions = new HashSet<>();

  /** The nodes whose gossip still hears the other side of a split. */
  private final List<SimShardNode> hearing = new ArrayList<>();

  private long incarnations;
  private int names;
  private int sides;
  private char entries;
  private boolean isCalling;

  ShardsSim(Simulation simulation, Plan plan) {
    this(simulation, plan, _ -> Set.of());
  }

  ShardsSim(Simulation simulation, Plan plan, Function<NodeName, Set<NodeName>> votersOf) {
    this.votersOf = votersOf;
    this.simulation = simulation;
    this.plan = plan;
    database = new InMemoryDatabase("sim", plan.shards());
    clock = new SimClock(simulation);
    random = simulation.random();
    ledger = new Ledger(plan.holdsAnswers && !plan.isInMemory);
    for (int i = 0; i < plan.nodes; i++) {
      var _ = start(nextName());
    }
    SimShardNode first = nodes.getFirst();
    first.execute(
        () ->
            first.node.declared().declare(WORKERS.getFirst(), DECLARED, ByteString.EMPTY, _ -> {}));
    awaitCalm();
  }

  /** The memory store has more shards. This id is in one of the few that the nodes open. */
  private static ProcessName idOf(String stem) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> new ProcessName(PER_ID + "/" + stem + i))
        .filter(name -> ShardId.of(PER_ID, name, Keys.SHARDS).index() < SHARDS)
        .findFirst()
        .orElseThrow();
  }

  /** Whether the partition of this worker has ever been lost. */
  boolean lost(ProcessName worker) {
    return lostPartitions.contains(Keys.partition(shardOf(worker)));
  }

  MailSim bank() {
    return requireNonNull(bank);
  }

  List<SimProcess> processes() {
    return nodes.stream().flatMap(node -> node.processes.values().stream()).toList();
  }

  List<SimShardNode> nodes() {
    return List.copyOf(nodes);
  }

  /** Also those of killed nodes. */
  Set<NodeId> incarnations() {
    return all.keySet();
  }

  SimShardNode node(NodeId id) {
    return requireNonNull(all.get(id));
  }

  void later(int millisMax, Runnable action) {
    long nanos = millisMax == 0 ? 0 : random.nextLong(millisMax * 1_000_000L);
    simulation.at(simulation.nowNanos() + nanos, action);
  }

  // Members and links

  private NodeName nextName() {
    int index = names++;
    return new NodeName(index < 26 ? Character.toString('a' + index) : "n" + index);
  }

  private SimShardNode start(NodeName name) {
    var node = new SimShardNode(this, new NodeId(name, ++incarnations));
    all.put(node.id, node);
    nodes.add(node);
    gossip(node, 100);
    return node;
  }

  private static boolean areConnected(SimShardNode one, SimShardNode other) {
    return one.isAlive
        && other.isAlive
        && one.side == other.side
        && !one.isPaused()
        && !other.isPaused();
  }

  /** Each other node learns by itself whether it reaches this one, and the other way round. */
  private void gossip(SimShardNode node, int millisMax) {
    for (SimShardNode other : nodes) {
      if (!other.equals(node)) {
        later(millisMax, () -> observe(other, node));
        later(millisMax, () -> observe(node, other));
      }
    }
  }

  private void observe(SimShardNode observer, SimShardNode peer) {
    boolean isUp = areConnected(observer, peer);
    SimShardNode.Wire wire = wires.get(Set.of(observer.id, peer.id));
    if (wire != null && (wire.isBroken || !isUp)) {
      unlink(observer, peer);
    }
    if (isUp) {
      Placement.Node seen = peer.describe();
      observer.execute(() -> observer.onUp(seen));
      link(observer, peer);
    } else if (!observer.isPaused() && !(peer.isAlive && hearing.contains(observer))) {
      observer.execute(() -> observer.onDown(peer.id));
    }
  }

  private void link(SimShardNode one, SimShardNode other) {
    var wire = new SimShardNode.Wire();
    if (wires.putIfAbsent(Set.of(one.id, other.id), wire) == null) {
      bothWays(
          one,
          other,
          (node, peer) -> {
            node.links.put(peer, wire);
            node.execute(() -> node.node.onLinkUp(peer));
          });
    }
  }

  private void unlink(SimShardNode one, SimShardNode other) {
    SimShardNode.Wire wire = wires.remove(Set.of(one.id, other.id));
    if (wire != null) {
      wire.isBroken = true;
      bothWays(
          one,
          other,
          (node, peer) -> {
            node.links.remove(peer);
            node.execute(() -> node.node.onLinkDown(peer));
          });
    }
  }

  private static void bothWays(
      SimShardNode one, SimShardNode other, BiConsumer<SimShardNode, NodeId> action) {
    one.run(() -> action.accept(one, other.id));
    other.run(() -> action.accept(other, one.id));
  }

  // Faults. Each returns the action that ends it.

  Runnable inject(FaultSchedule.Fault<Kind> fault) {
    if (nodes.isEmpty()) {
      return () -> {};
    }
    SimShardNode node = fault.target(nodes);
    return switch (fault.kind()) {
      case DRAIN -> drain(node);
      case JOIN -> join();
      case KILL -> hasLastCopies(node) ? () -> {} : kill(node);
      case KILL_ALL -> {
        List<Runnable> restarts = nodes().stream().map(this::kill).toList();
        yield () -> restarts.forEach(Runnable::run);
      }
      case KILL_PROCESS -> {
        node.run(() -> List.copyOf(node.processes.values()).forEach(ShardsSim::kill));
        yield () -> {};
      }
      case PAUSE -> pause(node);
      case SPLIT -> split(Stream.of(node, fault.otherTarget(nodes)).distinct().toList());
      case ISOLATE -> {
        Runnable heal = split(List.of(node));
        node.storeCuts++;
        yield () -> {
          node.storeCuts--;
          heal.run();
        };
      }
      case RESET_LINK -> {
        nodes.stream().filter(it -> !it.equals(node)).forEach(other -> unlink(node, other));
        gossip(node, 300);
        yield () -> {};
      }
      case STORE_DOWN -> storeDown();
      case STORE_CUT -> {
        node.storeCuts++;
        yield () -> node.storeCuts--;
      }
      case STORE_FLAKY -> {
        flakiness++;
        yield () -> flakiness--;
      }
      case LOSE -> {
        ShardId shard = shardOf(fault.otherTarget(WORKERS));
        lostPartitions.add(Keys.partition(shard));
        node.memory().lose(shard);
        if (plan.isExclusive) { // real copies go with their nodes, which begins an era
          nodes.stream().filter(node.memory()::isSharedWith).forEach(it -> it.memory().survey());
        }
        yield () -> {};
      }
    };
  }

  private boolean hasLastCopies(SimShardNode node) {
    return plan.isInMemory && nodes.stream().filter(node.memory()::isSharedWith).count() == 1;
  }

  private static void kill(SimProcess process) {
    process.exit(ExitReason.killed(), null);
  }

  Runnable kill(SimShardNode node) {
    node.isAlive = false;
    nodes.remove(node);
    nodes.forEach(other -> unlink(node, other));
    gossip(node, 700);
    return () -> start(node.id.name());
  }

  Runnable join() {
    if (nodes.size() < 5) {
      var _ = start(nextName());
    }
    return () -> {};
  }

  /** One node always stays, as a rolling restart would see to. */
  Runnable drain(SimShardNode node) {
    if (nodes.stream().noneMatch(other -> !other.equals(node) && !other.isLeaving)) {
      return () -> {};
    }
    setLeaving(node, true);
    return () -> setLeaving(node, false);
  }

  private void setLeaving(SimShardNode node, boolean isLeaving) {
    node.isLeaving = isLeaving;
    node.execute(() -> node.node.onUp(node.describe()));
    gossip(node, 200);
  }

  Runnable pause(SimShardNode node) {
    Runnable resume = node.pause();
    gossip(node, 1_500);
    return () -> {
      resume.run();
      gossip(node, 500);
      node.up.stream()
          .map(this::node)
          .filter(peer -> !peer.isAlive)
          .forEach(dead -> later(500, () -> observe(node, dead)));
    };
  }

  Runnable split(List<SimShardNode> group) {
    int side = ++sides;
    group.forEach(node -> node.side = side);
    regroup();
    return () -> {
      nodes.forEach(node -> node.side = node.side == side ? 0 : node.side);
      regroup();
    };
  }

  /** The group still hears the others, which hear nothing of it. */
  Runnable splitOneWay(List<SimShardNode> group) {
    hearing.addAll(group);
    Runnable heal = split(group);
    return () -> {
      group.forEach(hearing::remove);
      heal.run();
    };
  }

  private void regroup() {
    if (plan.isInMemory) {
      SimMemory.split(nodes);
      later(1_500, () -> SimMemory.merge(nodes));
    }
    wires.forEach(
        (ends, wire) ->
            wire.isBroken |= ends.stream().map(end -> node(end).side).distinct().count() > 1);
    for (SimShardNode observer : nodes) {
      // A slow node keeps serving after the others have taken its shards.
      int slowness = random.nextInt(3) == 0 ? 2_500 : 0;
      for (SimShardNode peer : nodes) {
        if (!peer.equals(observer)) {
          long millis = (long) slowness + random.nextInt(600);
          simulation.after(Duration.ofMillis(millis), () -> observe(observer, peer));
        }
      }
    }
  }

  Runnable storeDown() {
    outages++;
    return () -> outages--;
  }

  // Callers

  static ShardId shardOf(ProcessName worker) {
    return worker.equals(WORKERS.getFirst())
        ? ShardId.declared(worker)
        : ShardId.of(PER_ID, worker, SHARDS);
  }

  void startCalling() {
    isCalling = true;
    call();
  }

  void stopCalling() {
    isCalling = false;
  }

  /** Sends a few messages in a row, so that their order is at stake. */
  private void call() {
    if (!isCalling) {
      return;
    }
    later(100, this::call);
    if (nodes.isEmpty()) {
      return;
    }
    SimShardNode node = nodes.get(random.nextInt(nodes.size()));
    ProcessName worker = WORKERS.get(random.nextInt(WORKERS.size()));
    int choice = random.nextInt(10);
    if (choice == 0) {
      node.run(() -> List.copyOf(node.processes.values()).forEach(it -> it.activation.evict()));
    } else if (choice == 1 || (choice < 5 && worker.equals(WORKERS.getLast()))) {
      var kind = choice == 1 ? ShardEnvelope.Kind.WAKE : ShardEnvelope.Kind.STOP;
      node.run(() -> send(new SimEnvelope(node, worker, kind, SimEnvelope.READ, choice == 1)));
    } else {
      for (int i = random.nextInt(5); i >= 0; i--) {
        later(40, () -> node.run(() -> append(node, worker)));
      }
    }
  }

  private void append(SimShardNode node, ProcessName worker) {
    int choice = random.nextInt(4);
    char entry = choice == 0 ? SimEnvelope.READ : ++entries;
    send(new SimEnvelope(node, worker, ShardEnvelope.Kind.MESSAGE, entry, choice < 3));
  }

  void write(SimShardNode node, ProcessName worker) {
    send(new SimEnvelope(node, worker, ShardEnvelope.Kind.MESSAGE, ++entries, true));
  }

  private void send(SimEnvelope envelope) {
    simulation.note(() -> "%s sends %s".formatted(envelope.sender, envelope));
    sent.add(envelope);
    envelope.sender.router.send(shardOf(envelope.worker()), envelope);
  }

  /** Reads every worker from these nodes, and waits for each reply or failure. */
  List<SimEnvelope> readAll(List<SimShardNode> from) {
    var reads = new ArrayList<SimEnvelope>();
    for (SimShardNode node : from) {
      for (ProcessName worker : WORKERS) {
        reads.add(
            new SimEnvelope(node, worker, ShardEnvelope.Kind.MESSAGE, SimEnvelope.READ, true));
      }
    }
    reads.forEach(this::send);
    var _ =
        simulation.runUntil(
            "answering " + reads,
            Duration.ofSeconds(20),
            () -> reads.stream().allMatch(read -> read.isAnswered || read.failure != null));
    return reads;
  }

  // Goals

  void awaitCalm() {
    awaitCalm(nodes());
  }

  /** Waits until these nodes work, and each shard is open where their rings place it. */
  void awaitCalm(List<SimShardNode> side) {
    for (int round = 0; !isCalm(side); round++) {
      if (round == 200) {
        throw simulation.failure(
            "expected " + side + " to run all shards, got: " + headers(side), null);
      }
      simulation.runFor(Duration.ofMillis(100));
    }
  }

  private static List<Ownership> headers(List<SimShardNode> side) {
    return side.getFirst().query(WorkerStore::headers);
  }

  private boolean isCalm(List<SimShardNode> side) {
    Set<NodeId> ids = side.stream().map(node -> node.id).collect(toSet());
    List<Ownership> headers = headers(side);
    return headers.size() == plan.shards() + 1
        && side.stream().flatMap(node -> node.links.values().stream()).noneMatch(it -> it.isBroken)
        && side.stream()
            .allMatch(node -> node.scope().nodes().equals(ids) && node.node.moves().isEmpty())
        && headers.stream()
            .allMatch(ownership -> side.stream().allMatch(node -> knows(node, ownership)))
        && side.stream().mapToInt(node -> node.shards.all().size()).sum() == headers.size()
        && side.stream()
            .flatMap(node -> node.processes.values().stream())
            .anyMatch(it -> it.hasLoaded() && it.activation.ownership().shard().isDeclared());
  }

  private boolean knows(SimShardNode node, Ownership ownership) {
    return node.scope().standing() == Standing.WORKING
        && ownership.owner().isPresent()
        && node.placement.place(ownership.type(), ownership.shard()).equals(ownership.owner())
        && node.router.target(ownership.shard()).equals(Optional.of(ownership));
  }
}
