package io.roster.net.internal.remote;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.hook.RemoteRouter;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.ReplyAddresses;
import io.roster.net.internal.decode.Decoded;
import io.roster.net.internal.decode.MessageDecoder;
import io.roster.net.internal.decode.MessageDecoder.Source;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.SignalEnvelope;
import io.roster.net.wire.SignalEnvelope.CallMonitor;
import io.roster.net.wire.SignalEnvelope.Content;
import io.roster.net.wire.SignalWire;
import io.roster.net.wire.WireException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends signals to other nodes and delivers theirs. Thread-safe and non-blocking.
 *
 * <p>The sender's serial selects the lane, so its signals to one node stay in order. Messages can
 * be refused. A reply waits while the budget has room; otherwise the call fails, although it has
 * run. Other signals are small and always have room, because links, monitors and calls depend on
 * them. {@code NoConnection} fires before any signal of the next link.
 */
public final class RemoteSignals implements RemoteRouter {

  /** One of the methods of {@link Transport}. */
  private interface Send {
    Sent apply(Transport transport, NodeName peer, Lane lane, Frame frame);
  }

  private final ProcessSystem system;
  private final SignalGateway gateway;
  private final Transport transport;
  private final MessageTypes types;
  private final MessageDecoder decoder;
  private final CrashDetails details;
  private final FullMailboxes full;
  private final ByteBudget budget;
  private final Object forwarding = new Object();
  private final ReplyAddresses replies;

  private RemoteSignals(
      ProcessSystem system, ByteBudget budget, Transport transport, MessageTypes types) {
    this.system = system;
    this.gateway = SignalGateway.of(system);
    this.transport = transport;
    this.types = types;
    this.budget = budget;
    this.decoder = MessageDecoder.of(system);
    this.full = new FullMailboxes(system.timers());
    this.replies = alias -> ReplyTo.of(system, alias);
    this.details = new CrashDetails(system, types);
  }

  public static RemoteSignals connect(
      ProcessSystem system, ByteBudget budget, Transport transport, MessageTypes types) {
    if (!system.node().equals(transport.self())) {
      throw new IllegalArgumentException(
          "expected links of " + system.node() + ", got: those of " + transport.self());
    }
    var signals = new RemoteSignals(system, budget, transport, types);
    signals.gateway.connect(signals);
    signals.decoder.follow(transport);
    transport.onLinks(Transport.LinkListener.of(node -> {}, signals.gateway::nodeDown));
    transport.onFrames(Feature.SIGNALS, signals::onFrame);
    return signals;
  }

  @Override
  public SendResult route(Pid from, Destination to, Signal signal) {
    return signal instanceof Signal.Message message
        ? routeMessage(from, to, message, monitorOfReply(to), false)
        : sendSignal(from, to.nodeName(), Optional.of(to), signal);
  }

  @Override
  public SendResult call(Pid from, Destination to, Ref monitor, Signal.Message call) {
    return routeMessage(from, to, call, CallMonitor.BEGINS, false);
  }

  @Override
  public SendResult forward(Pid from, Pid to, Signal.Message message, double fillMax) {
    // One at a time: several large messages could take the buffer far beyond its limit.
    synchronized (forwarding) {
      return transport.fill(to.nodeName(), Lane.data(from.serial())) > fillMax
          ? new SendResult.Overloaded(to, 0)
          : routeMessage(from, to, message, CallMonitor.NONE, true);
    }
  }

  private CallMonitor monitorOfReply(Destination to) {
    return to instanceof Alias alias && gateway.endMonitor(alias)
        ? CallMonitor.ENDED
        : CallMonitor.NONE;
  }

  @Override
  public SendResult route(Pid from, NodeName to, Signal signal) {
    return sendSignal(from, to, Optional.empty(), signal);
  }

