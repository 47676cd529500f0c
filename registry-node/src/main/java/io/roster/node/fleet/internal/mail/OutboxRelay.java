package io.roster.node.fleet.internal.mail;

import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends a worker's outbox, and repeats it until it is confirmed. What it knows ends with the
 * worker's process, so the next one sends everything again.
 *
 * <p>Each receiver has a line with a window of attempts. After a failure, the line waits for the
 * other answers and a delay, and continues with its first unconfirmed message.
 */
final class OutboxRelay {

  private static final int WINDOW = 64;

  /** A confirmation waits so long for a write that removes its message. */
  private static final long TIDY_MILLIS = 200;

  private static final long BUSY_MILLIS = 10;
  private static final long BUSY_MILLIS_MAX = 2_000;
  private static final int FAILURES_TO_REPORT = 20;

  /** Added to a lead, for attempts that take longer than the refused one. */
  private static final long LEAD_MARGIN_MILLIS = Receipts.GRACE_MILLIS / 2;

  /** A receiver could have forgotten an older message. */
  private static final long AGE_MILLIS_MAX = Receipts.KEEP_MILLIS - Duration.ofDays(1).toMillis();

  private static final class Line {
    long confirmed;
    long sent;
    int inFlight;

    /** Whether it has messages that wait for the window. */
    boolean hasMore;

    /** The answer that has stopped it. */
    @Nullable Answer failure;

    int failures;

    /** How far stamps must be ahead of this clock. A busy receiver's bound rises with time. */
    long leadMillis;

    /** How often in a row its receiver did not exist. */
    int misses;

    /** Whether its messages become dead letters. */
    boolean isAbandoned;

    /** During a round: the last unconfirmed number. */
    long previous;

    /** During a round: the last number that it has removed. */
    long removed;
  }

  private final DurableMailbox.Host host;
  private final Map<Addressee, Line> lines = new LinkedHashMap<>();
  private boolean isDue;
  private boolean isTidySet;

  OutboxRelay(DurableMailbox.Host host) {
    this.host = host;
  }

  /** Whether it wants a round now. */
  boolean isDue() {
    return isDue;
  }

  /** Removes what is confirmed and sends what is new. All output waits for the returned mail. */
  Mail round(Mail mail, long nowMillis) {
    isDue = false;
    StoredOutbox outbox = mail.outbox();
    if (outbox.entries().isEmpty()) {
      return mail;
    }
    long stamp = Math.max(outbox.stampMillis(), nowMillis);
    for (Line line : lines.values()) {
      stamp = Math.max(stamp, nowMillis + line.leadMillis);
    }
    var rest = new ArrayList<StoredOutbox.Entry>(outbox.entries().size());
    var dead = new ArrayList<DeadLetter>(0);
    boolean hasSent = false;
    for (StoredOutbox.Entry entry : outbox.entries()) {
      Line line = lines.computeIfAbsent(entry.to(), _ -> new Line());
      Optional<String> hopeless = whyHopeless(line, entry, nowMillis);
      if (entry.number() <= line.confirmed) {
        line.removed = entry.number();
      } else if (hopeless.isPresent() && mail.dead().size() + dead.size() < DeadLetter.COUNT_MAX) {
        dead.add(outbox.toLetter(entry, host.name(), hopeless.get(), line.failures, nowMillis));
        host.onDeadLetter(dead.getLast());
      } else {
        rest.add(entry);
        hasSent |= offer(line, outbox.origin(), entry, stamp);
        line.previous = entry.number();
      }
    }
    long stored = hasSent ? stamp : outbox.stampMillis();
    lines.entrySet().removeIf(it -> endRound(it.getKey(), it.getValue(), outbox.origin(), stored));
    if (!hasSent && rest.size() == outbox.entries().size()) {
      return mail;
    }
    Mail next = mail.with(outbox.with(rest, stored));
    return dead.isEmpty() ? next : next.withDead(Mail.append(mail.dead(), dead));
  }

