package io.roster.net.transport;

/**
 * Selects a connection of a link. Frames on one lane stay in order.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public sealed interface Lane {

  /** For names and hand-offs, which user traffic must not delay. */
  record Control() implements Lane {}

  /** For user traffic. Equal keys share a lane; the key is usually the sender's serial. */
  record Data(long key) implements Lane {}

  static Lane control() {
    return new Control();
  }

  static Lane data(long key) {
    return new Data(key);
  }
}
