package io.roster.node.fleet.internal.mail;

import static java.util.Comparator.comparing;

import com.google.common.base.Ascii;
import io.roster.net.codec.internal.collection.Surrogates;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.mail.IndexedList.Index;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A stored message that waits for an operator. Its receiver keeps it if the handler has thrown, and
 * its sender if it has reached no receiver.
 *
 * @param id that of the message
 * @param source the name of the sender, or "timer" and a key
 * @param to present if the sender keeps it
 * @param millis the time of the last attempt
 * @param isRetried whether an operator has asked for another attempt, which has yet to run
 */
public record DeadLetter(
    UUID id,
    String source,
    Optional<Addressee> to,
    Packed message,
    String reason,
    int attempts,
    long millis,
    boolean isRetried) {

  /** With so many, a message that fails is repeated instead. */
  static final int COUNT_MAX = 1_000;

  /** The start of a timer's {@code source}. */
  static final String TIMER = "timer ";

  static final Index<DeadLetter> BY_ID = new Index<>(comparing(DeadLetter::id));
  static final Index<DeadLetter> RETRIED = new Index<>(DeadLetter::isRetried, (_, _) -> 0);
  static final IndexedList.Kind<DeadLetter> LETTERS =
      new IndexedList.Kind<>(
          it -> it.reason.length() + it.message.bytes(), List.of(BY_ID, RETRIED));

  private static final int REASON_CHARS_MAX = 1_000;

  /** Shortens a reason, and replaces a surrogate without its partner, which cannot be encoded. */
  public static String storable(String reason) {
    return Surrogates.replaceLone(Ascii.truncate(reason, REASON_CHARS_MAX, "…"));
  }

  /** The time for which its timer was set, which is part of {@link StoredTimer#messageId}. */
  Optional<Instant> dueTime() {
    return source.startsWith(TIMER)
        ? Optional.of(Instant.ofEpochMilli(id.getLeastSignificantBits()))
        : Optional.empty();
  }

  /** Whether it is from a timer or a job of its keeper. A retry must not undo a deletion. */
  boolean endsWithWorker() {
    return to.isEmpty() && (source.startsWith(TIMER) || message.life() != 0);
  }

  DeadLetter retried() {
    return new DeadLetter(id, source, to, message, reason, attempts, millis, true);
  }

  DeadLetter failed(String why, long nowMillis) {
    return new DeadLetter(id, source, to, message, why, attempts + 1, nowMillis, false);
  }
}
