package io.roster.node.fleet.internal.mail;

import io.roster.net.internal.mail.Packed;
import java.util.Optional;
import java.util.UUID;

/**
 * A durable timer.
 *
 * @param id random
 * @param periodMillis zero unless it repeats
 * @param failures of the current tick
 * @param retryMillis the time of the next attempt after a failure
 */
public record StoredTimer(
    String key,
    long id,
    long dueMillis,
    long periodMillis,
    Packed message,
    int failures,
    long retryMillis) {

  long nextMillis() {
    return Math.max(1, Math.max(dueMillis, retryMillis));
  }

  UUID messageId() {
    return new UUID(id, dueMillis);
  }

  Optional<StoredTimer> nextTick() {
    return periodMillis == 0
        ? Optional.empty()
        : Optional.of(
            new StoredTimer(key, id, dueMillis + periodMillis, periodMillis, message, 0, 0));
  }

  StoredTimer failed(long nextAttemptMillis) {
    return new StoredTimer(
        key, id, dueMillis, periodMillis, message, failures + 1, nextAttemptMillis);
  }
}
