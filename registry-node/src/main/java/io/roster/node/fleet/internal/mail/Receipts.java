package io.roster.node.fleet.internal.mail;

import static java.util.Comparator.comparingLong;

import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.node.fleet.internal.mail.IndexedList.Index;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reliable sends that a worker has handled: the last number of each origin. After the sender's
 * release, the bound takes the place of a receipt. It stops late copies without any clock, and only
 * delays other messages, whose senders repeat them with a later stamp.
 *
 * <p>A receipt that never expires names a <i>life</i> of the worker, which ends with its deletion.
 * Stored states have it in this form. A merge can leave more than one.
 *
 * @param boundMillis no attempt with this stamp or an earlier one is accepted
 */
public record Receipts(List<Receipt> origins, long boundMillis) {

  private static final Index<Receipt> BY_ORIGIN = new Index<>(comparingLong(Receipt::origin));
  private static final Index<Receipt> BY_TIME = new Index<>(comparingLong(Receipt::untilMillis));
  private static final Index<Receipt> BY_STAMP = new Index<>(comparingLong(Receipt::stampMillis));
  static final IndexedList.Kind<Receipt> ORIGINS =
      new IndexedList.Kind<>(_ -> 0, List.of(BY_ORIGIN, BY_TIME, BY_STAMP));

  static final Receipts NONE = new Receipts(ORIGINS.of(List.of()), 0);

  /** How long a receipt lasts whose release was lost. A sender gives up before that. */
  static final long KEEP_MILLIS = Duration.ofDays(366).toMillis();

  /** A bound that rose at once would refuse other senders' attempts that are on their way. */
  static final long GRACE_MILLIS = 1_000;

  static final int COUNT_MAX = 50_000;

  /** The end of the year 9999. */
  private static final long NEVER_MILLIS = 253_402_300_799_000L;

  /**
   * What has come from one origin.
   *
   * @param stampMillis that of its release; zero before
   * @param failures of the message after {@code last}
   * @param retryMillis the time of the next attempt after a failure
   */
  public record Receipt(
      long origin, long last, long untilMillis, long stampMillis, int failures, long retryMillis) {}

  private @Nullable Receipt find(long origin) {
    return ORIGINS.of(origins).find(BY_ORIGIN, it -> Long.compare(it.origin, origin)).orElse(null);
  }

  /** The answer to a post that must not run now. */
  Optional<Answer> answer(Post post, long nowMillis) {
    Receipt known = find(post.origin());
    long last = known == null ? 0 : known.last;
    // The clock stands in for the bound of an earlier row of this id.
    long bound = Math.max(boundMillis, nowMillis - Mail.SKEW_MILLIS);
    if (post.number() <= last) {
      return Optional.of(Answer.DONE);
    }
    if (post.stampMillis() <= bound) {
      return Optional.of(new Answer(Answer.Kind.STALE, Math.max(bound, nowMillis)));
    }
    if (post.previous() > last || (known == null && lasting(nowMillis) >= COUNT_MAX)) {
      return Optional.of(Answer.BUSY);
    }
    return known != null && nowMillis < known.retryMillis
        ? Optional.of(new Answer(Answer.Kind.WAIT, known.retryMillis - nowMillis))
        : Optional.empty();
  }

  private int lasting(long nowMillis) {
    return origins.size() - expired(ORIGINS.of(origins), nowMillis).size();
  }

  private static List<Receipt> expired(IndexedList<Receipt> all, long nowMillis) {
    return all.range(BY_TIME, it -> it.untilMillis <= nowMillis ? 0 : 1);
  }

  int failures(Post post) {
    Receipt known = find(post.origin());
    return known == null ? 0 : known.failures;
  }

  Receipts handled(Post post, long nowMillis) {
    return with(
        new Receipt(post.origin(), post.number(), nowMillis + KEEP_MILLIS, 0, 0, 0), nowMillis);
  }

  Receipts failed(Post post, long retryMillis, long nowMillis) {
    Receipt known = find(post.origin());
    long last = known == null ? 0 : known.last;
    long until = nowMillis + KEEP_MILLIS;
    return with(
        new Receipt(post.origin(), last, until, 0, failures(post) + 1, retryMillis), nowMillis);
  }

  Receipts released(Release release, long nowMillis) {
    Receipt known = find(release.origin());
    if (known == null || known.last > release.number() || known.failures > 0) {
      return this; // a later release follows
    }
    long stamp = Math.max(known.stampMillis, release.stampMillis());
    return with(
        new Receipt(known.origin, known.last, nowMillis + GRACE_MILLIS, stamp, 0, 0), nowMillis);
  }

  private Receipts with(Receipt changed, long nowMillis) {
    IndexedList<Receipt> next =
        ORIGINS.of(origins).put(Optional.ofNullable(find(changed.origin)), changed);
    List<Receipt> expired = expired(next, nowMillis);
    long bound = boundMillis;
    for (Receipt known : expired) {
      bound = Math.max(bound, known.stampMillis);
    }
    return new Receipts(next.minus(expired), bound);
  }

  List<Long> lives() {
    return lifeMarks().stream().map(Receipt::origin).toList();
  }

  private List<Receipt> lifeMarks() {
    return origins.isEmpty()
        ? List.of()
        : ORIGINS.of(origins).range(BY_TIME, it -> it.untilMillis < NEVER_MILLIS ? -1 : 0);
  }

  Receipts withLife(long life) {
    return find(life) != null
        ? this
        : new Receipts(
            ORIGINS.of(origins).plus(new Receipt(life, 0, NEVER_MILLIS, 0, 0, 0)), boundMillis);
  }

  Receipts withoutLives() {
    List<Receipt> marks = lifeMarks();
    return marks.isEmpty() ? this : new Receipts(ORIGINS.of(origins).minus(marks), boundMillis);
  }

  /** When the last of it may be forgotten; zero if there is nothing. */
  long untilMillis() {
    if (origins.isEmpty()) {
      return 0;
    }
    IndexedList<Receipt> all = ORIGINS.of(origins);
    long stamp = Math.max(boundMillis, all.by(BY_STAMP).getLast().stampMillis);
    return Math.max(all.by(BY_TIME).getLast().untilMillis, stamp + 2 * Mail.SKEW_MILLIS);
  }
}
