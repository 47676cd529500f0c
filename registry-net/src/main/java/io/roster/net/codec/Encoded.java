package io.roster.net.codec;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import java.util.Optional;

/**
 * An encoded message.
 *
 * @param type the alias of its type
 * @param replyTo the address of its reply handle, if it has one
 * @hidden Internal: public only for Roster's own packages.
 */
public record Encoded(String type, ByteString value, Optional<Alias> replyTo) {

  /**
   * A message that is about to leave.
   *
   * @param isFromClient whether its receiver must replace the reply addresses in it
   */
  public record Outbound(Encoded encoded, boolean isFromClient) {}
}
