package io.roster.core.server;

import io.roster.core.process.ProcessSystem;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Collects the replies to labelled requests in order of arrival. Not thread-safe.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/gen_server.html#reqids_add/3">request
 *     collections</a>
 */
public final class PendingReplies<L, R> {

  private final ProcessSystem system;
  private final LinkedBlockingQueue<Answer<L, R>> answers = new LinkedBlockingQueue<>();
  private final Map<L, PendingReply<R>> open = new HashMap<>();

  /** The result of one request. */
  public record Answer<L, R>(L label, CallResult<R> result) {}

  public PendingReplies(ProcessSystem system) {
    this.system = system;
  }

  /** Adds a request. Throws if a pending request has the same label. */
  public void add(L label, PendingReply<R> reply) {
    if (open.putIfAbsent(label, reply) != null) {
      throw new IllegalArgumentException("expected unique labels, got a duplicate: " + label);
    }
    reply.whenDone(result -> answers.add(new Answer<>(label, result)));
  }

  /** The number of results not yet taken. */
  public int size() {
    return open.size();
  }

  /**
   * Waits for the next result. Returns empty on timeout or if nothing is pending; cancels nothing.
   */
  public Optional<Answer<L, R>> next(Duration timeout) {
    if (open.isEmpty()) {
      return Optional.empty();
    }
    try {
      Answer<L, R> answer = answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (answer != null) {
        open.remove(answer.label);
      }
      return Optional.ofNullable(answer);
    } catch (InterruptedException e) {
      throw system.interrupted("waiting for replies");
    }
  }

  /** Cancels all pending requests. */
  public void cancel() {
    open.values().forEach(PendingReply::cancel);
    open.clear();
    answers.clear();
  }
}
