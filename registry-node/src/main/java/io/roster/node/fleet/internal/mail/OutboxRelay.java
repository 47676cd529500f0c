package io.roster.node.fleet.internal.mail;

import io.roster.core.internal.pace.Doubling;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends a worker's outbox, and repeats it until it is confirmed. What it knows ends with the
 * worker's process, so the next one sends everything again.
 *
 * <p>Each receiver has a line with a window of attempts. After a failure, the line waits for the
 * other answers and a delay, and continues with its first unconfirmed message. A round visits only
 * the lines that have news.
 */
final class OutboxRelay {

  private static final int WINDOW = 64;

  /** A line sends about so much in one round, and then lets other senders go first. */
  private static final long TURN_WEIGHT = 256 << 10;

  /** A confirmation waits so long for a write that removes its message. */
  private static final long TIDY_MILLIS = 200;

  private static final long BUSY_MILLIS = 10;
  private static final long BUSY_MILLIS_MAX = 2_000;
  private static final int FAILURES_TO_REPORT = 20;

  /** Added to a lead, for attempts that take longer than the refused one. */
  private static final long LEAD_MARGIN_MILLIS = Receipts.GRACE_MILLIS / 2;

  /** A receiver could have forgotten an older message. */
  private static final long AGE_MILLIS_MAX = Receipts.KEEP_MILLIS - Duration.ofDays(1).toMillis();

  /** A line's place among the senders to its receiver. */
  private enum Turn {
    NONE,
    AWAITED,
    GRANTED
  }

  private static final class Line {
    final Addressee to;
    Turn turn = Turn.NONE;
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

    Line(Addressee to) {
      this.to = to;
    }
  }

  private final DurableMailbox.Host host;
  private final Map<Addressee, Line> lines = new HashMap<>();
  private final JobStarts jobs = new JobStarts();
  private Set<Line> changed = new LinkedHashSet<>();

  /** All messages up to this number have a line, or wait for one. */
  private long seen;

  private boolean isDue;
  private boolean isTidySet;

  OutboxRelay(DurableMailbox.Host host) {
    this.host = host;
  }

  /** Whether it wants a round now. */
  boolean isDue() {
    return isDue;
  }

  /** Asks for a round if one would remove a confirmed message. */
  void tidy() {
    isDue |= !changed.isEmpty();
  }

  /** Removes what is confirmed and sends what is new. All output waits for the returned mail. */
  Mail round(Mail mail, long nowMillis) {
    isDue = false;
    List<StoredOutbox.Entry> all = mail.outbox().entries();
    int known = all.size();
    while (known > 0 && all.get(known - 1).number() > seen) {
      known--;
    }
    for (StoredOutbox.Entry entry : all.subList(known, all.size())) {
      if (lines.containsKey(entry.to()) || !jobs.holdsBack(entry.to())) {
        open(entry.to());
      }
      seen = entry.number();
    }
    jobs.admit(this::open);
    if (changed.isEmpty()) {
      return mail;
    }
    Set<Line> visited = changed;
    changed = new LinkedHashSet<>(); // clearing takes as long as the set has ever been
    Mail next = mail;
    for (Line line : visited) {
      if (line.equals(lines.get(line.to))) {
        next = visit(line, next, nowMillis);
      }
    }
    return next;
  }

  private void open(Addressee to) {
    changed.add(lines.computeIfAbsent(to, Line::new));
  }

  private Mail visit(Line line, Mail mail, long nowMillis) {
    Mail next = mail;
    long removed = 0;
    for (StoredOutbox.Entry entry : mail.outbox().to(line.to, 0)) {
      Optional<String> hopeless = whyHopeless(line, entry, nowMillis);
      boolean isCancelled = line.isAbandoned && entry.message().life() != 0;
      if (entry.number() <= line.confirmed || isCancelled) {
        removed = entry.number();
      } else if (hopeless.isPresent() && next.dead().size() < DeadLetter.COUNT_MAX) {
        DeadLetter letter =
            mail.outbox().toLetter(entry, host.name(), hopeless.get(), line.failures, nowMillis);
        next = next.withDead(next.letters().plus(letter));
        host.onDeadLetter(letter);
      } else {
        break;
      }
      next = next.with(next.outbox().without(entry));
    }
    line.isAbandoned = false;
    StoredOutbox outbox = next.outbox();
    long stamp = Math.max(outbox.stampMillis(), nowMillis + line.leadMillis);
    if (outbox.to(line.to, 0).isEmpty()) {
      lines.remove(line.to);
      isDue |= jobs.onDone(line.to);
    } else if (host.isLeaving()) {
      changed.add(line);
    } else if (offer(line, outbox, stamp)) {
      next = next.with(outbox.stamped(stamp));
    }
    if (removed > 0) {
      long stamped = next.outbox().stampMillis();
      host.release(line.to, new Release(outbox.origin(), removed, stamped, host.fence()));
    }
    return next;
  }

