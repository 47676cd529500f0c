package io.roster.testkit.shards;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.LoopPort;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.Ring;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.ShardEnvironment;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.side.DatabaseSide;
import io.roster.node.fleet.internal.side.MajoritySide;
import io.roster.node.fleet.internal.side.MemorySide;
import io.roster.node.fleet.internal.side.SideScope;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** One incarnation of a node: the real router and {@link ShardNode}, on simulated links. */
final class SimShardNode implements ShardEnvironment, Router.Host, DatabaseSide.Gossip {

  static final String UNREADABLE = "only newer code can read";

  private static final Object CONTROL = "control";
  private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("none", 1);

  /** Building a ring takes longer than a whole run. */
  private static final Map<Map<NodeName, Integer>, Ring> RINGS = new ConcurrentHashMap<>();

  /** The connections between two nodes. A broken one loses frames until its ends notice. */
  static final class Wire {
    boolean isBroken;
    final Map<List<Object>, Long> lastArrival = new HashMap<>();
  }

  final ShardsSim world;
  final NodeId id;
  final int version;
  final Router router;
  final ActivationPorts ports = new SimPorts(this).all();
  final Directory directory = new Directory();
  final LocalShards shards = new LocalShards();
  final Placement placement;
  final ShardNode node;
  final Optional<SimVoters> voters;
  final Map<Pid, SimProcess> processes = new LinkedHashMap<>();

  /** The links as this node knows them. */
  final Map<NodeId, Wire> links = new LinkedHashMap<>();

  /** The other nodes that its gossip sees. */
  final Set<NodeId> up = new LinkedHashSet<>();

  InMemoryDatabase database;
  int side;
  int storeCuts;
  Duration answerDelay = Duration.ZERO;
  boolean isAlive = true;
  boolean isLeaving;
  boolean isRefused;
  boolean hidesTypes;

  /** Like a node of release 7. Set it before the node's first step. */
  boolean ignoresVersions;

  private final SimStore store;
  private final WorkingSide workingSide;
  private final Optional<SimMemory> memory;
  private final long clockSkewMicros;
  private final Queue<Runnable> held = new ArrayDeque<>();
  private final Set<ProcessName> delayed = new HashSet<>();
  private int pauses;
  private boolean wasStoreAway;
  private long serials;
  private long tickNanos = Long.MAX_VALUE;

  SimShardNode(ShardsSim world, NodeId id) {
    this.world = world;
    this.id = id;
    version = world.version;
    database = world.database;
    clockSkewMicros = world.random.nextLong(60_000_000);
    store = new SimStore(world, this);
    voters = world.plan.isInMemory() ? Optional.of(new SimVoters(this)) : Optional.empty();
    router = new Router(id, shards, this);
    placement = new Placement(id, world.plan.shards(), this::ringOf);
    node = new ShardNode(directory, placement, shards, router, this);
    memory = world.plan.isInMemory() ? Optional.of(new SimMemory(this)) : Optional.empty();
    workingSide = newSide(node);
    var types = Set.of(ShardsSim.PER_ID, ShardsSim.DECLARED);
    execute(
        () -> {
          node.onUp(describe());
          node.setTypes(
              new ShardMessage.Types(
                  types,
                  world.plan.isExclusive() ? types : Set.of(),
                  ignoresVersions ? Map.of() : Maps.toMap(types, _ -> version)));
          workingSide.admit();
        });
  }

  private WorkingSide newSide(WorkingSide.Host host) {
    if (!world.plan.isInMemory()) {
      return new DatabaseSide(host, () -> database, store, this, world.votersOf.apply(id.name()));
    }
    var majority = new MajoritySide(host, voters.orElseThrow(), this::holders);
    memory().store.census.eras.follow(majority, placement::isExclusive);
    return new MemorySide(host, () -> memory().side(), majority);
  }

  /** A real store answers no survey until it has dropped its dead members. */
  private Set<NodeId> holders() {
    return Sets.filter(memory().side().nodes(), it -> world.node(it).isAlive);
  }

  /** Where the simulated workers run. */
  SideScope scope() {
    return workingSide.scope(world.plan.isExclusive());
  }

  SimMemory memory() {
    return memory.orElseThrow();
  }

  /** Reads or writes the store of this node's side at once. */
  <T> T query(StoreClient.Query<T> query) {
    try {
      return query.on(rows());
    } catch (StoreException e) {
      throw new AssertionError(e);
    }
  }

  WorkerStore rows() {
    return memory.isPresent() ? memory().store : database;
  }

  void onUp(Placement.Node peer) {
    up.add(peer.id());
    node.onUp(peer);
  }

  void onDown(NodeId peer) {
    up.remove(peer);
    node.onDown(peer);
  }

  Placement.Node describe() {
    return new Placement.Node(id, 1, isLeaving, false);
  }

  boolean isPaused() {
    return pauses > 0;
  }

  /** Returns the action that ends the pause. */
  Runnable pause() {
    pauses++;
    return () -> {
      pauses--;
      while (pauses == 0 && !held.isEmpty()) {
        run(held.remove());
      }
    };
  }

  void run(Runnable task) {
    if (isPaused()) {
      held.add(task);
    } else if (isAlive) {
      task.run();
    }
  }

  /** Runs a task on the node's thread. */
  void execute(Runnable task) {
    world.later(
        0,
        () ->
            run(
                () -> {
                  task.run();
                  tickWithin(0);
                }));
  }

  private void tickWithin(long millis) {
    long due = nowNanos() + millis * 1_000_000;
    if (due < tickNanos) {
      tickNanos = due;
      world.simulation.at(due, () -> run(() -> tick(due)));
    }
  }

