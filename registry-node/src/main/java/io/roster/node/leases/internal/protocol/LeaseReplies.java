package io.roster.node.leases.internal.protocol;

import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Elsewhere;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.leases.internal.message.ReleasedTexts;
import io.roster.node.leases.internal.protocol.LeaseRounds.Outcome;
import java.util.Collections;
import java.util.function.Consumer;

/** The replies that several parts of the protocol give. */
public final class LeaseReplies {
  /** The receiver cannot serve the lease now. The entry node tries again. */
  static final RegistryReply NOT_HERE = new Elsewhere();

  public static final RegistryReply DONE = new Done();
  public static final RegistryReply PENDING = new RegistryReply.Pending();
  public static final Failed NO_QUORUM = unavailable(NodeCondition.NO_QUORUM);
  static final Failed LEAVING = unavailable("the node is leaving");
  static final Failed UNCONFIRMED = unavailable("the other nodes have not confirmed it in time");
  public static final Failed CANCELLED =
      new Failed(Problem.UNAVAILABLE, ReleasedTexts.CANCELLED, true);

  private LeaseReplies() {}

  static Consumer<Outcome> afterRound(
      RegistryReply ifConfirmed, RegistryReply ifFailed, Consumer<RegistryReply> reply) {
    return outcome -> reply.accept(outcome == Outcome.FAILED ? ifFailed : ifConfirmed);
  }

  /** None of so many leases is renewed yet. */
  public static RegistryReply.Renewed pending(int leases) {
    return new RegistryReply.Renewed(Collections.nCopies(leases, PENDING));
  }

  static RegistryReply forNamesOnly(RegistryReply renewal) {
    return switch (renewal) {
      case Done _ -> new Done(0, true);
      case RegistryReply.Renewed(var all) ->
          new RegistryReply.Renewed(all.stream().map(LeaseReplies::forNamesOnly).toList());
      default -> renewal;
    };
  }

  public static Failed unavailable(String why) {
    return new Failed(Problem.UNAVAILABLE, why);
  }

  public static Failed ended(String reason) {
    return new Failed(Problem.ENDED, "the lease has ended: " + reason);
  }

  public static Failed limit(int count, String things) {
    return new Failed(Problem.FULL, "the limit of %d %s is reached".formatted(count, things));
  }

  public static Failed noRoom(String cause) {
    return new Failed(Problem.FULL, cause);
  }
}
