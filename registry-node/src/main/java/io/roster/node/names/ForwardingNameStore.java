package io.roster.node.names;

import com.google.common.util.concurrent.MoreExecutors;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.PendingRequests;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreFrame;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Sends an operation to a peer when this node's own store is unavailable, for example because
 * Hazelcast has excluded the node. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class ForwardingNameStore implements NameStore {

  private static final Logger LOG = Loggers.of(ForwardingNameStore.class);

  private final NameStore local;
  private final Transport transport;
  private final SickNodes sick;
  private final Executor submitter;

  /** Needs no timeout: the peer's store replies in bounded time, or the link goes down. */
  private final PendingRequests<NodeName, StoreAnswer> forwarded = new PendingRequests<>();

  /**
   * Selects the peer. It changes only when that peer is unavailable, so operations stay in order.
   */
  private final AtomicInteger choice = new AtomicInteger();

  private ForwardingNameStore(NameStore local, Transport transport, SickNodes sick) {
    this.sick = sick;
    this.local = local;
    this.transport = transport;
    // Keeps store calls off the I/O threads, which also send heartbeats.
    this.submitter = MoreExecutors.newSequentialExecutor(Thread::startVirtualThread);
  }

  /**
   * Wraps {@code local} and starts serving the operations that peers forward. Forwards nothing to a
   * node that is set aside.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public static NameStore start(NameStore local, Transport transport, SickNodes sick) {
    var store = new ForwardingNameStore(local, transport, sick);
    transport.onFrames(Feature.NAME_STORE, store::receive);
    transport.onLinks(Transport.LinkListener.of(_ -> {}, store::linkDown));
    return store;
  }

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    local.submit(
        operation,
        answer -> {
          if (!(answer instanceof StoreAnswer.Unavailable) || !forward(operation, done)) {
            done.accept(answer);
          }
        });
  }

  /** Returns false if there is no peer to ask. */
  private boolean forward(StoreOperation operation, Consumer<StoreAnswer> done) {
    var peers =
        transport.peers().stream()
            .filter(peer -> !sick.isAside(peer.name()))
            .sorted(Comparator.comparing(NodeId::name))
            .toList();
    if (peers.isEmpty()) {
      return false;
    }
    int chosen = choice.get();
    NodeId linked = peers.get(Math.floorMod(chosen, peers.size()));
    NodeName peer = linked.name();
    Consumer<StoreAnswer> onReply =
        answer -> {
          if (answer instanceof StoreAnswer.Unavailable) {
            choice.compareAndSet(chosen, chosen + 1);
          }
          done.accept(answer);
        };
    long request =
        forwarded.add(
            peer, () -> new StoreAnswer.Indeterminate("lost the link to node " + linked), onReply);
    if (!(send(peer, new StoreFrame.Submit(request, operation)) instanceof Sent.Queued)) {
      forwarded.complete(request, new StoreAnswer.Unavailable("no link to node " + peer));
    }
    return true;
  }

  private void receive(NodeId from, Frame frame) {
    try {
      switch (StoreFrame.decode(frame.payload())) {
        case StoreFrame.Submit asked -> submitter.execute(() -> submitFor(from, asked));
        case StoreFrame.Answer(long request, var answer) -> forwarded.complete(request, answer);
      }
    } catch (WireException e) {
      LOG.warn("node {}: {}", from, e.getMessage());
    }
  }

  private void submitFor(NodeId from, StoreFrame.Submit asked) {
    local.submit(
        asked.operation(),
        answer -> {
          // A restarted peer reuses request numbers.
          if (transport.peers().contains(from)) {
            var _ = send(from.name(), new StoreFrame.Answer(asked.request(), answer));
          }
        });
  }

  private Sent send(NodeName peer, StoreFrame frame) {
    return transport.sendOrBreak(
        peer, Lane.control(), new Frame(Feature.NAME_STORE, frame.encode()));
  }

  private void linkDown(NodeId peer) {
    forwarded.idsOf(peer.name()).forEach(forwarded::abandon);
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    local.scan(found);
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    local.onRepair(listener);
  }

  @Override
  public void yieldWhile(BooleanSupplier isBusy) {
    local.yieldWhile(isBusy);
  }

  @Override
  public void close() {
    local.close();
  }
}
