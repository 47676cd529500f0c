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
 * or reports the missing process. Other casts of that type share the answer.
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

  /** The refusal of each type, also while it is awaited. */
  private final ConcurrentMap<TypeOn, CompletableFuture<Optional<CallFailure>>> answers;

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
    Cache<TypeOn, CompletableFuture<Optional<CallFailure>>> cache =
        CacheBuilder.newBuilder()
            .ticker(ticker)
            .maximumSize(KNOWN_MAX)
            .expireAfterWrite(KNOWN_TIME)
            .build();
    answers = cache.asMap();
  }

  /** Also empty if the receiver's node gives no answer: sending then has its own failure. */
  CompletableFuture<Optional<CallFailure>> refusalOf(
      Operation.Deliver message, Destination receiver, Duration budget) {
    if (types.has(message.type())) {
      return PASSED;
    }
    NodeName host = receiver.nodeName();
    if (host.equals(self)) {
      return completedFuture(Optional.of(new CallFailure.NotEncodable(complaintOf(message))));
    }
    var type =
        new TypeOn(
            host, receiver instanceof Pid pid ? pid.node().incarnation() : 0, message.type());
    var known = answers.get(type);
    if (known == null) {
      var answer = new CompletableFuture<Optional<CallFailure>>();
      known = answers.putIfAbsent(type, answer);
      if (known == null) {
        return probe.send(message, host, budget).thenApply(it -> note(type, message, it, answer));
      }
    }
    if (known.isDone() && !known.isCancelled()) {
      return known;
    }
    var result = new CompletableFuture<Optional<CallFailure>>();
    var unused =
        known
            .exceptionallyCompose(
                noAnswer -> result.isDone() ? PASSED : refusalOf(message, receiver, budget))
            .thenAccept(result::complete);
    return result.completeOnTimeout(Optional.empty(), budget.toMillis(), MILLISECONDS);
  }

  /** Returns the refusal of the copied message. One for its content says nothing of the type. */
  private Optional<CallFailure> note(
      TypeOn type,
      Operation.Deliver message,
      Request.Outcome outcome,
      CompletableFuture<Optional<CallFailure>> answer) {
    Optional<CallFailure> refusal =
        outcome instanceof Request.Outcome.Refused(SendResult.NotEncodable why)
            ? Optional.of(CallFailure.of(why))
            : Optional.empty();
    Optional<CallFailure> ofType =
        refusal.filter(
            it ->
                it instanceof CallFailure.NotEncodable(String why)
                    && why.contains(complaintOf(message)));
    if (ofType.isEmpty() && !(outcome instanceof Request.Outcome.ServerEnded)) {
      answers.remove(type, answer);
    }
    if (refusal.isEmpty() && !(outcome instanceof Request.Outcome.ServerEnded)) {
      answer.cancel(false); // the casts that wait may have more time
    } else {
      answer.complete(ofType);
    }
    return refusal;
  }

  /** What each node says that lacks the type. */
  private String complaintOf(Operation.Deliver message) {
    try {
      types.require(message.type());
      throw new IllegalStateException("invariant: this node lacks the type");
    } catch (CodecException e) {
      return String.valueOf(e.getMessage());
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