  private static Optional<String> whyHopeless(Line line, StoredOutbox.Entry entry, long nowMillis) {
    if (line.isAbandoned) {
      return Optional.of("there is no worker " + entry.to().worker());
    }
    return line.inFlight == 0 && nowMillis - entry.millis() > AGE_MILLIS_MAX
        ? Optional.of("not confirmed within a year; it may have been handled")
        : Optional.empty();
  }

  /** Returns whether it has sent anything. */
  private boolean offer(Line line, StoredOutbox outbox, long stamp) {
    List<StoredOutbox.Entry> all = outbox.to(line.to, 0);
    int start = all.size() - outbox.to(line.to, line.sent).size();
    int room = line.failure != null || line.turn == Turn.AWAITED ? 0 : WINDOW - line.inFlight;
    int end = start;
    long weight = 0;
    // Each round is a write, and a store without patches takes the whole outbox.
    long weightMax =
        Math.clamp(
            StoredOutbox.ENTRIES.of(outbox.entries()).bytes / 2,
            TURN_WEIGHT,
            SendWindows.WEIGHT_MAX);
    while (end < Math.min(all.size(), start + room) && weight < weightMax) {
      weight += SendWindows.weigh(all.get(end++).message());
    }
    line.hasMore = end < all.size();
    if (end == start) {
      return false;
    }
    if (line.turn == Turn.NONE && !host.mayPost(line.to, weight, () -> onTurn(line))) {
      line.turn = Turn.AWAITED;
      return false;
    }
    line.turn = Turn.NONE;
    for (int i = start; i < end; i++) {
      post(line, outbox.origin(), all.get(i), i == 0 ? 0 : all.get(i - 1).number(), stamp);
    }
    return true;
  }

  private void onTurn(Line line) {
    line.turn = Turn.GRANTED;
    changed.add(line);
    isDue = true;
  }

  private void post(Line line, long origin, StoredOutbox.Entry entry, long previous, long stamp) {
    line.sent = entry.number();
    line.inFlight++;
    String sender = host.name();
    long sentMillis = host.nowMillis();
    long fence = host.fence(); // before the write
    host.post(
        entry.to(),
        reply ->
            new Post(
                reply, origin, entry.number(), previous, stamp, sender, entry.message(), fence),
        answer -> onAnswer(entry, line, answer, sentMillis));
  }

  private void onAnswer(StoredOutbox.Entry entry, Line line, Answer answer, long sentMillis) {
    line.inFlight--;
    changed.add(line);
    if (answer.kind() == Answer.Kind.DONE) {
      line.confirmed = Math.max(line.confirmed, entry.number());
      line.failures = 0;
      line.misses = 0;
      isDue |=
          line.hasMore
              && line.inFlight <= WINDOW / 2
              && line.failure == null
              && line.turn != Turn.AWAITED;
      isDue |= jobs.onDone(line.to);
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
            tidy();
          });
    }
  }

  private void pause(Addressee to, Line line, Answer failure) {
    Runnable resume =
        () -> {
          line.failure = null;
          line.sent = line.confirmed;
          changed.add(line);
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
      host.later(Doubling.delay(BUSY_MILLIS, BUSY_MILLIS_MAX, line.failures - 1), false, resume);
    }
  }

  /** The last number that a receiver has confirmed, if the outbox may still have it. */
  long confirmed(Addressee to) {
    Line line = lines.get(to);
    return line == null ? 0 : line.confirmed;
  }
}
