package io.roster.net.codec;

import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;

/**
 * Creates the reply handles of decoded messages. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
@FunctionalInterface
public interface ReplyAddresses {

  ReplyTo<?> replyTo(Alias alias);
}
