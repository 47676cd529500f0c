package io.roster.node.fleet.internal;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.hook.RemoteRouter;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.signal.Signal;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.junit.internal.LocalPartitions;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.mail.Packed;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.nodes.Nodes;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.WireException;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.host.storage.ConversionMarker;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.wire.ShardWire;
import io.roster.node.groups.Topics;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NamesCluster;
import io.roster.node.names.NamesOptions;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.node.quorum.internal.Tenure;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes in one JVM with real processes, names and fleets. Links are ordered and carry user messages
 * as bytes. A killed node neither sends nor receives.
 */
final class FleetCluster implements AutoCloseable {

  private final Map<NodeName, Node> nodes = new ConcurrentHashMap<>();
  private final LoopbackNetwork network = new LoopbackNetwork();
  volatile boolean isStoreRebalancing;
  volatile long storeBytesMax = Long.MAX_VALUE;

  /** For the nodes that start next. */
  Optional<ConversionMarker.Source> conversionMarker = Optional.empty();

  /** For the nodes that start next. */
  StoreDemand demand = StoreDemand.NONE;

  /** Whether gossip sees the nodes of the other side. */
  private volatile boolean isReconnected;

  /** Runs in every tick of a fleet. */
  volatile Runnable onTick = () -> {};

  private final InMemoryNameStore store = new InMemoryNameStore();
  private final LocalPartitions partitions = new LocalPartitions();
  private final List<Runnable> repairs = new CopyOnWriteArrayList<>();

  /** No command overlaps a split or a heal. */
  private final Object sides = new Object();

  /** The nodes on the other side of a split, and their stores. */
  private volatile Set<Node> otherSide = Set.of();

  private volatile InMemoryNameStore otherStore = store;
  private volatile LocalPartitions otherPartitions = partitions;
  private final MessageTypes types;
  private final FleetOptions options;
  private final Consumer<Fleet> setUp;

  /** Selects the frames to drop. Runs on the sender's thread. */
  volatile BiPredicate<Node, Frame> loses = (_, _) -> false;

  /** Selects the commands for which the store is unavailable. */
  volatile BiPredicate<Node, Kind> delays = (_, _) -> false;

  FleetCluster(MessageTypes types, FleetOptions options, Consumer<Fleet> setUp) {
    this.types = types;
    this.options = options;
    this.setUp = setUp;
  }

  static FleetOptions options(Duration startTimeout, Optional<Path> directory) {
    return new FleetOptions(
        startTimeout,
        directory,
        LinkOptions.Limits.DEFAULT.frameBytesMax(),
        Duration.ZERO,
        true,
        false,
        Integer.MAX_VALUE);
  }

  Node start(String name) {
    return start(name, 1);
  }

  /** A node of weight zero runs no workers. */
  Node start(String name, int weight) {
    var node = new Node(new NodeId(new NodeName(name), System.nanoTime()), weight);
    nodes.put(node.id.name(), node);
    node.join();
    setUp.accept(node.fleet);
    for (Node other : others(node)) {
      other.publish(new MemberEvent.Up(node.as(MemberState.ALIVE)));
      node.publish(new MemberEvent.Up(other.as(MemberState.ALIVE)));
      network.link(node.id.name(), other.id.name());
    }
    return node;
  }

  void kill(Node node) {
    if (!node.isUp) {
      return;
    }
    remove(node, MemberState.DEAD);
    node.processes.close();
    node.fleet.close();
  }

  void leave(Node node) {
    node.fleet.close();
    node.names.close();
    remove(node, MemberState.LEFT);
    node.processes.close();
  }

  /** Splits {@code some} from the others. Each side declares the other dead. */
  void cut(Node... some) {
    isReconnected = false;
    otherStore = new InMemoryNameStore();
    otherStore.merge(store);
    synchronized (sides) {
      otherPartitions = partitions.split();
      otherSide = Set.of(some);
    }
    acrossTheCut(
        (node, other) -> {
          network.cut(node.id.name(), other.id.name());
          node.publish(new MemberEvent.Down(other.as(MemberState.DEAD)));
        });
  }

  /** The nodes that were cut off give up their copies. */
  void heal() {
    heal(() -> {});
  }

