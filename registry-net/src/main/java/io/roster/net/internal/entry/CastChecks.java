package io.roster.net.internal.entry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.ClientMessage.Operation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether the type of a client's cast is registered, because nothing tells the client if
 * the receiver's node drops the cast. Thread-safe and non-blocking.
 *
 * <p>If this node lacks the type, it sends a copy of the message to the receiver's node, as a call
 * to a name that no process has. That node decodes the message first, so it either refuses the type
 * or reports the missing process.
 */
final class CastChecks {
  private static final ProcessName NOBODY = new ProcessName("$nobody");

  /** A node may restart with other modules. */
  private static final Duration KNOWN_TIME = Duration.ofSeconds(5);

  private static final int KNOWN_MAX = 1024;

  private static final CompletableFuture<Optional<CallFailure>> PASSED =
      completedFuture(Optional.empty());

  private record TypeOn(NodeName node, String alias) {}

  private final ProcessSystem system;
  private final MessageTypes types;
  private final Cache<TypeOn, Boolean> known =
      CacheBuilder.newBuilder().maximumSize(KNOWN_MAX).expireAfterWrite(KNOWN_TIME).build();

  CastChecks(ProcessSystem system, MessageTypes types) {
    this.system = system;
    this.types = types;
  }

  /** Also empty if {@code host} gives no answer: sending then has its own failure. */
  CompletableFuture<Optional<CallFailure>> refusalOf(
      Operation.Deliver message, NodeName host, Duration budget) {
    try {
      types.require(message.type());
      return PASSED;
    } catch (CodecException e) {
      return host.equals(system.node().name())
          ? completedFuture(
              Optional.of(new CallFailure.NotEncodable(String.valueOf(e.getMessage()))))
          : ask(message, host, budget);
    }
  }

  private CompletableFuture<Optional<CallFailure>> ask(
      Operation.Deliver message, NodeName host, Duration budget) {
    var type = new TypeOn(host, message.type());
    if (known.getIfPresent(type) != null) {
      return PASSED;
    }
    var refusal = new CompletableFuture<Optional<CallFailure>>();
    var request = Request.of(system);
    request.whenDone(
        outcome -> {
          if (outcome instanceof Request.Outcome.ServerEnded) {
            known.put(type, true);
          }
          refusal.complete(
              outcome instanceof Request.Outcome.Refused(SendResult.NotEncodable why)
                  ? Optional.of(CallFailure.of(why))
                  : Optional.empty());
        });
    var copy = new Encoded(message.type(), message.value(), Optional.of(request.alias()));
    request.expiringAfter(budget).send(new Named(NOBODY, host), copy);
    return refusal;
  }
}
