package io.roster.net.internal.entry;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.Weight;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.process.Tracing;
import io.roster.core.server.CallException;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.internal.call.SendOrder;
import io.roster.net.internal.decode.Decoded;
import io.roster.net.internal.decode.MessageDecoder;
import io.roster.net.internal.decode.MessageDecoder.Source;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.rpc.Rpc;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.FailureCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards one message of a client: resolves the name, sends, and waits for the reply. Thread-safe
 * and non-blocking.
 *
 * <p>If the process exited before the message arrived, the message has not run, so the name is
 * resolved again until the deadline, unless a later message may have run. A message that reached a
 * live process is never sent again.
 */
final class Delivery {
  private static final int RETRIES_MAX = 50;

  final Tracing.Span span;
  private final ClientAcceptor node;
  private final ProcessSystem system;
  private final Operation.Deliver message;
  private final long startNanos;
  private final long deadlineNanos;
  private final Consumer<Result> respond;

  /** Set by {@link #start}. */
  private volatile SendOrder<Recipient>.@Nullable Ticket ticket;

  /** Tells the clients apart in the decoder. Set by {@link #start}. */
  private volatile int client;

  /** Null if the message is sent to a pid. */
  private volatile @Nullable WorkerRoute route;

  // Guarded by this.
  private int retries;
  private boolean cancelled;
  private @Nullable Request current;

  /** For the objects of a call's message, which its server may hold until it replies. */
  private @Nullable Charge objects;

  Delivery(
      ClientAcceptor node,
      Operation.Deliver message,
      Duration budget,
      String traceparent,
      Consumer<Result> respond) {
    this.node = node;
    this.system = node.system;
    this.message = message;
    this.respond = respond;
    this.startNanos = system.ticker().nowNanos();
    this.deadlineNanos = startNanos + budget.toNanos();
    this.span =
        traceparent.isEmpty()
            ? () -> ""
            : system.tracing().sending("forward " + message.type(), traceparent);
  }

  void start(SendOrder<Recipient>.Ticket ticket, int client) {
    this.client = client;
    this.ticket = ticket;
    if (message.type().equals(Rpc.ALIAS)) {
      fail(new CallFailure.NotEncodable("only nodes can use rpc"));
    } else if (message.type().equals(MailMessage.ALIAS)) {
      fail(new CallFailure.NotEncodable("only nodes can send a worker's stored messages"));
    } else if (message.to() instanceof Recipient.Global(var name)) {
      forwardAfterLookup(name, Optional.empty());
    } else if (message.to() instanceof Recipient.At(var destination)) {
      forwardIfKnown(destination);
    }
  }

  private CompletionStage<Optional<Pid>> lookUp(ProcessName name, Optional<Pid> gone) {
    WorkerRoute byName = node.names.route(name, message.workerType()).orElse(null);
    route = byName;
    if (byName != null) {
      return message.isCall()
          ? CompletableFuture.completedFuture(Optional.of(anywhere()))
          : byName.wake(remaining()).thenApply(CallResult::orElseThrow).thenApply(Optional::of);
    }
    return node.names.resolve(name, message.workerType(), gone, remaining());
  }

  /** One placeholder for all processes of a worker, because its route keeps the order. */
  private Pid anywhere() {
    return Pid.outside(system.node());
  }

  /** A pending future completes on the thread of another part. Do not forward on that thread. */
  private Executor after(CompletableFuture<?> future) {
    return future.isDone() ? Runnable::run : node.part;
  }

  private void forwardAfterLookup(ProcessName name, Optional<Pid> gone) {
    var future = lookUp(name, gone).toCompletableFuture();
    var unused =
        future.whenCompleteAsync(
            (owner, error) -> {
              if (error != null) {
                fail(
                    error.getCause() instanceof CallException known
                        ? known.failure()
                        : new CallFailure.NotSent(error.toString()));
              } else if (owner.isEmpty()) {
                fail(new CallFailure.NoSuchName(name));
              } else {
                forwardIfKnown(owner.get());
              }
            },
            after(future));
  }

  private void forwardIfKnown(Destination owner) {
    if (message.isCall()) {
      forwardInOrder(owner);
      return;
    }
    var check = node.casts.refusalOf(message, owner, remaining());
    Destination to = route == null ? owner : anywhere();
    var unused =
        check.thenAcceptAsync(
            refusal -> refusal.ifPresentOrElse(this::fail, () -> forwardInOrder(to)), after(check));
  }

  private void forwardInOrder(Destination to) {
    Request request = message.isCall() ? newRequest() : null;
    var encoded =
        new Encoded(
            message.type(), message.value(), Optional.ofNullable(request).map(Request::alias));
    int size = message.value().size();
    var asEncoded = new Decoded.Message(encoded, size);
    Consumer<Decoded.Message> forward =
        body -> requireNonNull(ticket).send(to, () -> forward(to, request, body), true);
    if (!isDecodedHere(to)) {
      forward.accept(asEncoded);
      return;
    }
    // The ticket keeps the order for one recipient, but a name and a pid can mean one process.
    node.decoder.decode(
        new Source(
            system.node(),
            client,
            () -> route == null ? node.decoder.receiversAt(to) : List.of(message.to())),
        size,
        () -> node.types.decodeFromClient(encoded, system),
        decoded -> {
          switch (decoded) {
            case Decoded.Message body when route == null || body.heapBytes() > size -> {
              chargeObjects(body.heapBytes() - size);
              forward.accept(body);
            }
            case Decoded.Invalid(String reason) when route == null ->
                fail(new CallFailure.NotEncodable(reason));
            case Decoded.NoRoom() -> fail(new CallFailure.Overloaded(null, 0));
            default -> forward.accept(asEncoded);
          }
        });
  }

