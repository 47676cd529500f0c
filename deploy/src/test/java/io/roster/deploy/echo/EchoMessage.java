package io.roster.deploy.echo;

import io.roster.core.server.ReplyTo;

/** The messages of {@link EchoServer}. */
public sealed interface EchoMessage {

  record Say(String text, ReplyTo<Heard> replyTo) implements EchoMessage {}

  /** The reply. {@code count} includes this call. */
  record Heard(String node, String text, long count) {}
}
