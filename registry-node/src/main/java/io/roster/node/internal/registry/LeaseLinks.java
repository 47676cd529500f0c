package io.roster.node.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Timers;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Elsewhere;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Change;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a request to the leases of one node, and serves the other nodes. Thread-safe. */
final class LeaseLinks {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseLinks.class);

  /** The first link protocol with leases. */
  private static final int PROTOCOL = 4;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private record Call(NodeName node, CompletableFuture<RegistryReply> reply) {}

  private final Transport transport;
  private final Timers timers;
  private final LocalLeases local;

  /** Starts at random, because a late reply may reach the next incarnation of this node. */
  private final AtomicLong ids = new AtomicLong(ThreadLocalRandom.current().nextLong());

  private final Map<Long, Call> calls = new ConcurrentHashMap<>();

  LeaseLinks(Transport transport, Timers timers, LocalLeases local) {
    this.transport = transport;
    this.timers = timers;
    this.local = local;
    transport.onFrames(Feature.CLIENT, this::receive);
    transport.onLinks(Transport.LinkListener.of(_ -> {}, this::linkDown));
  }

  boolean reaches(NodeName node) {
    return node.equals(transport.self().name())
        || transport.peers().stream().anyMatch(peer -> peer.name().equals(node));
  }

  CompletableFuture<RegistryReply> ask(NodeName node, OfLease request) {
    if (node.equals(transport.self().name())) {
      return local.submit(request);
    }
    // Twice, because a node without a link has the oldest protocol.
    if (reaches(node) && transport.protocol(node) < PROTOCOL && reaches(node)) {
      return completedFuture(new Elsewhere(Optional.empty()));
    }
    long id = ids.incrementAndGet();
    var reply = new CompletableFuture<RegistryReply>();
    calls.put(id, new Call(node, reply));
    var expiry = timers.after(TIMEOUT, () -> reply.complete(noReply(node)));
    if (!(send(node, new RegistryWire.Forwarded(id, request)) instanceof Sent.Queued)) {
      reply.complete(
          new Failed(Problem.UNAVAILABLE, "the link to node " + node + " is down or full"));
    }
    return reply.whenComplete(
        (_, _) -> {
          calls.remove(id);
          expiry.cancel();
        });
  }

  /** The traffic of users must delay no renewal, and a flood of changes no other control frame. */
  private Sent send(NodeName node, RegistryWire.BetweenNodes message) {
    Lane lane =
        message instanceof RegistryWire.Forwarded(_, Change change)
            ? Lane.data(change.lease().hashCode())
            : Lane.control();
    return transport.send(
        node, lane, new Frame(Feature.CLIENT, RegistryWire.NODES.encode(message)));
  }

  private void receive(NodeId from, Frame frame) {
    try {
      switch (RegistryWire.NODES.decode(frame.payload())) {
        case RegistryWire.Forwarded(long id, OfLease request) -> {
          var _ =
              local
                  .submit(request)
                  .thenAccept(reply -> send(from.name(), new RegistryWire.Returned(id, reply)));
        }
        case RegistryWire.Returned(long id, RegistryReply reply) -> {
          Call call = calls.get(id);
          if (call != null) {
            call.reply.complete(reply);
          }
        }
      }
    } catch (WireException e) {
      LOG.warn("node {}: {}", from, e.getMessage());
    }
  }

  private void linkDown(NodeId peer) {
    calls.values().stream()
        .filter(call -> call.node.equals(peer.name()))
        .forEach(call -> call.reply.complete(noReply(call.node)));
  }

  private static Failed noReply(NodeName node) {
    return new Failed(Problem.UNKNOWN, "no reply from node " + node);
  }
}