  /** Runs {@code beforeLinks} when the stores are joined, but gossip and links are still cut. */
  void heal(Runnable beforeLinks) {
    var separated = otherSide;
    store.merge(otherStore);
    otherStore = store;
    synchronized (sides) {
      partitions.join(otherPartitions, separated.iterator().next().id.name(), nowMicros());
      separated.forEach(node -> node.merges++);
      otherSide = Set.of();
    }
    repairs.forEach(Runnable::run);
    beforeLinks.run();
    if (!isReconnected) {
      reconnect(separated);
    }
  }

  /** Ends a split for gossip and links. The stores stay apart until {@link #heal}. */
  void reconnect() {
    isReconnected = true;
    reconnect(otherSide);
  }

  private void reconnect(Set<Node> separated) {
    for (Node node : separated) {
      for (Node other : others(node)) {
        if (!separated.contains(other)) {
          node.publish(new MemberEvent.Up(other.as(MemberState.ALIVE)));
          other.publish(new MemberEvent.Up(node.as(MemberState.ALIVE)));
          network.link(node.id.name(), other.id.name());
        }
      }
    }
  }

  /** Sets a node aside, and takes it out of the store's members. */
  void exclude(Node sick) {
    nodes().forEach(node -> SickNodes.of(node.processes).setAside(Set.of(sick.id.name())));
    synchronized (sides) {
      sick.stale = Optional.of(partitions.split());
    }
  }

  void readmit(Node sick) {
    nodes().forEach(node -> SickNodes.of(node.processes).setAside(Set.of()));
    synchronized (sides) {
      partitions.join(sick.stale.orElseThrow(), sick.id.name(), nowMicros());
      sick.stale = Optional.empty();
      sick.merges++;
    }
  }

  private boolean isExcluded(Node node) {
    synchronized (sides) {
      return node.stale.isPresent();
    }
  }

  /** Loses a shard's partition on the side of {@code node}, as if all its copies were gone. */
  void lose(Node node, ShardId shard) {
    partitionsOf(node).lose(partition -> partition == Keys.partition(shard));
  }

  private LocalPartitions partitionsOf(Node node) {
    return otherSide.contains(node) ? otherPartitions : partitions;
  }

  private static long nowMicros() {
    return System.currentTimeMillis() * 1_000;
  }

  private void acrossTheCut(BiConsumer<Node, Node> action) {
    for (Node node : nodes()) {
      others(node).stream()
          .filter(other -> otherSide.contains(node) != otherSide.contains(other))
          .forEach(other -> action.accept(node, other));
    }
  }

  private void remove(Node node, MemberState state) {
    node.isUp = false;
    nodes.remove(node.id.name());
    network.leave(node.id.name());
    for (Node other : nodes.values()) {

      other.publish(new MemberEvent.Down(node.as(state)));
    }
  }