  private void tick(long due) {
    if (due == tickNanos) {
      tickNanos = Long.MAX_VALUE;
      boolean wasAway = workingSide.isStoreAway() || wasStoreAway;
      tickWithin(node.tick() ? 100 : 200);
      memory.filter(it -> it.store.census.eras.needsSurvey()).ifPresent(SimMemory::survey);
      wasStoreAway = workingSide.isStoreAway();
      if (wasAway) {
        shards
            .all()
            .forEach(
                it -> it.activations().forEach(activation -> activation.expire(Optional.empty())));
      }
    }
  }

  /** Frames on one lane keep their order. Returns false if there is no link. */
  boolean send(NodeId to, Object lane, Consumer<SimShardNode> arrival) {
    Wire wire = links.get(to);
    if (wire == null) {
      return false;
    }
    long delay = world.random.nextLong(world.random.nextInt(6) == 0 ? 60_000_000 : 3_000_000);
    SimShardNode peer = world.node(to);
    world.simulation.at(
        wire.lastArrival.merge(List.of(to, lane), nowNanos() + delay, Math::max),
        () -> {
          if (!wire.isBroken) {
            peer.run(() -> arrival.accept(peer));
          }
        });
    return true;
  }

  /** The clock of its workers. Two in three are as slow or as fast as a clock may be. */
  long wallMillis() {
    long skew = 3 * clockSkewMicros / 1_000 - Mail.SKEW_MILLIS;
    return world.clock.wallMillis() + Math.clamp(skew, 0, Mail.SKEW_MILLIS - 1);
  }

  @Override
  public Sent send(NodeId to, ShardTraffic traffic) {
    var message = (ShardMessage) traffic;
    if (hidesTypes && message instanceof ShardMessage.Types) {
      return new Sent.Queued();
    }
    world.simulation.note(() -> "%s -> %s: %s".formatted(id, to, message));
    Object lane =
        message instanceof ShardMessage.Forwarded(Ownership ownership)
            ? ownership.shard()
            : CONTROL;
    return send(to, lane, peer -> peer.execute(() -> peer.receive(id, message)))
        ? new Sent.Queued()
        : new Sent.NotConnected();
  }

  private void receive(NodeId from, ShardMessage message) {
    switch (message) {
      case ShardMessage.Versions _ when ignoresVersions -> {}
      case ShardMessage.Types(var aliases, var exclusive, _) when ignoresVersions ->
          node.onMessage(from, new ShardMessage.Types(aliases, exclusive, Map.of()));
      default -> node.onMessage(from, message);
    }
  }

  @Override
  public boolean sendMarker(Ownership ownership) {
    ShardId shard = ownership.shard();
    return send(
        ownership.owner().orElseThrow(),
        shard,
        owner -> owner.send(id, shard, _ -> router.onMarker(shard, ownership.term())));
  }

  @Override
  public void onHolding(ShardId shard) {
    execute(() -> node.onHolding(shard));
  }

  @Override
  public long nowNanos() {
    return world.simulation.nowNanos();
  }

  @Override
  public long nowMicros() {
    return nowNanos() / 1_000 + clockSkewMicros + 1;
  }

  @Override
  public NodeTable.Presence presence(Set<NodeId> reaches, long beats) {
    return new NodeTable.Presence(id, NOWHERE, reaches, beats);
  }

  @Override
  public boolean hasLeft(NodeId node) {
    return false; // a simulated node is only drained or killed
  }

  @Override
  public void meet(NodeTable.Presence stranger) {}

  @Override
  public void onOtherDatabase(NodeId peer) {
    if (database.equals(world.database)) {
      throw new AssertionError(id + " takes the database of " + peer + " for another one");
    }
    isRefused = true;
  }

  @Override
  public NodeId self() {
    return id;
  }

  private Ring ringOf(Map<NodeName, Integer> weights) {
    return world.plan.isLarge() ? new Ring(weights, 4) : RINGS.computeIfAbsent(weights, Ring::new);
  }

  @Override
  public Type type(String alias) {
    return new Type(alias.equals(ShardsSim.PER_ID), world.plan.holdsAnswers(), true);
  }

  @Override
  public boolean hasRoomFor(int workers) {
    return true;
  }

  @Override
  public Set<NodeId> peers() {
    return links.keySet();
  }

  @Override
  public String obstacle(ShardId shard) {
    return "no owner";
  }

  @Override
  public void onMoveEnded(Moving move, Optional<String> failure) {
    world.simulation.note(() -> "%s: %s has ended: %s".formatted(id, move, failure));
  }

  @Override
  public void onShutDown(int workers) {}

  @Override
  public StoreClient store() {
    return store;
  }

  @Override
  public LoopPort spawn(Activation activation) {
    var process = new SimProcess(this, activation, new Pid(id, ++serials));
    processes.put(process.pid(), process);
    store.journals.put(activation.name(), process.journal);
    return process.loop;
  }

  /** A worker whose state this node cannot read does not start again at once. */
  void delayStart(ProcessName worker) {
    delayed.add(worker);
    world.simulation.after(Duration.ofSeconds(1), () -> delayed.remove(worker));
  }

  @Override
  public Optional<String> refusal(ProcessName worker) {
    return Optional.of(UNREADABLE).filter(_ -> delayed.contains(worker));
  }

  @Override
  public WorkingSide side() {
    return workingSide;
  }

  @Override
  public void keep(Ownership ownership, Kept state) {
    execute(() -> node.keep(ownership, state, () -> {}));
  }

  @Override
  public void onChanged(Shard shard) {
    execute(() -> node.onChanged(shard));
  }

  @Override
  public void onNewerState(ShardId shard, int stored) {
    if (!ignoresVersions) {
      execute(() -> node.onNewerState(shard, stored));
    }
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
