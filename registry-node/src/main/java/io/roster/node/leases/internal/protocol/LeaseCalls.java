package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.net.internal.PendingRequests;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Answer;
import io.roster.node.leases.internal.message.LeaseMessage.Call;
import io.roster.node.leases.internal.message.LeaseMessage.KeepAhead;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The requests that this node has sent to others. Each gets one reply. */
final class LeaseCalls {

  private final LeasePeers peers;
  private final PendingRequests<NodeId, RegistryReply> pending = new PendingRequests<>();

  LeaseCalls(LeasePeers peers) {
    this.peers = peers;
  }

  /** Returns the id of the call. */
  long send(NodeId node, LongFunction<LeaseMessage> withId, Consumer<RegistryReply> then) {
    long id = pending.add(node, () -> noReply(node), then);
    LeaseMessage message = withId.apply(id);
    if (message instanceof KeepAhead || message instanceof Call(_, Renew _, _, _)) {
      peers.channel(node).ifPresent(it -> it.addRenewal(message));
    } else {
      peers.send(node, message);
    }
    return id;
  }

  /** A refusal stays behind the term or the end that explains it. */
  void answer(NodeId node, Call call, RegistryReply reply) {
    var answer = new Answer(call.id(), reply);
    if (call.request() instanceof Renew && reply instanceof RegistryReply.Done) {
      peers.channel(node).ifPresent(it -> it.addRenewal(answer));
    } else {
      peers.send(node, answer);
    }
  }

  void answered(long id, RegistryReply reply) {
    pending.complete(id, reply);
  }

  /** Ends a call with {@code UNKNOWN}, unless it has its reply. */
  void abandon(long id) {
    pending.abandon(id);
  }

  void abandonAll(NodeId node) {
    pending.idsOf(node).forEach(pending::abandon);
  }

  private static Failed noReply(NodeId node) {
    return new Failed(Problem.UNKNOWN, "no reply from node " + node.name());
  }
}