  /** Waits until all nodes may run workers. */
  void awaitWorking() {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () ->
                nodes().stream()
                    .allMatch(node -> node.fleet.admin().standing() == Standing.WORKING));
  }

  /** Whether a frame carries a message of this kind. */
  static boolean contains(Frame frame, Class<? extends ShardTraffic> kind) {
    try {
      return frame.feature() == Feature.FLEET
          && ShardWire.decode(frame.payload()).filter(kind::isInstance).isPresent();
    } catch (WireException e) {
      throw new IllegalStateException("a node sent an invalid frame", e);
    }
  }

  List<Node> nodes() {
    return nodes.values().stream().sorted(Comparator.comparing(n -> n.id)).toList();
  }

  private List<Node> others(Node node) {
    return nodes().stream().filter(n -> n != node).toList();
  }

  @Override
  public void close() {
    network.close();
    nodes()
        .forEach(
            node -> {
              node.fleet.close();
              node.isUp = false;
              node.names.close();
              node.processes.close();
              node.inbox.shutdownNow();
              node.gossip.shutdownNow();
            });
  }

  final class Node {
    final NodeId id;
    final ProcessSystem processes;
    final GlobalNames names;
    final NodeFleet fleet;

    private final MessageCodec codec;
    private final ExecutorService inbox;
    private final ExecutorService gossip;

    private final List<Membership.Listener> members = new CopyOnWriteArrayList<>();
    private volatile NodeMetadata metadata;
    private volatile boolean isUp = true;

    /** Guarded by {@link #sides}. */
    private final Transport transport;

    private int merges;

    /** Its stale copies while it is excluded. Guarded by {@link #sides}. */
    private Optional<LocalPartitions> stale = Optional.empty();

    private Node(NodeId id, int weight) {
      this.id = id;
      metadata =
          NodeMetadata.PLAIN
              .withArbiterReady(true)
              .withWeight(weight)
              .withProtocols(new ProtocolVersions(1, ClusterFeature.NEWEST));
      inbox = thread("inbox@");
      gossip = thread("gossip@");
      processes = ProcessSystem.builder(id).build();
      codec = new MessageCodec(types, processes);
      SignalGateway.of(processes).connect(new Router());
      transport = network.join(id, task -> later(inbox, task), frame -> loses.test(this, frame));
      var membership = new Gossip();
      names =
          NamesCluster.startNames(
              processes, transport, membership, new SharedStore(this), NamesOptions.DEFAULT);
      fleet =
          NodeFleet.start(
              new FleetPorts(
                  processes,
                  ByteBudget.of(processes),
                  transport,
                  new NoNetwork(),
                  membership,
                  membership,
                  names,
                  WorkerNames.of(processes),
                  Topics.start(processes, transport, types),
                  PublicationTap.of(processes),
                  codec,
                  new NodeMeters(id.name().value()),
                  Tenure.of(processes),
                  Map.of(),
                  InstantSource.system()),
              new FleetStorage(
                  Optional.empty(),
                  new SharedPartitions(this),
                  _ -> Thread::startVirtualThread,
                  conversionMarker),
              options);
      transport.onLinks(Transport.LinkListener.of(_ -> {}, SignalGateway.of(processes)::nodeDown));
    }

    void sendFleetFrame(Node to, ByteString payload) {
      var _ = transport.send(to.id.name(), Lane.control(), new Frame(Feature.FLEET, payload));
    }

    /** The store on this node's side. */
    WorkerStore workers() throws StoreException {
      var workers = new MemoryStore(new SharedPartitions(this), List::of);
      var _ = workers.census.survey(nowMicros());
      return workers;
    }

    /** All processes except the node's parts and their supervisor. */
    List<Pid> userProcesses() {
      Pid root = Part.supervisor(processes);
      return processes.processes().stream()
          .filter(pid -> !pid.equals(root))
          .filter(pid -> processes.info(pid).filter(it -> it.ancestors().isEmpty()).isPresent())
          .toList();
    }

    private void join() {
      publish(new MemberEvent.Up(as(MemberState.ALIVE)));
    }

    private ExecutorService thread(String role) {
      return Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name(role + id.name()).factory());
    }

    private void later(ExecutorService executor, Runnable action) {
      if (isUp) {
        executor.execute(
            () -> {
              if (isUp) {
                action.run();
              }
            });
      }
    }

    void publish(MemberEvent event) {
      later(gossip, () -> members.forEach(listener -> listener.on(event)));
    }

    private Member as(MemberState state) {
      return new Member(
          id, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), state, 1, metadata);
    }

    /** Returns false immediately after a kill or a split, even before this node detects it. */
    boolean isOnSideOf(NodeId other) {
      return side().anyMatch(n -> n.id.equals(other));
    }

    private Stream<Node> side() {
      return nodes().stream().filter(n -> otherSide.contains(n) == otherSide.contains(this));
    }

    private Optional<Node> peer(NodeName name) {
      return isUp ? Optional.ofNullable(nodes.get(name)).filter(p -> p != this) : Optional.empty();
    }

    private final class Gossip implements Membership {
      @Override
      public Member self() {
        return as(MemberState.ALIVE);
      }

      @Override
      public List<Member> members() {
        return (isReconnected ? nodes().stream() : side())
            .map(n -> n.as(MemberState.ALIVE))
            .toList();
      }

      @Override
      public Optional<Member> member(NodeName name) {
        return members().stream().filter(m -> m.id().name().equals(name)).findFirst();
      }

      @Override
      public void subscribe(Listener listener) {
        later(
            gossip,
            () -> {
              members().forEach(m -> listener.on(new MemberEvent.Up(m)));
              members.add(listener);
            });
      }

      @Override
      public void updateMetadata(UnaryOperator<NodeMetadata> change) {
        metadata = change.apply(metadata);
        nodes().forEach(n -> n.publish(new MemberEvent.Updated(Node.this.as(MemberState.ALIVE))));
      }
    }

    private final class Router implements RemoteRouter {
      @Override
      public SendResult route(Pid from, Destination to, Signal signal) {
        return carry(
            to.nodeName(),
            signal,
            (peer, s) -> SignalGateway.of(peer.processes).deliver(from, to, s));
      }

      @Override
      public SendResult route(Pid from, NodeName to, Signal signal) {
        return carry(
            to,
            signal,
            (peer, s) -> {
              if (s instanceof Signal.Down down) {
                SignalGateway.of(peer.processes).deliver(from, down);
              }
            });
      }

      private SendResult carry(NodeName to, Signal signal, BiConsumer<Node, Signal> deliver) {
        Optional<Node> peer = peer(to);
        if (peer.isEmpty()) {
          return new SendResult.ConnectionLost(to);
        }
        Node receiver = peer.get();
        if (!(signal instanceof Signal.Message message)) {
          receiver.later(receiver.inbox, () -> deliver.accept(receiver, signal));
          return SendResult.delivered();
        }
        try {
          Packed packed = codec.pack(message.body());
          receiver.later(
              receiver.inbox,
              () ->
                  deliver.accept(
                      receiver,
                      new Signal.Message(
                          receiver.read(packed),
                          message.deadlineNanos(),
                          message.monitor(),
                          message.traceparent())));
          return SendResult.delivered();
        } catch (Exception e) {
          return new SendResult.NotEncodable(String.valueOf(e));
        }
      }
    }

    private Object read(Packed packed) {
      try {
        return codec.unpack(packed);
      } catch (Exception e) {
        throw new IllegalStateException("a message cannot be read", e);
      }
    }
  }

  /** A node's access to the name store, which outlives all nodes. */
  private final class SharedStore implements NameStore {
    private final Node node;

    SharedStore(Node node) {
      this.node = node;
    }

    private InMemoryNameStore mine() {
      return otherSide.contains(node) ? otherStore : store;
    }

    @Override
    public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
      mine().submit(operation, done);
    }

    @Override
    public void scan(Consumer<List<StoredName.Held>> found) {
      mine().scan(found);
    }

    @Override
    public void onRepair(Consumer<Predicate<ProcessName>> listener) {
      repairs.add(() -> listener.accept(_ -> true));
    }

    @Override
    public void close() {}
  }

  /** A node's access to the memory store. It fails after the node is down. */
  private final class SharedPartitions implements MemoryPartitions {
    private final Node node;

    SharedPartitions(Node node) {
      this.node = node;
    }

    @Override
    public void submit(Request request, Consumer<MemoryOutcome> done) {
      node.later(node.inbox, () -> done.accept(run(request)));
    }

    @Override
    public List<MemoryOutcome> call(List<Request> requests) {
      return requests.stream().map(this::run).toList();
    }

    private MemoryOutcome run(Request request) {
      if (!node.isUp || isExcluded(node) || delays.test(node, request.command().getKind())) {
        return MemoryOutcome.newBuilder()
            .setResult(MemoryOutcome.Result.UNAVAILABLE)
            .setDetail("for the test")
            .build();
      }
      synchronized (sides) {
        return partitionsOf(node).run(request, nowMicros());
      }
    }

    @Override
    public NodeTable.Side side() {
      onTick.run();
      synchronized (sides) {
        return new NodeTable.Side(
            node.merges,
            node.side()
                .filter(it -> !isExcluded(it) && !isExcluded(node))
                .map(it -> it.id)
                .collect(Collectors.toSet()));
      }
    }

    @Override
    public StoreDemand demand() {
      return demand;
    }

    @Override
    public boolean isFounder() {
      return node.side()
          .min(Comparator.comparingLong(it -> it.id.incarnation()))
          .equals(Optional.of(node));
    }

    @Override
    public boolean isRebalancing() {
      return isStoreRebalancing;
    }

    @Override
    public long localBytes() {
      return 0;
    }

    @Override
    public long bytesMax() {
      return storeBytesMax;
    }
  }

  private static final class NoNetwork implements Nodes.Network {
    @Override
    public Optional<NodeName> meet(InetSocketAddress address) {
      return Optional.empty();
    }

    @Override
    public boolean disconnect(NodeName node) {
      return false;
    }
  }
}
