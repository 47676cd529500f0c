package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A message between two nodes that have the quorum enabled. Any of them may be lost. */
public sealed interface QuorumMessage {
  /** The first message on a link. It is repeated, in case it was lost. */
  record Hello(Set<NodeName> voters) implements QuorumMessage {}

  /**
   * Asks a voter for a lease.
   *
   * @param round the time of sending, on the sender's clock
   * @param extensions see {@link TenureTiming#EXTENSION}
   * @param isSkippable false from an older release, which every registration must ask
   */
  record Renew(long round, int extensions, boolean isSkippable) implements QuorumMessage {}

  /** Grants a lease, and lists all nodes whose leases the voter counts as running. */
  record Grant(long round, Set<NodeId> holders, Set<NodeId> skippable) implements QuorumMessage {}

  /** The sender's owners have ended, and it never holds a lease again. */
  record Leave() implements QuorumMessage {}

  /** Asks whether a process of the receiver owns these names. */
  record Ask(List<Question> questions) implements QuorumMessage {}

  /** Replies to questions of one or more {@link Ask} messages, none of them after {@code era}. */
  record Tell(List<Ownership> ownerships, long era) implements QuorumMessage {}

  /** {@code ticket} is a Lamport time: of two nodes that want a name, the lower goes first. */
  record Question(ProcessName name, long ticket) {}

  /**
   * What the sender knows of a name.
   *
   * @param reserved the token of a client's lease that has reserved it, or zero
   * @param rivals the third nodes that may have or want it; absent if any may
   */
  record Ownership(
      Question question, Optional<Pid> owner, long reserved, Optional<Set<NodeId>> rivals) {}
}
