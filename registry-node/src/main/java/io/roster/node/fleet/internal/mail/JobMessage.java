package io.roster.node.fleet.internal.mail;

import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.Packed;
import java.util.Optional;

/** The messages of the worker that keeps a job. Some are stored: append only. */
public sealed interface JobMessage {

  String ALIAS = "roster.job";

  /** The reliable send that creates the job. */
  record Begin(StoredJob job) implements JobMessage {}

  /** A node has room to run the job. The reply is empty unless the job is ready. */
  record Take(ReplyTo<Optional<Attempt>> reply) implements JobMessage {}

  /** {@code result} is the message for the job's owner. */
  record Succeeded(Packed result, ReplyTo<Boolean> reply) implements JobMessage {}

  /** An attempt has failed. */
  record Failed(int attempt, String reason, ReplyTo<Boolean> reply) implements JobMessage {}

  /** The timer that ends the delay after a failure. */
  record Retry() implements JobMessage {}

  /** The reliable send to itself after the last failure. */
  record GiveUp(StoredJob job, String reason) implements JobMessage {}

  /** What a node runs. */
  record Attempt(StoredJob job, int number) {}
}
