package io.roster.net.internal.entry;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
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
import java.util.concurrent.ConcurrentMap;

/**
 * Finds out whether the type of a client's cast is registered, because nothing tells the client if
 * the receiver's node drops the cast. Thread-safe and non-blocking.
 *
 * <p>If this node lacks the type, it sends a copy of the message to the receiver's node, as a call
 * to a name that no process has. That node decodes the message first, so it either refuses the type
 * or reports the missing process. Other casts of that type share an acceptance. Otherwise each asks
 * for itself, because a refusal may be about the content, or come from a node that has restarted
 * since.
 */
final class CastChecks {
  private static final ProcessName NOBODY = new ProcessName("$nobody");

  /** A node may restart with other modules. */
  private static final Duration KNOWN_TIME = Duration.ofSeconds(5);

  private static final int KNOWN_MAX = 1024;

  private static final CompletableFuture<Optional<CallFailure>> PASSED =
      completedFuture(Optional.empty());

  /** The incarnation is zero if the receiver is a name on the node. */
  private record TypeOn(NodeName node, long incarnation, String alias) {}

  /** Sends the copy. */
  interface Probe {
    CompletableFuture<Request.Outcome> send(
        Operation.Deliver message, NodeName host, Duration budget);
  }

  private final NodeName self;
  private final MessageTypes types;
  private final Probe probe;

  /** The types that a node has accepted, or is being asked for. */
  private final ConcurrentMap<TypeOn, CompletableFuture<Boolean>> accepted;

  CastChecks(ProcessSystem system, MessageTypes types) {
    this(
        system.node().name(),
        types,
        Ticker.systemTicker(),
        (message, host, budget) -> send(system, message, host, budget));
  }

  CastChecks(NodeName self, MessageTypes types, Ticker ticker, Probe probe) {
    this.self = self;
    this.types = types;
    this.probe = probe;
    Cache<TypeOn, CompletableFuture<Boolean>> cache =
        CacheBuilder.newBuilder()
            .ticker(ticker)
            .maximumSize(KNOWN_MAX)
            .expireAfterWrite(KNOWN_TIME)
            .build();
    accepted = cache.asMap();
  }

  /** Also empty if the receiver's node gives no answer: sending then has its own failure. */
  CompletableFuture<Optional<CallFailure>> refusalOf(
      Operation.Deliver message, Destination receiver, Duration budget) {
    if (types.has(message.type())) {
      return PASSED;
    }
    NodeName host = receiver.nodeName();
    if (host.equals(self)) {
      return completedFuture(refusalHere(message));
    }
    var type =
        new TypeOn(
            host, receiver instanceof Pid pid ? pid.node().incarnation() : 0, message.type());
    var known = accepted.get(type);
    if (known == null) {
      var answer = new CompletableFuture<Boolean>();
      known = accepted.putIfAbsent(type, answer);
      if (known == null) {
        return probe
            .send(message, host, budget)
            .thenApply(
                outcome -> {
                  boolean isAccepted = outcome instanceof Request.Outcome.ServerEnded;
                  if (!isAccepted) {
                    accepted.remove(type, answer);
                  }
                  answer.complete(isAccepted);
                  return refusalIn(outcome);
                });
      }
    }
    if (known.getNow(false)) {
      return PASSED;
    }
    return known
        .thenCompose(
            isAccepted ->
                isAccepted
                    ? PASSED
                    : probe.send(message, host, budget).thenApply(CastChecks::refusalIn))
        .completeOnTimeout(Optional.empty(), budget.toMillis(), MILLISECONDS);
  }

  private static Optional<CallFailure> refusalIn(Request.Outcome outcome) {
    return outcome instanceof Request.Outcome.Refused(SendResult.NotEncodable why)
        ? Optional.of(CallFailure.of(why))
        : Optional.empty();
  }

  private Optional<CallFailure> refusalHere(Operation.Deliver message) {
    try {
      types.require(message.type());
      return Optional.empty();
    } catch (CodecException e) {
      return Optional.of(new CallFailure.NotEncodable(String.valueOf(e.getMessage())));
    }
  }

  private static CompletableFuture<Request.Outcome> send(
      ProcessSystem system, Operation.Deliver message, NodeName host, Duration budget) {
    var outcome = new CompletableFuture<Request.Outcome>();
    var request = Request.of(system);
    request.whenDone(outcome::complete);
    var copy = new Encoded(message.type(), message.value(), Optional.of(request.alias()));
    request.expiringAfter(budget).send(new Named(NOBODY, host), copy);
    return outcome;
  }
}
