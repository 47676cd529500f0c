package io.roster.node.fleet.internal.mail;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.internal.codec.LocalCodec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * All that a worker stores beside its state. It is encoded like a message, so this record and its
 * parts are a stored format: append only. {@link MailPatch} has to know each component of this
 * record and of the three that contain lists.
 *
 * @param usedMillis no message has come later; zero unless its type has an expiry
 * @param expiresMillis zero for never
 */
public record Mail(
    RememberedCalls calls,
    Receipts receipts,
    StoredOutbox outbox,
    List<StoredTimer> timers,
    List<DeadLetter> dead,
    long usedMillis,
    long expiresMillis) {

  public static final Mail NONE =
      new Mail(RememberedCalls.NONE, Receipts.NONE, StoredOutbox.NONE, List.of(), List.of(), 0, 0)
          .indexed();

  /** How far the clocks of nodes and clients may differ. */
  public static final long SKEW_MILLIS = 60_000;

  /** The due time of a row whose worker has to run at once. */
  public static final long AT_ONCE = 1;

  /** How early an idle worker is started. That is enough for some ten thousand of them. */
  public static final long AHEAD_MILLIS = 3_000;

  /**
   * Precedes mail with a {@link TickRule}. It is no valid tag, so a node that would drop the rule
   * refuses the row instead.
   */
  private static final ByteString RULES_MARK = ByteString.copyFrom(new byte[] {0});

  static final MessageTypes TYPES = MessageTypes.standard();
  private static final TypeCodec CODEC = TYPES.codecOf(Mail.class);
  private static final LocalCodec<?> LOCAL = TYPES.unwrap(LocalCodec.class);

  /** Throws {@link IllegalArgumentException} if the bytes are damaged. */
  public static Mail decode(ByteString bytes) {
    ByteString fields = bytes.startsWith(RULES_MARK) ? bytes.substring(RULES_MARK.size()) : bytes;
    try {
      return bytes.isEmpty() ? NONE : (Mail) LOCAL.loadValue(Mail.class, fields, Mail::noHandle);
    } catch (Exception e) {
      throw new IllegalArgumentException("its stored messages are damaged: " + e.getMessage(), e);
    }
  }

  private static ReplyTo<?> noHandle(Alias alias) {
    throw new IllegalStateException("invariant: mail has no reply handle, got: " + alias);
  }

  @SuppressWarnings("ReferenceEquality") // most workers have this instance
  public ByteString encode() {
    try {
      return this == NONE ? ByteString.EMPTY : mark().concat(CODEC.encode(plain()));
    } catch (CodecException e) {
      throw new IllegalStateException("invariant: all parts of mail were checked", e);
    }
  }

  /** What comes before its fields. */
  ByteString mark() {
    return timers.isEmpty() || timerEntries().by(StoredTimer.WITH_RULE).isEmpty()
        ? ByteString.EMPTY
        : RULES_MARK;
  }

  /** With {@link IndexedList} as its lists. Otherwise each search has to sort one. */
  Mail indexed() {
    return new Mail(
        new RememberedCalls(
            RememberedCalls.CALLS.of(calls.calls()), RememberedCalls.MARKS.of(calls.marks())),
        new Receipts(Receipts.ORIGINS.of(receipts.origins()), receipts.boundMillis()),
        outbox.with(StoredOutbox.ENTRIES.of(outbox.entries())),
        timerEntries(),
        letters(),
        usedMillis,
        expiresMillis);
  }

  /** The codec would record any other class of a list. */
  private Mail plain() {
    return new Mail(
        new RememberedCalls(List.copyOf(calls.calls()), List.copyOf(calls.marks())),
        new Receipts(List.copyOf(receipts.origins()), receipts.boundMillis()),
        outbox.with(List.copyOf(outbox.entries())),
        List.copyOf(timers),
        List.copyOf(dead),
        usedMillis,
        expiresMillis);
  }

  Mail with(RememberedCalls next) {
    return new Mail(next, receipts, outbox, timers, dead, usedMillis, expiresMillis);
  }

  Mail with(Receipts next) {
    return new Mail(calls, next, outbox, timers, dead, usedMillis, expiresMillis);
  }

  Mail with(StoredOutbox next) {
    return new Mail(calls, receipts, next, timers, dead, usedMillis, expiresMillis);
  }

  Mail withTimers(List<StoredTimer> next) {
    return new Mail(calls, receipts, outbox, next, dead, usedMillis, expiresMillis);
  }

  Mail withDead(List<DeadLetter> next) {
    return new Mail(calls, receipts, outbox, timers, next, usedMillis, expiresMillis);
  }

  Mail withUse(long used, long expires) {
    return new Mail(calls, receipts, outbox, timers, dead, used, expires);
  }

  IndexedList<StoredTimer> timerEntries() {
    return StoredTimer.TIMERS.of(timers);
  }

  IndexedList<DeadLetter> letters() {
    return DeadLetter.LETTERS.of(dead);
  }

  Mail replacing(StoredTimer known, Optional<StoredTimer> next) {
    return withTimers(timerEntries().replacing(known, next));
  }

  Mail replacing(DeadLetter known, Optional<DeadLetter> next) {
    return withDead(letters().replacing(known, next));
  }

  /** An estimate of its encoded size. */
  public long bytes() {
    return RememberedCalls.CALLS.of(calls.calls()).bytes
        + RememberedCalls.MARKS.of(calls.marks()).bytes
        + Receipts.ORIGINS.of(receipts.origins()).bytes
        + StoredOutbox.ENTRIES.of(outbox.entries()).bytes
        + timerEntries().bytes
        + letters().bytes;
  }

  /** The part of {@link #bytes} that its sends and timers take. */
  public long workBytes() {
    return StoredOutbox.ENTRIES.of(outbox.entries()).bytes + timerEntries().bytes;
  }

  /** Whether a message would be lost with the row. */
  public boolean hasMessages() {
    return !outbox.entries().isEmpty() || !timers.isEmpty() || !dead.isEmpty();
  }

  /** The timer that fires next. */
  Optional<StoredTimer> firstTimer() {
    return timers.isEmpty() ? Optional.empty() : timerEntries().find(StoredTimer.BY_TIME, _ -> 0);
  }

  Optional<DeadLetter> retriedLetter() {
    return dead.isEmpty() ? Optional.empty() : letters().find(DeadLetter.RETRIED, _ -> 0);
  }

  /** When a handler has to run next; zero for never. */
  long handlerMillis() {
    return retriedLetter().isPresent()
        ? AT_ONCE
        : firstTimer().map(StoredTimer::nextMillis).orElse(0L);
  }

  /** When the state expires, or the row of a deleted worker may go; zero for never. */
  public long endMillis(boolean isDeleted) {
    if (hasMessages()) {
      return 0;
    }
    return isDeleted
        ? Math.max(AT_ONCE, Math.max(calls.untilMillis(), receipts.untilMillis()))
        : expiresMillis;
  }

  /** When an idle worker has to run; zero for never. */
  public long dueMillis(boolean isDeleted) {
    return outbox.entries().isEmpty() ? Math.max(handlerMillis(), endMillis(isDeleted)) : AT_ONCE;
  }

  /** Empty unless the worker has started a job that ends with its deletion. */
  public List<Long> lives() {
    return receipts.lives();
  }

  /** What outlasts the deletion of the state. Empty if the row may go. */
  public Optional<Mail> remains(long nowMillis) {
    var letters = letters().minus(dead.stream().filter(DeadLetter::endsWithWorker).toList());
    Mail rest =
        new Mail(
            calls.withoutWaiting(), receipts.withoutLives(), outbox, NONE.timers, letters, 0, 0);
    return Optional.of(rest).filter(it -> it.hasMessages() || nowMillis < it.endMillis(true));
  }

  /**
   * Adds the messages from the other side of a split. Nobody knows whether its sends have arrived,
   * so they become dead letters.
   */
  Mail merge(Mail other, String self, long nowMillis) {
    var allTimers = new LinkedHashMap<String, StoredTimer>();
    Iterables.concat(timers, other.timers)
        .forEach(timer -> allTimers.putIfAbsent(timer.key(), timer));
    var letters = new LinkedHashMap<UUID, DeadLetter>();
    Iterables.concat(dead, other.dead).forEach(letter -> letters.putIfAbsent(letter.id(), letter));
    String reason = "sent on the other side of a split; it may have been handled";
    for (var entry : other.outbox.entries()) {
      letters.putIfAbsent(
          other.outbox.idOf(entry), other.outbox.toLetter(entry, self, reason, 1, nowMillis));
    }
    return withTimers(List.copyOf(allTimers.values()))
        .withDead(List.copyOf(letters.values()))
        .indexed();
  }
}
