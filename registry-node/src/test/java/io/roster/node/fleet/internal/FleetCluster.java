package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.RemoteRouter;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.signal.Signal;
import io.roster.net.codec.MessageTypes;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.transport.Frame;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Transport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.record.InMemoryRecordStore;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NamesOptions;
import io.roster.node.names.internal.InMemoryNameStore;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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

/**
 * Nodes in one JVM with real processes, names and fleets. Links are ordered and carry user messages
 * as bytes. A killed node neither sends nor receives.
 */
final class FleetCluster implements AutoCloseable {

  private final Map<NodeName, Node> nodes = new ConcurrentHashMap<>();
  private final LoopbackNetwork network = new LoopbackNetwork();
  volatile boolean isStoreRebalancing;

  /** Runs in every tick of a fleet. */
  volatile Runnable onRebalancingCheck = () -> {};

  private final InMemoryNameStore store = new InMemoryNameStore();
  final InMemoryRecordStore records = new InMemoryRecordStore();
  private final List<Runnable> repairs = new CopyOnWriteArrayList<>();

  /** The nodes on the other side of a split, and their stores. */
  private volatile Set<Node> otherSide = Set.of();

  private volatile InMemoryNameStore otherStore = store;
  private volatile InMemoryRecordStore otherRecords = records;
  private final MessageTypes types;
  private final FleetOptions options;
  private final Consumer<Fleet> setUp;

  /** Selects the frames to drop. Runs on the sender's thread. */
  volatile BiPredicate<Node, Frame> loses = (_, _) -> false;

  /** Selects the record operations that fail as unavailable. */
  volatile BiPredicate<Node, RecordOperation> delays = (_, _) -> false;

  FleetCluster(MessageTypes types, FleetOptions options, Consumer<Fleet> setUp) {
    this.types = types;
    this.options = options;
    this.setUp = setUp;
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
    otherStore = new InMemoryNameStore();
    otherStore.merge(store);
    otherRecords = records.split();
    otherSide = Set.of(some);
    acrossTheCut(
        (node, other) -> {
          network.cut(node.id.name(), other.id.name());
          node.publish(new MemberEvent.Down(other.as(MemberState.DEAD)));
        });
  }

  void heal() {
    var separated = otherSide;
    store.merge(otherStore);
    otherStore = store;
    records.merge(otherRecords);
    otherRecords = records;
    otherSide = Set.of();
    repairs.forEach(Runnable::run);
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

  /** Loses a record on the side of {@code node}, as if all nodes with a copy were gone. */
  void lose(Node node, ProcessName name) {
    recordsOf(node).lose(name);
  }

  private InMemoryRecordStore recordsOf(Node node) {
    return otherSide.contains(node) ? otherRecords : records;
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
              node.isUp = false;
              node.fleet.close();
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
    final Fleet fleet;

    private final MessageCodec codec;
    private final ExecutorService inbox;
    private final ExecutorService gossip;

    private final List<Membership.Listener> members = new CopyOnWriteArrayList<>();
    private volatile NodeMetadata metadata;
    private volatile boolean isUp = true;

    private Node(NodeId id, int weight) {
      this.id = id;
      metadata = NodeMetadata.PLAIN.withArbiterReady(true).withWeight(weight);
      inbox = thread("inbox@");
      gossip = thread("gossip@");
      processes = ProcessSystem.builder(id).build();
      codec = MessageCodec.of(types, processes);
      SignalGateway.of(processes).connect(new Router());
      var transport =
          network.join(id, task -> later(inbox, task), frame -> loses.test(this, frame));
      var membership = new Gossip();
      names =
          GlobalNames.start(
              processes, transport, membership, new SharedStore(this), NamesOptions.DEFAULT);
      fleet =
          FleetNode.start(
              new FleetPorts(
                  processes,
                  transport,
                  membership,
                  names,
                  new SharedRecords(this),
                  codec,
                  Map.of()),
              options);
      transport.onLinks(Transport.LinkListener.of(_ -> {}, SignalGateway.of(processes)::nodeDown));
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
        return FleetCluster.this.nodes().stream()
            .filter(n -> otherSide.contains(n) == otherSide.contains(Node.this))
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
                SignalGateway.of(peer.processes).deliver(down);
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
          ByteString bytes = codec.encode(message.body());
          receiver.later(
              receiver.inbox,
              () ->
                  deliver.accept(
                      receiver,
                      new Signal.Message(
                          receiver.read(bytes),
                          message.deadlineNanos(),
                          message.monitor(),
                          message.traceparent())));
          return SendResult.delivered();
        } catch (Exception e) {
          return new SendResult.NotEncodable(String.valueOf(e));
        }
      }
    }

    private Object read(ByteString bytes) {
      try {
        return codec.decode(bytes);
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

  /** A node's access to the record store. It fails after the node is down. */
  private final class SharedRecords implements RecordStore {
    private final Node node;

    SharedRecords(Node node) {
      this.node = node;
    }

    @Override
    public void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
      if (!node.isUp || delays.test(node, operation)) {
        done.accept(new RecordAnswer.Unavailable("for the test"));
      } else {
        recordsOf(node).submit(operation, done);
      }
    }

    @Override
    public List<WorkerRecord> findKept() {
      return records.findKept();
    }

    @Override
    public boolean isRebalancing() {
      onRebalancingCheck.run();
      return isStoreRebalancing;
    }

    @Override
    public void onRepair(Consumer<Predicate<ProcessName>> listener) {
      repairs.add(() -> listener.accept(_ -> true));
    }

    @Override
    public void close() {}
  }
}
