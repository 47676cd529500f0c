package io.roster.net.membership.wire;

/**
 * A list element from a later version. The rest of the message must still be processed, or a newer
 * member's acks would be lost. Has no stack trace, because one message can cause many.
 */
final class UnknownGossip extends MalformedGossip {

  private static final long serialVersionUID = 1L;

  UnknownGossip(String message) {
    super(message, false);
  }
}