  @Override
  public void reportExit(Pid from, Signal.Down down) {
    var content = new Content.Exited((Signal.Down) details.outbound(down));
    var envelope = new SignalEnvelope(from.serial(), Optional.empty(), content, "");
    var unused = send(down.ref().node().name(), envelope, Transport::sendOrBreak);
  }

  @Override
  public void refuse(Pid from, Alias call, SendResult why) {
    sendRefusal(from, call.nodeName(), new Content.Refusal(Optional.of(call), why, "", false));
  }

  private SendResult routeMessage(
      Pid from, Destination to, Signal.Message message, CallMonitor monitor, boolean isAdmitted) {
    Content.Body body;
    try {
      var outbound = types.encodeToSend(message.body(), to instanceof Alias);
      Encoded encoded = outbound.encoded();
      Optional<Alias> replyTo = encoded.replyTo();
      if (replyTo.isEmpty()
          && monitor == CallMonitor.BEGINS
          && message.monitor() instanceof Ref(var node, long id)) {
        // A call without a reply handle can still be refused.
        replyTo = Optional.of(new Alias(node, id));
      }
      body =
          new Content.Body(
              encoded.type(),
              encoded.value(),
              replyTo,
              message.budgetMillis(),
              carriedMonitor(from, to, message, monitor, replyTo),
              outbound.isFromClient());
    } catch (CodecException e) {
      var why = new SendResult.NotEncodable(String.valueOf(e.getMessage()));
      notifyCaller(from, to, why, typeOf(message.body()));
      return why;
    }
    SendResult refused = body.replyTo().isEmpty() && !isAdmitted ? full.check(to) : null;
    if (refused != null) {
      budget.onRefused();
      return refused;
    }
    boolean isReply = to instanceof Alias;
    String traceparent =
        isReply || message.isTraced() ? message.traceparent() : system.tracing().current();
    Send how =
        isReply ? Transport::sendReply : isAdmitted ? Transport::sendOrBreak : Transport::send;
    var envelope = new SignalEnvelope(from.serial(), Optional.of(to), body, traceparent);
    var result = send(to.nodeName(), envelope, how);
    if (result instanceof SendResult.TooLarge || result instanceof SendResult.Overloaded) {
      notifyCaller(from, to, result, body.type());
    }
    return result;
  }

  /**
   * The reply alias identifies the monitor. Without it, the monitor is sent as a separate signal.
   */
  private CallMonitor carriedMonitor(
      Pid from,
      Destination to,
      Signal.Message message,
      CallMonitor monitor,
      Optional<Alias> replyTo) {
    Ref ref = message.monitor();
    if (monitor != CallMonitor.BEGINS
        || ref == null
        || replyTo.filter(alias -> ref.equals(new Ref(alias.node(), alias.id()))).isPresent()) {
      return monitor;
    }
    var unused = route(from, to, new Signal.Monitor(ref));
    return CallMonitor.NONE;
  }

  private static String typeOf(@Nullable Object body) {
    return body == null ? "null" : body.getClass().getSimpleName();
  }

  /** If a reply cannot be sent, sends a refusal to the caller. */
  private void notifyCaller(Pid from, Destination to, SendResult why, String type) {
    if (to instanceof Alias alias) {
      sendRefusal(from, alias.nodeName(), new Content.Refusal(Optional.of(alias), why, type, true));
    }
  }

  private SendResult sendSignal(Pid from, NodeName node, Optional<Destination> to, Signal signal) {
    var content = new Content.Plain(details.outbound(signal));
    return send(node, new SignalEnvelope(from.serial(), to, content, ""), Transport::sendOrBreak);
  }

  /** The refusal of a cast may be dropped: a flood of casts must not close the link. */
  private void sendRefusal(Pid from, NodeName node, Content.Refusal refusal) {
    var envelope = new SignalEnvelope(from.serial(), Optional.empty(), refusal, "");
    var unused =
        send(
            node,
            envelope,
            refusal.replyTo().isPresent() ? Transport::sendOrBreak : Transport::send);
  }

