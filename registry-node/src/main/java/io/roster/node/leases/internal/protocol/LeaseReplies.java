package io.roster.node.leases.internal.protocol;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Elsewhere;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.names.internal.gate.NameGate;
import java.util.Optional;

/** The replies that several parts of the protocol give. */
final class LeaseReplies {
  /** The receiver cannot serve the lease now. The entry node tries again. */
  static final RegistryReply NOT_HERE = new Elsewhere(Optional.empty());

  static final RegistryReply DONE = new Done();
  static final Failed NO_QUORUM = new Failed(Problem.UNAVAILABLE, NameGate.NO_QUORUM);
  static final Failed LEAVING = new Failed(Problem.UNAVAILABLE, "the node is leaving");
  static final Failed UNCONFIRMED =
      new Failed(Problem.UNAVAILABLE, "the other nodes have not confirmed it in time");
  static final Failed CANCELLED = new Failed(Problem.UNAVAILABLE, "a release has ended the wait");

  private LeaseReplies() {}

  static Failed ended(String reason) {
    return new Failed(Problem.ENDED, "the lease has ended: " + reason);
  }

  static Failed limit(int count, String things) {
    return new Failed(Problem.FULL, "the limit of %d %s is reached".formatted(count, things));
  }

  static Failed noRoom(String cause) {
    return new Failed(Problem.FULL, cause);
  }
}
