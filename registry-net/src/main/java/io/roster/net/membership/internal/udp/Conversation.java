package io.roster.net.membership.internal.udp;

import io.roster.net.membership.wire.StreamMessage;
import java.util.Set;

/** Enforces the order of the messages that a peer sends on one stream. Not thread-safe. */
final class Conversation {
  private Set<Class<?>> expected;

  private Conversation(Set<Class<?>> expected) {
    this.expected = expected;
  }

  static Conversation accepted() {
    return new Conversation(
        Set.of(StreamMessage.Probe.class, StreamMessage.Compare.class, StreamMessage.WhoIs.class));
  }

  /** For a stream that this node opened by sending {@code first}. */
  static Conversation beganWith(StreamMessage first) {
    return new Conversation(
        switch (first) {
          case StreamMessage.Probe probe -> Set.of(StreamMessage.Alive.class);
          case StreamMessage.WhoIs whoIs -> Set.of(StreamMessage.ThisIs.class);
          case StreamMessage.Compare compare ->
              Set.of(
                  StreamMessage.Same.class, StreamMessage.Versions.class, StreamMessage.Rows.class);
          default -> Set.of();
        });
  }

  /** Advances and returns true if the message is expected. */
  boolean accept(StreamMessage message) {
    if (!expected.contains(message.getClass())) {
      return false;
    }
    boolean continues =
        message instanceof StreamMessage.Compare || message instanceof StreamMessage.Versions;
    expected = continues ? Set.of(StreamMessage.Rows.class) : Set.of();
    return true;
  }

  /** A key command can only be the first message of an accepted stream. */
  boolean expectsKeyCommand() {
    return expected.contains(StreamMessage.Probe.class);
  }

  void acceptKeyCommand() {
    expected = Set.of();
  }

  boolean expectsView() {
    return expected.contains(StreamMessage.Versions.class);
  }
}
