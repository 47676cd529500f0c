package io.roster.net.codec;

import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;

/** Creates the reply handles of decoded messages. Thread-safe. */
@FunctionalInterface
public interface ReplyAddresses {

  ReplyTo<?> replyTo(Alias alias);
}