  private SendResult send(NodeName node, SignalEnvelope envelope, Send how) {
    var frame = new Frame(Feature.SIGNALS, SignalWire.encode(envelope));
    return switch (how.apply(transport, node, Lane.data(envelope.from()), frame)) {
      case Sent.Queued() -> SendResult.delivered();
      case Sent.NotConnected() -> new SendResult.ConnectionLost(node);
      case Sent.Overloaded(long buffered) ->
          envelope
              .to()
              .<SendResult>map(to -> new SendResult.Overloaded(to, buffered))
              .orElseGet(() -> new SendResult.ConnectionLost(node));
      case Sent.TooLarge(long bytes, long bytesMax) -> new SendResult.TooLarge(bytes, bytesMax);
    };
  }

  private void onFrame(NodeId peer, Frame frame) {
    try {
      var envelope = SignalWire.decode(system.node(), peer, frame.payload());
      dispatch(peer, envelope);
    } catch (WireException e) {
      system.report(new RemoteReport.BadSignal(peer, String.valueOf(e.getMessage())));
    }
  }

  private void dispatch(NodeId peer, SignalEnvelope envelope) throws WireException {
    var from = new Pid(peer, envelope.from());
    var source = new Source(peer, envelope.from(), () -> sharedLaneReceivers(envelope));
    switch (envelope.content()) {
      case Content.Body body -> {
        Destination to = destination(envelope);
        // The deadline is set now, because the message may wait for its decoding.
        var arrived =
            Signal.Message.withBudget(body, body.budgetMillis()).withTrace(envelope.traceparent());
        decoder.decode(
            source,
            body.value().size(),
            () -> decode(to, body),
            decoded -> onDecoded(from, to, body, arrived, decoded));
      }
      case Content.Plain(Signal.Down down) ->
          decoder.inOrder(source, () -> gateway.deliver(from, (Signal.Down) details.inbound(down)));
      case Content.Plain(Signal signal) -> {
        Destination to = destination(envelope);
        decoder.inOrder(
            source,
            () -> {
              var unused = gateway.deliver(from, to, details.inbound(signal));
            });
      }
      case Content.Exited(Signal.Down down) ->
          decoder.inOrder(
              source, () -> gateway.deliverExit(from, (Signal.Down) details.inbound(down)));
      case Content.Refusal refusal when envelope.from() == 0 -> onRefusal(peer, refusal);
      case Content.Refusal refusal -> decoder.inOrder(source, () -> onRefusal(peer, refusal));
    }
  }

  /** All plain threads and clients of a node send as the process with the serial zero. */
  private List<?> sharedLaneReceivers(SignalEnvelope envelope) {
    return envelope.from() != 0 || envelope.to().isEmpty()
        ? List.of()
        : decoder.receiversAt(envelope.to().get());
  }

  private void onRefusal(NodeId peer, Content.Refusal refusal) {
    if (refusal.replyTo().isEmpty()) {
      if (refusal.why() instanceof SendResult.Overloaded overloaded) {
        full.refused(overloaded);
      }
      system.report(new RemoteReport.MessageRefused(peer, refusal.type(), refusal.why()));
    } else {
      failCall(refusal.replyTo().get(), refusal.why(), refusal.isReply());
    }
  }

  private void failCall(Alias caller, SendResult why, boolean hasRun) {
    if (hasRun) {
      gateway.replyLost(
          caller,
          why instanceof SendResult.Overloaded
              ? Result.Failure.DROPPED_REPLY
              : "the reply cannot be sent: " + why);
    } else {
      var unused = gateway.refuse(caller, why);
    }
  }

  private static Destination destination(SignalEnvelope envelope) throws WireException {
    return envelope.to().orElseThrow(() -> new WireException("the signal has no destination"));
  }

