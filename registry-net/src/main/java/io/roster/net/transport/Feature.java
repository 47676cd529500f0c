package io.roster.net.transport;

/**
 * The subsystems that share a link. Each has its own protobuf messages.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public enum Feature {
  SIGNALS(1),
  CLIENT(2),
  NAMES(3),
  FLEET(4),
  GROUPS(5),
  ADMIN(6),
  TOPICS(7),
  NAME_STORE(8),
  MAJORITY(11);

  private final int number;

  Feature(int number) {
    this.number = number;
  }

  /** The number on the wire; never reused. */
  public int number() {
    return number;
  }
}
