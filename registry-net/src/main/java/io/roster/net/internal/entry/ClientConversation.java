package io.roster.net.internal.entry;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.Weight;
import io.roster.core.server.CallException;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.internal.call.SendOrder;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

  /** A result of this size is always sent, because a failure in its place would be no smaller. */
  private static final int TINY_BYTES = 128;

  /** What a pending request takes besides its message. */
  private static final int REQUEST_BYTES = 1 << 10;

  /** One small request is charged for this many, and none while fewer are pending. */
  private static final int SAMPLE = 32;

  final ClientFeed feed;
  final ClientOffers offers;
  final RegistrySession registry;
  private final ByteBudget memory;
  private final AtomicBoolean isTooSlow = new AtomicBoolean();
  private final ClientSession session;
  private final ClientAcceptor node;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final SendOrder<Recipient> order;

  /** Small requests since the last charge. Confined to the connection's I/O. */
  private int uncharged;

  private record Pending(Delivery delivery, Timers.Scheduled expiry, @Nullable Charge charge) {
    void end() {
      expiry.cancel();
      if (charge != null) {
        charge.release();
      }
    }
  }

  ClientConversation(ClientSession session, ClientAcceptor node) {
    this.session = session;
    this.node = node;
    this.registry = node.registry.apply(session);
    this.memory = node.listeners.budget();
    this.feed = new ClientFeed(session, node.listeners);
    this.offers = new ClientOffers(node.part.nowNanos());
    this.order = new SendOrder<>(node.part);
  }

  void send(ByteString frame) {
    closeIfSlow(session.send(frame));
  }

  private void closeIfSlow(Sent sent) {
    if (sent instanceof Sent.Overloaded(long bufferedBytes) && !isTooSlow.getAndSet(true)) {
      memory.onDisconnected(session.toString());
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
    Operation operation = request.operation();
    switch (operation) {
      case Operation.Deliver message -> deliver(id, message, budget, request.traceparent());
      case Operation.Whereis(var name) ->
          node.names
              .whereis(name, budget)
              .<Result>thenApply(Result.Owner::new)
              .exceptionally(e -> new Result.Failure(failureOf(e)))
              .thenAccept(result -> respond(id, operation, result));
      case Operation.Listen(var topic, boolean isOn) ->
          respond(
              id,
              operation,
              isOn ? feed.subscribe(topic.value()) : feed.unsubscribe(topic.value()));
      case Operation.Find search ->
          node.searches.start(search, result -> respond(id, operation, result));
      case Operation.Registry(var bytes) ->
          registry.serve(bytes, reply -> respond(id, operation, new Result.Reply("", reply)));
      case Operation.Sync() -> sync(result -> respond(id, operation, result));
      case Operation.Cancel() -> {
        var found = pending.get(id);
        if (found != null) {
          found.delivery.cancel();
        }
      }
    }
  }

  private void sync(Consumer<Result> respond) {
    ClientRebalancer rebalancer = node.rebalancer;
    if (rebalancer == null) {
      respond.accept(new Result.Failure(new CallFailure.NotSent("the node is starting")));
    } else {
      rebalancer.sync(this, respond);
    }
  }

  private static CallFailure failureOf(Throwable thrown) {
    return Throwables.getRootCause(thrown) instanceof CallException e
        ? e.failure()
        : new CallFailure.Unknown(thrown.toString());
  }

  void cancelAll() {
    for (Pending each : pending.values()) {
      each.expiry.cancel();
      each.delivery.cancel();
    }
  }

  private void deliver(long id, Operation.Deliver message, Duration budget, String traceparent) {
    if (pending.containsKey(id)) {
      // Replacing the entry would leave a timer that retains the earlier message.
      session.close("duplicate request id: " + id);
      return;
    }
    long bytes = bytesToCharge(message);
    Charge charge = bytes == 0 ? null : charge(message.to(), bytes);
    if (bytes > 0 && charge == null) {
      respond(id, message, new Result.Failure(new CallFailure.Overloaded(null, pending.size())));
      return;
    }
    var delivery =
        new Delivery(node, message, budget, traceparent, result -> respond(id, message, result));
    var expiry = node.system.timers().after(budget, delivery::cancel);
    pending.put(id, new Pending(delivery, expiry, charge));
    delivery.start(order.add(message.to()), hashCode());
  }

  private long bytesToCharge(Operation.Deliver message) {
    long bytes = (long) REQUEST_BYTES + message.value().size();
    if (bytes >= 2 * REQUEST_BYTES || pending.size() >= PENDING_MAX) {
      return bytes;
    }
    uncharged = pending.size() < SAMPLE ? 0 : Math.min(SAMPLE, uncharged + 1);
    return uncharged == SAMPLE ? SAMPLE * bytes : 0;
  }

  /** By recipient, so that a client's requests to others go on. */
  static Backlog requestsTo(Recipient to, ByteBudget memory) {
    Object name =
        switch (to) {
          case Recipient.Global(var global) -> global;
          case Recipient.At(var destination) -> destination;
        };
    return memory.named("requests", name);
  }

  private @Nullable Charge charge(Recipient to, long bytes) {
    if (pending.size() >= PENDING_MAX) {
      memory.onRefused();
      return null;
    }
    Charge charge = requestsTo(to, memory).tryCharge(Weight.ofBytes(bytes));
    if (charge != null && uncharged == SAMPLE) {
      uncharged = 0;
    }
    return charge;
  }

  private void respond(long id, Operation operation, Result result) {
    var done = pending.remove(id);
    if (done != null) {
      done.end();
      result.endSpan(done.delivery.span);
    }
    ByteString frame = ClientWire.encode(new Response(id, result));
    long key = keyOf(id, operation);
    Sent sent = session.sendReply(frame, key);
    if (sent instanceof Sent.Overloaded && (frame.size() <= TINY_BYTES || operation.isRenewal())) {
      closeIfSlow(session.send(frame, key));
    } else if (sent instanceof Sent.Overloaded || sent instanceof Sent.TooLarge) {
      closeIfSlow(session.send(ClientWire.encode(new Response(id, substitute(result, sent))), key));
    }
  }

  /** The results of one recipient stay in order, and so does all that concerns publications. */
  private static long keyOf(long id, Operation operation) {
    return switch (operation) {
      case Operation.Deliver message -> message.to().key();
      case Operation.Listen listen -> 0;
      case Operation.Sync sync -> 0;
      default -> id;
    };
  }

  /** A short failure in place of a result that cannot be sent. */
  private static Result substitute(Result result, Sent why) {
    if (!(result instanceof Result.Failure(CallFailure failure, var code))) {
      return why instanceof Sent.Overloaded
          ? new Result.Failure(new CallFailure.Unknown(Result.Failure.DROPPED_REPLY))
          : Result.Failure.ofUnusableReply("sent", why);
    }
    String text = Ascii.truncate(failure.toString(), SHORT_TEXT_CHARS_MAX, "…");
    return new Result.Failure(
        failure.certainlyNotRun() ? new CallFailure.NotSent(text) : new CallFailure.Unknown(text),
        code);
  }
}
