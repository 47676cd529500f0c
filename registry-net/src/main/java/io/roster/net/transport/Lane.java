package io.roster.net.transport;

/**
 * Selects a connection of a link. Frames with equal lanes stay in order.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public sealed interface Lane {

  /** For names and hand-offs, which user traffic must not delay. */
  record Control() implements Lane {}

  /** For user traffic. The key is usually the sender's serial. Several keys share a connection. */
  record Data(long key) implements Lane {}

  static Lane control() {
    return new Control();
  }

  static Lane data(long key) {
    return new Data(key);
  }
}
