package io.roster.node.fleet.internal.mail;

import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reliable sends that a worker has handled: the last number of each origin. After the sender's
 * release, the bound takes the place of a receipt. It stops late copies without any clock, and only
 * delays other messages, whose senders repeat them with a later stamp.
 *
 * @param boundMillis no attempt with this stamp or an earlier one is accepted
 */
public record Receipts(List<Receipt> origins, long boundMillis) {

  static final Receipts NONE = new Receipts(List.of(), 0);

  /** How long a receipt lasts whose release was lost. A sender gives up before that. */
  static final long KEEP_MILLIS = Duration.ofDays(366).toMillis();

  /** A bound that rose at once would refuse other senders' attempts that are on their way. */
  static final long GRACE_MILLIS = 1_000;

  static final int COUNT_MAX = 50_000;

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
    for (Receipt receipt : origins) {
      if (receipt.origin == origin) {
        return receipt;
      }
    }
    return null;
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

  private long lasting(long nowMillis) {
    return origins.size() < COUNT_MAX
        ? origins.size()
        : origins.stream().filter(it -> nowMillis < it.untilMillis).count();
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
    var next = new ArrayList<Receipt>(origins.size() + 1);
    long bound = boundMillis;
    for (Receipt known : origins) {
      if (known.origin == changed.origin) {
        continue;
      }
      if (nowMillis < known.untilMillis) {
        next.add(known);
      } else {
        bound = Math.max(bound, known.stampMillis);
      }
    }
    next.add(changed);
    return new Receipts(List.copyOf(next), bound);
  }

  /** When the last of it may be forgotten; zero if there is nothing. */
  long untilMillis() {
    long until = 0;
    for (Receipt receipt : origins) {
      long stamp = Math.max(boundMillis, receipt.stampMillis);
      until = Math.max(until, Math.max(receipt.untilMillis, stamp + 2 * Mail.SKEW_MILLIS));
    }
    return until;
  }
}
