package io.roster.net.internal.entry;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.internal.call.FailureCode;
import io.roster.net.internal.call.SendOrder;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.transport.ClientPort.ClientSession;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The pending requests of one client. Thread-safe.
 *
 * <p>Messages to one recipient are forwarded in order: during a name lookup, later ones wait.
 */
final class ClientConversation {
  private static final int PENDING_MAX = 65_536;
  private static final long BUDGET_MILLIS_MAX = Duration.ofHours(1).toMillis();

  /** Fits into the smallest frame that a client can ask for. */
  private static final int SHORT_TEXT_CHARS_MAX = 250;

  /** A few replies of this size fill the send buffer although the client reads them promptly. */
  private static final int LARGE_REPLY_BYTES = 1 << 20;

  final ClientFeed feed;
  final RegistryDoor registry;
  private final ClientSession session;
  private final ClientAcceptor node;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final SendOrder<Recipient> order;

  private record Pending(Delivery delivery, Timers.Scheduled expiry) {}

  ClientConversation(ClientSession session, ClientAcceptor node) {
    this.session = session;
    this.node = node;
    this.registry = node.registry.get();
    this.feed = new ClientFeed(session, TopicListeners.of(node.system));
    this.order = new SendOrder<>(node.part);
  }

  void send(ByteString frame) {
    closeIfSlow(session.send(frame));
  }

  private void closeIfSlow(Sent sent) {
    if (sent instanceof Sent.Overloaded(long bufferedBytes)) {
      session.close("client is too slow: " + bufferedBytes + " bytes are buffered");
    }
  }

  void receive(ByteString frame) {
    Request request;
    try {
      request = ClientWire.decodeRequest(frame);
    } catch (WireException e) {
      session.close(String.valueOf(e.getMessage()));
      return;
    }
    long id = request.id();
    var budget = Duration.ofMillis(Math.clamp(request.budgetMillis(), 1, BUDGET_MILLIS_MAX));
    switch (request.operation()) {
      case Operation.Deliver message -> deliver(id, message, budget, request.traceparent());
      case Operation.Whereis(var name) ->
          node.names
              .whereis(name, budget)
              .<Result>thenApply(Result.Owner::new)
              .exceptionally(e -> new Result.Failure(new CallFailure.Unknown(e.toString())))
              .thenAccept(result -> respond(id, result));
      case Operation.Listen(var topic, boolean isOn) ->
          respond(id, isOn ? feed.subscribe(topic.value()) : feed.unsubscribe(topic.value()));
      case Operation.Find search -> node.searches.start(search, result -> respond(id, result));
      case Operation.Registry(var bytes) ->
          registry.serve(bytes, reply -> respond(id, new Result.Reply("", reply)));
      case Operation.Cancel() -> {
        var found = pending.get(id);
        if (found != null) {
          found.delivery.cancel();
        }
      }
    }
  }

  void cancelAll() {
    for (Pending each : pending.values()) {
      each.expiry.cancel();
      each.delivery.cancel();
    }
  }

  private void deliver(long id, Operation.Deliver message, Duration budget, String traceparent) {
    if (pending.size() >= PENDING_MAX) {
      respond(id, new Result.Failure(new CallFailure.Overloaded(null, pending.size())));
      return;
    }
    var delivery = new Delivery(node, message, budget, traceparent, result -> respond(id, result));
    var expiry = node.system.timers().after(budget, delivery::cancel);
    if (pending.putIfAbsent(id, new Pending(delivery, expiry)) != null) {
      // Replacing the entry would leave a timer that retains the earlier message.
      expiry.cancel();
      session.close("duplicate request id: " + id);
      return;
    }
    delivery.start(order.add(message.to()));
  }

  private void respond(long id, Result result) {
    var done = pending.remove(id);
    if (done != null) {
      done.expiry.cancel();
      result.endSpan(done.delivery.span);
    }
    ByteString frame = ClientWire.encode(new Response(id, result));
    Sent sent = session.send(frame);
    if (sent instanceof Sent.TooLarge
        || (sent instanceof Sent.Overloaded && frame.size() >= LARGE_REPLY_BYTES)) {
      send(ClientWire.encode(new Response(id, new Result.Failure(substitute(result, sent)))));
    } else {
      closeIfSlow(sent);
    }
  }

  /** A short failure in place of a result that cannot be sent. */
  private static CallFailure substitute(Result result, Sent why) {
    if (!(result instanceof Result.Failure(CallFailure failure))) {
      return FailureCode.unusableReply("sent", why);
    }
    String text = Ascii.truncate(failure.toString(), SHORT_TEXT_CHARS_MAX, "…");
    return failure.certainlyNotRun()
        ? new CallFailure.NotSent(text)
        : new CallFailure.Unknown(text);
  }
}
