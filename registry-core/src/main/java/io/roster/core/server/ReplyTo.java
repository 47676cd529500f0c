package io.roster.core.server;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Alias;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import org.jspecify.annotations.Nullable;

/**
 * The reply address in a request message. Any process may reply, now or later; only the first reply
 * counts. Thread-safe.
 *
 * @see <a
 *     href="https://www.erlang.org/doc/apps/stdlib/gen_server.html#reply/2">gen_server:reply</a>
 */
public final class ReplyTo<R extends @Nullable Object> {

  private final ProcessSystem system;
  private final @Nullable Request request;
  private final @Nullable Alias alias;

  private ReplyTo(ProcessSystem system, @Nullable Request request, @Nullable Alias alias) {
    this.system = system;
    this.request = request;
    this.alias = alias;
  }

  /** Internal: public only for calls to workers. */
  public static <R extends @Nullable Object> ReplyTo<R> of(ProcessSystem system, Request request) {
    return new ReplyTo<>(system, request, null);
  }

  /** Recreates a reply address from its wire form. */
  public static <R extends @Nullable Object> ReplyTo<R> of(ProcessSystem system, Alias alias) {
    return new ReplyTo<>(system, null, alias);
  }

  /** The wire form. It is valid until the caller gets a reply or stops waiting. */
  public Alias alias() {
    return alias != null ? alias : requireNonNull(request).alias();
  }

  /**
   * Sends the reply without waiting. Null works only for a local call: a remote caller gets a
   * failure, and a reply to a plain alias returns {@code NotEncodable}.
   *
   * @return the result of the send; {@code NoSuchProcess} if a local caller no longer waits
   */
  @SuppressWarnings("NullAway") // send() reports a null to the caller
  public SendResult reply(R value) {
    return request == null ? system.send(alias(), value) : request.answer(value);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReplyTo<?> that
        && ((this.request != null && this.request.equals(that.request))
            || this.alias().equals(that.alias()));
  }

  @Override
  public int hashCode() {
    return alias().hashCode();
  }

  @Override
  public String toString() {
    return "reply to " + alias();
  }
}
