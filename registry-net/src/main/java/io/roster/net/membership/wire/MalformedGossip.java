package io.roster.net.membership.wire;

/** The bytes are not a valid gossip message. */
public sealed class MalformedGossip extends Exception permits UnknownGossip {

  private static final long serialVersionUID = 1L;

  public MalformedGossip(String message) {
    super(message);
  }

  public MalformedGossip(String message, Throwable cause) {
    super(message, cause);
  }

  MalformedGossip(String message, boolean withStack) {
    super(message, null, false, withStack);
  }
}