  private synchronized Request newRequest() {
    current = Request.of(system).withTrace(span.traceparent());
    return current;
  }

  /**
   * A message for another node is forwarded without decoding. A worker's route decodes under the
   * lock of the shard, which only a message with few objects may do.
   */
  private boolean isDecodedHere(Destination to) {
    WorkerRoute byName = route;
    return byName == null
        ? to.nodeName().equals(system.node().name())
        : message.value().size() >= MessageDecoder.SHORT_BYTES && byName.mayRunHere();
  }

  /** Replaces the charge of an earlier attempt. */
  private synchronized void chargeObjects(long bytes) {
    if (objects != null) {
      objects.release();
    }
    objects =
        bytes == 0
            ? null
            : ClientConversation.requestsTo(message.to(), node.listeners.budget())
                .charge(Weight.ofBytes(bytes));
  }

  private void forward(Destination to, @Nullable Request request, Decoded.Message body) {
    try {
      if (isCancelled()) {
        fail(new CallFailure.NotSent("it expired while it waited for the recipient"));
      } else if (request != null) {
        call(to, request, body.value());
      } else {
        send(to, body);
      }
    } catch (RuntimeException e) {
      fail(new CallFailure.Unknown(e.toString()));
    }
  }

  private void send(Destination to, Decoded.Message body) {
    var signal = new Signal.Message(body.value()).withTrace(span.traceparent());
    WorkerRoute byName = route;
    if (byName != null) {
      byName.send(signal).ifPresentOrElse(this::fail, () -> finish(new Result.Delivered()));
      return;
    }
    var result =
        SignalGateway.of(system).deliver(Pid.outside(system.node()), to, signal, body.heapBytes());
    if (result instanceof SendResult.Delivered) {
      finish(new Result.Delivered());
    } else {
      onFailure(to, CallFailure.of(result), false);
    }
  }

  private void call(Destination to, Request request, Object body) {
    // Only a failure that send() itself reports proves that nothing was sent.
    var sender = new AtomicReference<@Nullable Thread>(Thread.currentThread());
    request.whenDone(
        outcome -> {
          switch (CallResult.of(outcome)) {
            case CallResult.Replied<?> replied -> reply(replied);
            case CallResult.Failed<?>(var failure)
                when outcome instanceof Request.Outcome.NotSent refusal
                    && refusal.isNodeUnavailable() ->
                fail(new Result.Failure(failure, FailureCode.NODE_UNAVAILABLE));
            case CallResult.Failed<?>(var failure) ->
                onFailure(to, failure, !Thread.currentThread().equals(sender.get()));
          }
        });
    WorkerRoute byName = route;
    if (byName != null) {
      sender.set(null);
      byName.call(request.within(remaining()), body);
    } else {
      request.within(remaining()).send(to, body);
      sender.set(null);
    }
  }

  private void reply(CallResult.Replied<?> replied) {
    try {
      Encoded encoded = node.types.encodeToSend(replied.value(), true).encoded();
      measure(replied);
      finish(new Result.Reply(encoded.type(), encoded.value()));
    } catch (CodecException e) {
      fail(Result.Failure.ofUnusableReply("encoded", e.getMessage()));
    }
  }

  private void onFailure(Destination to, CallFailure failure, boolean wasSent) {
    if (failure instanceof CallFailure.ServerDown(var server, ExitReason.NoProcess())
        || (failure instanceof CallFailure.NoSuchName && route == null)) {
      retry(to);
    } else if (!wasSent && failure instanceof CallFailure.ConnectionLost(var peer)) {
      fail(new CallFailure.NotSent("no link to node " + peer));
    } else {
      fail(failure);
    }
  }

  private void retry(Destination gone) {
    if (message.to() instanceof Recipient.Global(var name)
        && gone instanceof Pid pid
        && remaining().isPositive()
        && countRetry() <= RETRIES_MAX
        && requeue()) {
      forwardAfterLookup(name, Optional.of(pid));
    } else {
      fail(new CallFailure.ServerDown(gone, ExitReason.noProcess()));
    }
  }

  /** A route hides the worker's process, so later messages have not waited for this one. */
  private boolean requeue() {
    SendOrder<Recipient>.Ticket place = requireNonNull(ticket);
    return route == null ? place.requeue() : place.requeueIfLast();
  }

  private void fail(CallFailure failure) {
    fail(new Result.Failure(failure));
  }

  private void fail(Result.Failure result) {
    measure(CallResult.failed(result.failure()));
    finish(result);
  }

  private void measure(CallResult<?> result) {
    WorkerRoute byName = route;
    if (byName != null && message.isCall()) {
      byName.onCallEnded(system.ticker().nowNanos() - startNanos, result);
    }
  }

  private void finish(Result result) {
    requireNonNull(ticket).close();
    release();
    respond.accept(result);
  }

  /** A request that was never sent still has its reply address. */
  private synchronized void release() {
    chargeObjects(0);
    if (current != null && !current.isDone()) {
      current.cancel();
    }
  }

  private Duration remaining() {
    return Duration.ofNanos(deadlineNanos - system.ticker().nowNanos());
  }

  private synchronized boolean isCancelled() {
    return cancelled;
  }

  private synchronized int countRetry() {
    return ++retries;
  }

  synchronized void cancel() {
    cancelled = true;
    if (current != null) {
      current.cancel();
    }
  }
}
