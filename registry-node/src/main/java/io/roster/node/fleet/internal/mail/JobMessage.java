package io.roster.node.fleet.internal.mail;

import io.roster.core.identity.NodeId;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.Packed;
import java.util.Optional;

/** The messages of the worker that keeps a job. Some are stored: append only. */
public sealed interface JobMessage {

  String ALIAS = "roster.job";

  /** The reliable send that creates the job. */
  record Begin(StoredJob job) implements JobMessage {}

  /**
   * A node has room to run the job. The reply is empty unless the job waits for an attempt.
   *
   * @param runner empty if the start is not to be stored; nodes of the third release send none
   * @param isAlone whether the node runs no other attempt
   */
  record Take(ReplyTo<Optional<Attempt>> reply, Optional<NodeId> runner, boolean isAlone)
      implements JobMessage {}

  /** {@code result} is the message for the job's owner. */
  record Succeeded(Packed result, ReplyTo<Boolean> reply) implements JobMessage {}

  /** An attempt has failed. */
  record Failed(int attempt, String reason, ReplyTo<Boolean> reply) implements JobMessage {}

  /** The timer that ends the delay after a failure. */
  record Retry() implements JobMessage {}

  /** The reliable send to itself after the last failure. */
  record GiveUp(StoredJob job, String reason) implements JobMessage {}

  /** The job's code has returned, but its result cannot be encoded. */
  record ResultLost(String reason, ReplyTo<Boolean> reply) implements JobMessage {}

  /** The attempt of this node does not count. The job waits again. */
  record Released(NodeId runner, ReplyTo<Boolean> reply) implements JobMessage {}

  /** Like {@link Released}, because this node cannot read the input. */
  record Unreadable(NodeId runner, ReplyTo<Boolean> reply) implements JobMessage {}

  /** This node is leaving, so its attempt does not count if it ends with the node. */
  record Leaving(NodeId runner, ReplyTo<Boolean> reply) implements JobMessage {}

  /** The job's owner is deleted. */
  record Cancel(ReplyTo<Boolean> reply) implements JobMessage {}

  /**
   * What a node runs.
   *
   * @param mustWait whether it has not started, because it has to run alone
   */
  record Attempt(StoredJob job, int number, boolean mustWait) {}
}
