package io.roster.net.transport;

import static com.google.common.base.Preconditions.checkState;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Links within one JVM, for tests. Each node receives its events and frames in order on one
 * executor. Buffers and frames are unbounded. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class LoopbackNetwork implements AutoCloseable {

  private final Map<NodeName, Node> nodes = new TreeMap<>();

  /** Adds a node that receives on {@code inbox} and loses the outgoing frames that match. */
  public synchronized Transport join(NodeId self, Executor inbox, Predicate<Frame> loses) {
    var node = new Node(self, inbox, loses);
    checkState(nodes.putIfAbsent(self.name(), node) == null, "%s has already joined", self);
    return node;
  }

  public synchronized void link(NodeName one, NodeName other) {
    node(one).up(node(other));
    node(other).up(node(one));
  }

  /** Closes a link. Frames in flight arrive before the down event. */
  public synchronized void cut(NodeName one, NodeName other) {
    node(one).down(other);
    node(other).down(one);
  }

  /** Removes a node as if it had crashed: only its peers are notified. */
  public synchronized void leave(NodeName name) {
    node(name).linked.clear();
    nodes.remove(name);
    nodes.values().forEach(node -> node.down(name));
  }

  private Node node(NodeName name) {
    return Objects.requireNonNull(nodes.get(name), name + " has not joined");
  }

  @Override
  public synchronized void close() {
    nodes.values().forEach(node -> node.linked.clear());
  }

  private final class Node implements Transport {
    private final NodeId self;
    private final Executor inbox;
    private final Predicate<Frame> loses;
    private final Map<NodeName, Node> linked = new ConcurrentHashMap<>();
    private final Map<Feature, FrameListener> handlers = new ConcurrentHashMap<>();
    private final List<LinkListener> listeners = new CopyOnWriteArrayList<>();

    Node(NodeId self, Executor inbox, Predicate<Frame> loses) {
      this.self = self;
      this.inbox = inbox;
      this.loses = loses;
    }

    void up(Node peer) {
      if (!peer.self.equals(self) && linked.putIfAbsent(peer.self.name(), peer) == null) {
        inbox.execute(() -> listeners.forEach(listener -> listener.onUp(peer.self)));
      }
    }

    void down(NodeName name) {
      var peer = linked.remove(name);
      if (peer != null) {
        inbox.execute(
            () -> {
              listeners.forEach(listener -> listener.beforeDown(peer.self).join());
              listeners.forEach(listener -> listener.onDown(peer.self));
            });
      }
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public Set<NodeId> peers() {
      return linked.values().stream().map(Node::self).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Sent send(NodeName peer, Lane lane, Frame frame) {
      if (linked.containsKey(peer) && loses.test(frame)) {
        return new Sent.Queued();
      }
      // The lock keeps the frame between the receiver's up and down events.
      synchronized (LoopbackNetwork.this) {
        var to = linked.get(peer);
        if (to == null) {
          return new Sent.NotConnected();
        }
        to.inbox.execute(
            () ->
                to.handlers
                    .getOrDefault(frame.feature(), (sender, dropped) -> {})
                    .onFrame(self, frame));
        return new Sent.Queued();
      }
    }

    @Override
    public void onFrames(Feature feature, FrameListener listener) {
      checkState(handlers.putIfAbsent(feature, listener) == null, "%s has a listener", feature);
    }

    @Override
    public void onLinks(LinkListener listener) {
      listeners.add(listener);
    }
  }
}