  private Object decode(Destination to, Content.Body body) throws CodecException {
    if (body.isFromClient()) {
      return types.decodeFromClient(new Encoded(body.type(), body.value(), body.replyTo()), system);
    }
    if (to instanceof Alias alias) {
      Object request = gateway.requestBody(alias).orElse(null);
      return request instanceof Encoded
          ? new Encoded(body.type(), body.value(), body.replyTo())
          : types.decodeReply(
              body.type(), body.value(), types.replyTypeOf(request, alias), replies);
    }
    return types.decode(body.type(), body.value(), replies);
  }

  private void onDecoded(
      Pid from, Destination to, Content.Body body, Signal.Message arrived, Decoded decoded) {
    switch (decoded) {
      case Decoded.Message message -> onMessage(from, to, body, arrived, message);
      case Decoded.Invalid(String reason) ->
          refuse(from, to, body, new SendResult.NotEncodable(reason));
      case Decoded.NoRoom() -> onOverloaded(from, to, body, new SendResult.Overloaded(to, 0));
    }
  }

  private void onMessage(
      Pid from,
      Destination to,
      Content.Body body,
      Signal.Message arrived,
      Decoded.Message message) {
    // The caller's monitor has the id of its reply alias.
    Ref monitor = body.replyTo().map(alias -> new Ref(alias.node(), alias.id())).orElse(null);
    if (body.monitor() == CallMonitor.BEGINS && monitor != null) {
      gateway.acceptCall(monitor, to);
    } else if (body.monitor() == CallMonitor.ENDED && to instanceof Alias answered) {
      gateway.forgetMonitor(answered);
    }
    var signal =
        new Signal.Message(
            message.value(), arrived.deadlineNanos(), monitor, arrived.traceparent());
    switch (gateway.deliver(from, to, signal, message.heapBytes())) {
      case SendResult.Delivered delivered -> {}
      // Dropped silently. A caller is notified by its monitor.
      case SendResult.NoSuchProcess noSuchProcess -> {}
      // The process has moved to an unreachable node. The message counts as lost in transit.
      case SendResult.ConnectionLost lost -> {}
      case SendResult.Overloaded overloaded -> onOverloaded(from, to, body, overloaded);
      case SendResult.TooLarge tooLarge -> refuse(from, to, body, tooLarge);
      case SendResult.NotEncodable notEncodable -> refuse(from, to, body, notEncodable);
    }
  }

  private void onOverloaded(Pid from, Destination to, Content.Body body, SendResult why) {
    boolean isAwaited = body.replyTo().isPresent() || to instanceof Alias;
    if (!isAwaited) {
      budget.onDropped(to);
    }
    if (isAwaited || full.shouldNotify(from.node(), to)) {
      refuse(from, to, body, why);
    }
  }

  private void refuse(Pid from, Destination to, Content.Body body, SendResult why) {
    // A caller learns of an overload itself, and a line for each call would add to it.
    if (!(why instanceof SendResult.Overloaded) || body.monitor() != CallMonitor.BEGINS) {
      system.report(new RemoteReport.MessageNotTaken(from.node(), body.type(), why));
    }
    if (to instanceof Alias alias) {
      // The message is a reply, so the caller is on this node.
      gateway.replyLost(
          alias,
          why instanceof SendResult.Overloaded
              ? Result.Failure.DROPPED_REPLY
              : "the reply was refused: " + why);
      return;
    }
    // A server that has passed its caller's reply handle on has already run the call.
    boolean hasRun =
        body.replyTo().isPresent()
            && body.monitor() != CallMonitor.BEGINS
            && body.budgetMillis() == 0;
    // The caller may be on a third node.
    var node = body.replyTo().map(Alias::nodeName).orElse(from.nodeName());
    if (node.equals(system.node().name())) {
      body.replyTo().ifPresent(waiting -> failCall(waiting, why, hasRun));
      return;
    }
    var refusal = new Content.Refusal(body.replyTo(), why, body.type(), hasRun);
    sendRefusal(Pid.outside(system.node()), node, refusal);
  }
}
