package io.roster.net.client;

import io.roster.core.process.SendResult;
import io.roster.core.server.CallException;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import java.time.Duration;
import java.util.function.Function;

/**
 * A client's reference to a named process, as {@link ServerRef} is a node's. Thread-safe and cheap.
 * The name is resolved for each message, so the reference stays valid when the owner changes.
 *
 * @param <M> the process's messages; {@link RosterClient#ref} does not check this type
 */
public final class ClientRef<M> {

  private final RosterClient client;
  private final ClientTarget target;

  ClientRef(RosterClient client, ClientTarget target) {
    this.client = client;
    this.target = target;
  }

  /**
   * Sends a request and returns the reply, waiting at most five seconds.
   *
   * <p>Java infers {@code R} from a constructor reference, as in {@code call(Total::new)}, or from
   * the variable that receives the result.
   *
   * @throws CallException if there is no reply
   */
  public <R> R call(Function<ReplyTo<R>, ? extends M> request) {
    return call(request, ServerRef.DEFAULT_TIMEOUT).orElseThrow();
  }

  /** Sends a request and returns the reply or the failure. */
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return client.call(target, request, timeout);
  }

  /**
   * Sends a one-way message, and waits until the client's node has put it in a mailbox or on a
   * link. So a cast to a missing local name of another node can succeed.
   *
   * @throws CallException if it could not be sent within five seconds
   */
  public void cast(M message) {
    var unused = cast(message, ServerRef.DEFAULT_TIMEOUT).orElseThrow();
  }

  /** Like {@link #cast(Object)}, but returns a failure instead of throwing it. */
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return client.send(target, message, timeout);
  }

  /** The address for {@link RosterClient#callAsync} and {@link RosterClient#sendAsync}. */
  public ClientTarget target() {
    return target;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ClientRef<?> that
        && client.equals(that.client)
        && target.equals(that.target);
  }

  @Override
  public int hashCode() {
    return target.hashCode();
  }

  @Override
  public String toString() {
    return "process " + target.recipient();
  }
}
