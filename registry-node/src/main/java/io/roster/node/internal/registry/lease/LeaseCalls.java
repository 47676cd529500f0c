package io.roster.node.internal.registry.lease;

import io.roster.core.identity.NodeId;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryWire;
import io.roster.node.internal.registry.lease.LeaseMessage.Call;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The requests that this node has sent to others. Each gets one reply. */
final class LeaseCalls {
  private record Pending(NodeId node, Consumer<RegistryReply> then) {}

  private final LeasePeers peers;
  private final Consumer<ClientLeaseEffect> effects;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long lastId;

  LeaseCalls(LeasePeers peers, Consumer<ClientLeaseEffect> effects) {
    this.peers = peers;
    this.effects = effects;
    // A late reply of an older node may reach the next incarnation of this one.
    lastId = peers.self.incarnation() * 0x9e3779b97f4a7c15L;
  }

  /** Returns the id for {@link #abandon}. The node must be linked. */
  long call(NodeId node, OfLease request, long since, Consumer<RegistryReply> then) {
    if (!peers.isOld(node)) {
      return send(node, id -> new Call(id, request, since), then);
    }
    pending.put(++lastId, new Pending(node, then));
    effects.accept(
        new ClientLeaseEffect.SendToOld(node, new RegistryWire.Forwarded(lastId, request)));
    return lastId;
  }

  long send(NodeId node, LongFunction<LeaseMessage> withId, Consumer<RegistryReply> then) {
    pending.put(++lastId, new Pending(node, then));
    peers.send(node, withId.apply(lastId));
    return lastId;
  }

  void answered(long id, RegistryReply reply) {
    Pending call = pending.remove(id);
    if (call != null) {
      call.then.accept(reply);
    }
  }

  /** Ends a call with {@code UNKNOWN}, unless it has its reply. */
  void abandon(long id) {
    Pending call = pending.get(id);
    if (call != null) {
      answered(id, new Failed(Problem.UNKNOWN, "no reply from node " + call.node.name()));
    }
  }

  void abandonAll(NodeId node) {
    pending.entrySet().stream()
        .filter(it -> it.getValue().node.equals(node))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::abandon);
  }
}
