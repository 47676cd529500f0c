package io.roster.node.fleet.internal.mail;

import static java.util.Comparator.comparing;

import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.mail.IndexedList.Index;
import java.util.Comparator;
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

  private static final Comparator<Addressee> RECEIVERS =
      comparing(Addressee::worker).thenComparing(Addressee::declaredType);
  private static final Index<Entry> BY_RECEIVER =
      new Index<>(comparing(Entry::to, RECEIVERS).thenComparingLong(Entry::number));
  static final IndexedList.Kind<Entry> ENTRIES =
      new IndexedList.Kind<>(
          it -> it.to.worker().length() + it.message.bytes(), List.of(BY_RECEIVER));

  private static final int HASHED_MAX = 16;

  static final StoredOutbox NONE = new StoredOutbox(0, 0, 0, ENTRIES.of(List.of()));

  /** One message. {@code millis} is when it was sent first. */
  public record Entry(long number, Addressee to, long millis, Packed message) {}

  public UUID idOf(Entry entry) {
    return new UUID(origin, entry.number);
  }

  /** The messages to one receiver that follow a number. */
  List<Entry> to(Addressee receiver, long after) {
    return ENTRIES
        .of(entries)
        .range(
            BY_RECEIVER,
            it -> {
              int side = RECEIVERS.compare(it.to, receiver);
              return side == 0 && it.number <= after ? -1 : side;
            });
  }

  /** A hash of the set of its receivers; zero if there are none or many. */
  int receiversHash() {
    List<Entry> sorted = ENTRIES.of(entries).by(BY_RECEIVER);
    int hash = 0;
    int position = 0;
    for (int i = 0; i < HASHED_MAX && position < sorted.size(); i++) {
      Addressee receiver = sorted.get(position).to;
      hash = 31 * hash + receiver.hashCode();
      position += to(receiver, 0).size();
    }
    return position < sorted.size() ? 0 : hash;
  }

  StoredOutbox with(List<Entry> next) {
    return new StoredOutbox(origin, lastNumber, stampMillis, next);
  }

  StoredOutbox without(Entry entry) {
    return with(ENTRIES.of(entries).minus(List.of(entry)));
  }

  StoredOutbox stamped(long stamp) {
    return new StoredOutbox(origin, lastNumber, stamp, entries);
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
