package io.roster.node.fleet.internal.mail;

import io.roster.net.internal.mail.Packed;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The reliable sends that a worker has stored, and whose receivers may not have them.
 *
 * @param origin random; with a number, it identifies a message
 * @param stampMillis no attempt has had a later stamp
 * @param entries by number
 */
public record StoredOutbox(long origin, long lastNumber, long stampMillis, List<Entry> entries) {

  static final StoredOutbox NONE = new StoredOutbox(0, 0, 0, List.of());

  /** One message. {@code millis} is when it was sent first. */
  public record Entry(long number, Addressee to, long millis, Packed message) {}

  public UUID idOf(Entry entry) {
    return new UUID(origin, entry.number);
  }

  StoredOutbox with(List<Entry> rest, long stamp) {
    return new StoredOutbox(origin, lastNumber, stamp, List.copyOf(rest));
  }

  /** The entry as a dead letter of its sender. */
  DeadLetter toLetter(Entry entry, String sender, String reason, int attempts, long nowMillis) {
    return new DeadLetter(
        idOf(entry),
        sender,
        Optional.of(entry.to),
        entry.message,
        reason,
        attempts,
        nowMillis,
        false);
  }
}
