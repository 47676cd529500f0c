package io.roster.node.fleet.internal.host.process;

import io.roster.core.process.SendResult;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.codec.NullSearch;
import io.roster.node.fleet.internal.codec.TypeWarnings;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Optional;

/** The warnings that a worker's process gives its type, each once. */
final class TypeAdvice {
  private static final String NULL_TOPIC = "null in a message";

  private TypeAdvice() {}

  static void checkForNull(ActivationPorts ports, WorkerType<?, ?, ?> type, Object message) {
    Object body = message instanceof OnceCall call ? call.body() : message;
    if (body instanceof MailMessage
        || !NullSearch.findsNull(body)
        || ports.warnings().hasWarned(type.alias(), NULL_TOPIC)) {
      return;
    }
    // The user's own codec may allow it.
    Optional<SendResult> refusal =
        ports.codec().refusalOf(body, Integer.MAX_VALUE, CodecException.Kind.NOT_ENCODABLE::equals);
    if (refusal.orElse(null) instanceof SendResult.NotEncodable(String detail)) {
      String text = "a message with null works only on the worker's own node: " + detail;
      ports.warnings().warnOnce(type.alias(), NULL_TOPIC, () -> text);
    }
  }

  static void onSlowExit(TypeWarnings warnings, WorkerType<?, ?, ?> type, Duration limit) {
    warnings.warnOnce(
        type.alias(),
        "slow exit",
        () ->
            "in a move, terminate or a child took more than %d s, so the successor started meanwhile"
                .formatted(limit.toSeconds()));
  }

  static void onFleetingTimer(TypeWarnings warnings, WorkerType<?, ?, ?> type) {
    warnings.hintOnce(
        type.alias(),
        "a timer ends when its worker is passivated;"
            + " WorkerContext.schedule sets one that wakes the worker");
  }

  static void onFleetingSubscription(TypeWarnings warnings, WorkerType<?, ?, ?> type) {
    warnings.hintOnce(
        type.alias(),
        "a subscription ends when its worker is passivated;"
            + " WorkerType.withTopics makes one that wakes the worker");
  }
}
