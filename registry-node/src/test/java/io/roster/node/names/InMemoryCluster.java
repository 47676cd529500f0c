package io.roster.node.names;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;

/** Fake links and gossip that a test controls. Thread-safe. */
public final class InMemoryCluster implements AutoCloseable {

  private final Map<NodeName, Node> nodes = new TreeMap<>();
  private final Set<Set<NodeId>> cuts = new HashSet<>();
  private final LoopbackNetwork network = new LoopbackNetwork();

  /** Starts a node and connects it to all others. */
  public synchronized Node start(String name, long incarnation) {
    var node = new Node(new NodeId(new NodeName(name), incarnation));
    nodes.put(node.id.name(), node);
    others(node).forEach(other -> meet(node, other));
    return node;
  }

  /** Waits until every node has received its earlier events and frames. */
  public void awaitDelivery() {
    for (var node : all()) {
      CompletableFuture.runAsync(() -> {}, node.thread).join();
    }
  }

  public synchronized void crash(Node node) {
    nodes.remove(node.id.name());
    network.leave(node.id.name());
    declareDead(node);
    node.close();
  }

  /** Declares the node dead but keeps its links. */
  public synchronized void declareDead(Node node) {
    others(node).forEach(survivor -> survivor.tell(() -> survivor.down(node)));
  }

  /** Breaks the links between the sides. Each side declares the other dead. */
  public synchronized void split(Collection<Node> side) {
    for (var one : nodes.values()) {
      for (var other : nodes.values()) {
        if (side.contains(one)
            && !side.contains(other)
            && cuts.add(new TreeSet<>(Set.of(one.id, other.id)))) {
          network.cut(one.id.name(), other.id.name());
          one.tell(() -> one.down(other));
          other.tell(() -> other.down(one));
        }
      }
    }
  }

  public synchronized void heal() {
    var healed = List.copyOf(cuts);
    cuts.clear();
    for (var pair : healed) {
      var both = new ArrayList<>(pair);
      var one = nodes.get(both.get(0).name());
      var other = nodes.get(both.get(1).name());
      if (one != null && other != null) {
        meet(one, other);
      }
    }
  }

  @Override
  public synchronized void close() {
    network.close();
    nodes.values().forEach(Node::close);
    nodes.clear();
  }

  private List<Node> others(Node node) {
    return nodes.values().stream().filter(other -> other != node).toList();
  }

  private void meet(Node one, Node other) {
    network.link(one.id.name(), other.id.name());
    one.tell(() -> one.up(other));
    other.tell(() -> other.up(one));
  }

  private synchronized List<Node> all() {
    return List.copyOf(nodes.values());
  }

  /** One incarnation of a node. */
  public final class Node implements AutoCloseable {
    private final NodeId id;
    private final ExecutorService thread;
    private final Transport transport;
    private final List<Membership.Listener> memberListeners = new CopyOnWriteArrayList<>();
    private final Map<NodeName, Member> known = new ConcurrentSkipListMap<>();
    private volatile NodeMetadata metadata =
        NodeMetadata.PLAIN.withProtocols(
            new ProtocolVersions(ClusterFeature.OLDEST, ClusterFeature.NEWEST));

    private Node(NodeId id) {
      this.id = id;
      this.thread =
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().daemon().name("cluster@" + id.name()).factory());
      this.transport = network.join(id, this::tell, _ -> false);
    }

    public NodeId id() {
      return id;
    }

    private void tell(Runnable action) {
      if (!thread.isShutdown()) {
        thread.execute(action);
      }
    }

    private void up(Node other) {
      var member = other.describe(MemberState.ALIVE);
      known.put(other.id.name(), member);
      memberListeners.forEach(listener -> listener.on(new MemberEvent.Up(member)));
    }

    private void down(Node other) {
      var member = other.describe(MemberState.DEAD);
      known.put(other.id.name(), member);
      memberListeners.forEach(listener -> listener.on(new MemberEvent.Down(member)));
    }

    private void updated(Node other) {
      known.computeIfPresent(other.id.name(), (_, member) -> other.describe(member.state()));
    }

    private Member describe(MemberState state) {
      return new Member(
          id, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), state, 1, metadata);
    }

    public Transport transport() {
      return transport;
    }

    public Membership membership() {
      return new Gossip();
    }

    @Override
    public void close() {
      thread.shutdown();
    }

    @Override
    public String toString() {
      return id + " linked with " + transport.peers();
    }

    private final class Gossip implements Membership {

      @Override
      public Member self() {
        return describe(MemberState.ALIVE);
      }

      @Override
      public List<Member> members() {
        var members = new TreeMap<>(known);
        members.put(id.name(), self());
        return List.copyOf(members.values());
      }

      @Override
      public Optional<Member> member(NodeName name) {
        return members().stream().filter(member -> member.id().name().equals(name)).findFirst();
      }

      @Override
      public void subscribe(Listener listener) {
        tell(
            () -> {
              known.values().stream()
                  .filter(Member::isUp)
                  .forEach(member -> listener.on(new MemberEvent.Up(member)));
              memberListeners.add(listener);
            });
      }

      @Override
      public void updateMetadata(UnaryOperator<NodeMetadata> change) {
        metadata = change.apply(metadata);
        all().stream()
            .filter(other -> other != Node.this)
            .forEach(other -> other.updated(Node.this));
      }
    }
  }
}
