package io.roster.worker;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The latest replies of a server by request id, oldest first, to be kept in its state. A caller
 * that retries after an unknown outcome gets the first reply again, and the request is applied
 * once.
 *
 * <p>A reply must stay cached until the retry, which can be many seconds later. A busy server
 * should keep one small cache per caller, so that other callers cannot evict the reply. Lookups
 * take linear time.
 *
 * {@snippet :
 * case Deposit(String requestId, long amount, ReplyTo<Long> replyTo) -> {
 *   boolean isRepeated = state.replies().find(requestId).isPresent();
 *   State next = isRepeated ? state : state.deposited(requestId, amount);
 *   replyTo.reply(next.replies().find(requestId).orElseThrow());
 *   yield Next.proceed(next);
 * }
 * }
 */
public record ReplyCache<R>(int sizeMax, List<Saved<R>> saved) {

  public record Saved<R>(String requestId, R reply) {}

  public ReplyCache {
    checkArgument(sizeMax > 0, "expected a size of at least one, got: %s", sizeMax);
    saved = List.copyOf(saved);
  }

  public static <R> ReplyCache<R> ofSize(int sizeMax) {
    return new ReplyCache<>(sizeMax, List.of());
  }

  public Optional<R> find(String requestId) {
    for (int i = saved.size() - 1; i >= 0; i--) {
      if (saved.get(i).requestId().equals(requestId)) {
        return Optional.of(saved.get(i).reply());
      }
    }
    return Optional.empty();
  }

  /** Adds a reply unless the request already has one. Evicts the oldest if the cache is full. */
  public ReplyCache<R> with(String requestId, R reply) {
    if (find(requestId).isPresent()) {
      return this;
    }
    var more = new ArrayList<>(saved);
    if (more.size() == sizeMax) {
      more.removeFirst();
    }
    more.add(new Saved<>(requestId, reply));
    return new ReplyCache<>(sizeMax, more);
  }

  /** Keeps the latest replies of both caches. Use it to merge states after a split. */
  public ReplyCache<R> merge(ReplyCache<R> other) {
    var merged = ReplyCache.<R>ofSize(sizeMax);
    for (int age = Math.max(saved.size(), other.saved.size()); age > 0; age--) {
      for (List<Saved<R>> side : List.of(saved, other.saved)) {
        if (age <= side.size()) {
          Saved<R> one = side.get(side.size() - age);
          merged = merged.with(one.requestId(), one.reply());
        }
      }
    }
    return merged;
  }
}
