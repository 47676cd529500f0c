package io.roster.node.fleet.internal.mail;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import io.roster.net.internal.mail.Packed;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Derives the ids of one handler's sends, timers and jobs from the id of its message. A handler
 * that runs again after a restore gets the same ids, and so does each handler that it leads to.
 *
 * <p>An id depends on the receiver, the timer's key or the job's type, and on how many of the same
 * the handler has made before. It does not depend on a message or an input, which can contain the
 * time or a state that the restore has changed. All ids of a chain begin with the time of its first
 * message, or of its last {@link #atTime}. The derivation is a stored format: a change gives
 * charges a second key.
 */
public final class Cause {

  private final UUID id;
  private final Multiset<String> effects = HashMultiset.create(1);

  Cause(UUID id) {
    this.id = id;
  }

  /** The first message of a chain. */
  static Cause root(long millis, UUID messageId) {
    return new Cause(derive(millis, messageId, "root", 0));
  }

  /** Marks the last message of a job, whichever attempt has led to it. */
  public static Packed endOfJob(String key, boolean isSuccess, Packed message) {
    return message.withCause(
        new Cause(UUID.fromString(key)).next(isSuccess ? "result" : "failure"));
  }

  UUID nextSend(Addressee to) {
    return next("send " + to.worker());
  }

  UUID nextTimer(String key) {
    return next("timer " + key);
  }

  /** The id of a timer that fires once, at this time. */
  static UUID atTime(UUID timer, long dueMillis) {
    return derive(dueMillis, timer, "due " + dueMillis, 0);
  }

  UUID nextJob(String type) {
    return next("job " + type);
  }

  private UUID next(String effect) {
    return derive(id.getMostSignificantBits() >>> 16, id, effect, effects.add(effect, 1));
  }

  /** A UUID of version 7. It begins with the time, so a store lists the oldest jobs first. */
  static UUID derive(long millis, UUID parent, String effect, int position) {
    var hash =
        ByteBuffer.wrap(
            Hashing.murmur3_128()
                .newHasher()
                .putLong(parent.getMostSignificantBits())
                .putLong(parent.getLeastSignificantBits())
                .putInt(position)
                .putBytes(effect.getBytes(UTF_8))
                .hash()
                .asBytes());
    return new UUID(
        (millis << 16) | 0x7000 | (hash.getLong() & 0xFFF),
        Long.MIN_VALUE | (hash.getLong() >>> 2));
  }
}