  private static Optional<String> whyHopeless(Line line, StoredOutbox.Entry entry, long nowMillis) {
    if (line.isAbandoned) {
      return Optional.of("there is no worker " + entry.to().worker());
    }
    return line.inFlight == 0 && nowMillis - entry.millis() > AGE_MILLIS_MAX
        ? Optional.of("not confirmed within a year; it may have been handled")
        : Optional.empty();
  }

  private boolean offer(Line line, long origin, StoredOutbox.Entry entry, long stamp) {
    if (entry.number() <= line.sent) {
      return false;
    }
    line.hasMore = line.failure != null || line.inFlight >= WINDOW;
    if (line.hasMore) {
      return false;
    }
    line.sent = entry.number();
    line.inFlight++;
    long previous = line.previous;
    String sender = host.name();
    long sentMillis = host.nowMillis();
    host.post(
        entry.to(),
        reply -> new Post(reply, origin, entry.number(), previous, stamp, sender, entry.message()),
        answer -> onAnswer(entry, line, answer, sentMillis));
    return true;
  }

  /** Returns whether the line is done. */
  private boolean endRound(Addressee to, Line line, long origin, long stamp) {
    if (line.removed > 0) {
      host.release(to, new Release(origin, line.removed, stamp));
    }
    boolean isDone = line.previous == 0;
    line.previous = 0;
    line.removed = 0;
    line.isAbandoned = false;
    return isDone;
  }

  private void onAnswer(StoredOutbox.Entry entry, Line line, Answer answer, long sentMillis) {
    line.inFlight--;
    if (answer.kind() == Answer.Kind.DONE) {
      line.confirmed = Math.max(line.confirmed, entry.number());
      line.failures = 0;
      line.misses = 0;
      isDue |= line.hasMore && line.inFlight <= WINDOW / 2 && line.failure == null;
      tidySoon();
    } else if (line.failure == null || line.failure.kind() == Answer.Kind.BUSY) {
      line.failure = answer;
    }
    if (answer.kind() == Answer.Kind.STALE) {
      line.leadMillis =
          Math.max(line.leadMillis, answer.millis() - sentMillis + LEAD_MARGIN_MILLIS);
    }
    if (line.failure != null && line.inFlight == 0) {
      pause(entry.to(), line, line.failure);
    }
  }

  private void tidySoon() {
    if (!isTidySet) {
      isTidySet = true;
      host.later(
          TIDY_MILLIS,
          false,
          () -> {
            isTidySet = false;
            isDue |= lines.values().stream().anyMatch(line -> line.confirmed > 0);
          });
    }
  }

  private void pause(Addressee to, Line line, Answer failure) {
    Runnable resume =
        () -> {
          line.failure = null;
          line.sent = line.confirmed;
          isDue = true;
        };
    line.failures++;
    line.misses = failure.kind() == Answer.Kind.MISSING ? line.misses + 1 : 0;
    Traits.Retries retries = host.traits().retries();
    if (failure.kind() == Answer.Kind.WAIT) {
      host.later(failure.millis(), true, resume);
    } else if (line.misses > 0) {
      line.isAbandoned = line.misses >= retries.attemptsMax();
      isDue |= line.isAbandoned;
      host.later(retries.delayMillis(line.misses), true, resume);
    } else {
      if (line.failures == FAILURES_TO_REPORT) {
        host.onStuck(to);
      }
      host.later(
          Math.min(BUSY_MILLIS << Math.min(line.failures - 1, 10), BUSY_MILLIS_MAX), false, resume);
    }
  }

  /** How many messages of the outbox are not confirmed, without those to one worker. */
  int unconfirmed(StoredOutbox outbox, String except) {
    int count = 0;
    for (StoredOutbox.Entry entry : outbox.entries()) {
      Line line = lines.get(entry.to());
      boolean isOpen = line == null || entry.number() > line.confirmed;
      count += isOpen && !entry.to().worker().equals(except) ? 1 : 0;
    }
    return count;
  }
}
