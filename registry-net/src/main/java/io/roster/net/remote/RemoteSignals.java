package io.roster.net.remote;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.RemoteRouter;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.ReplyAddresses;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.SignalEnvelope;
import io.roster.net.wire.SignalEnvelope.CallMonitor;
import io.roster.net.wire.SignalEnvelope.Content;
import io.roster.net.wire.SignalWire;
import io.roster.net.wire.WireException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/*
 * Order: a signal travels on the data lane of its sender's serial, so all signals of one sender to
 * one node keep their order, whatever their kind.
 *
 * Loss: a message may be refused (the link's buffer is full, it is too large, its type is unknown);
 * whoever sent it is told. What the semantics of links, monitors and calls rest on — every other
 * signal, and answers — may exceed the buffer, and breaks the link when even its reserve is used
 * up; then everybody who waits hears NoConnection, as after any loss.
 *
 * A new link: the transport calls onDown of the old link before it takes a frame for the new one,
 * so NoConnection fires before any signal of the new link.
 */
/** The way between a process system and those of other nodes. Thread-safe; nothing here blocks. */
public final class RemoteSignals implements RemoteRouter {

  /** The protocol from which on the monitor of a call need not be a signal of its own. */
  private static final int CALLS_CARRY_MONITORS = 2;

  /** The protocol from which on a client's message can be passed on unread. */
  private static final int FORWARDS_BYTES = 2;

  private final ProcessSystem system;
  private final Transport transport;
  private final MessageTypes types;
  private final CrashDetails details;
  private final FullMailboxes full;
  private final ReplyAddresses replies;

  private RemoteSignals(ProcessSystem system, Transport transport, MessageTypes types) {
    this.system = system;
    this.transport = transport;
    this.types = types;
    this.full = new FullMailboxes(system.timers());
    this.replies = alias -> ReplyTo.of(system, alias);
    this.details = new CrashDetails(system, types);
  }

  /**
   * Connects {@code system} to the processes of other nodes.
   *
   * @param transport the links of the same node
   * @param types the messages that this node sends and takes
   */
  public static RemoteSignals connect(
      ProcessSystem system, Transport transport, MessageTypes types) {
    if (!system.node().equals(transport.self())) {
      throw new IllegalArgumentException(
          "expected links of " + system.node() + ", got: those of " + transport.self());
    }
    var signals = new RemoteSignals(system, transport, types);
    SignalGateway.of(system).connect(signals);
    transport.onLinks(Transport.LinkListener.of(_ -> {}, SignalGateway.of(system)::nodeDown));
    transport.onFrames(Feature.SIGNALS, signals::onFrame);
    return signals;
  }

  @Override
  public SendResult route(Pid from, Destination to, Signal signal) {
    return switch (signal) {
      case Signal.Message message -> routeMessage(from, to, message, monitorOfAnswer(to));
      case Signal.Exit _,
          Signal.Stop _,
          Signal.Link _,
          Signal.Unlink _,
          Signal.Unlinked _,
          Signal.Monitor _,
          Signal.Demonitor _,
          Signal.Down _ ->
          send(from, to.nodeName(), Optional.of(to), plain(signal), true);
    };
  }

  @Override
  public SendResult call(Pid from, Destination to, Ref monitor, Signal.Message call) {
    return callsCarryMonitors(to)
        ? routeMessage(from, to, call, CallMonitor.BEGINS)
        : RemoteRouter.super.call(from, to, monitor, call);
  }

  private boolean callsCarryMonitors(Destination to) {
    return transport.protocol(to.nodeName()) >= CALLS_CARRY_MONITORS;
  }

  private CallMonitor monitorOfAnswer(Destination to) {
    return to instanceof Alias alias
            && callsCarryMonitors(to)
            && SignalGateway.of(system).endMonitor(alias)
        ? CallMonitor.ENDED
        : CallMonitor.NONE;
  }

  @Override
  public SendResult route(Pid from, NodeName to, Signal signal) {
    return send(from, to, Optional.empty(), plain(signal), true);
  }

  private Content plain(Signal signal) {
    return new Content.Plain(details.outbound(signal));
  }

  private SendResult routeMessage(
      Pid from, Destination to, Signal.Message message, CallMonitor monitor) {
    Content.Body body;
    try {
      Object content = message.body();
      if (content instanceof Encoded bytes && transport.protocol(to.nodeName()) < FORWARDS_BYTES) {
        content = types.decodeFromClient(bytes, system);
      }
      var encoded = content instanceof Encoded bytes ? bytes : types.encode(content);
      body =
          new Content.Body(
              encoded.type(),
              encoded.value(),
              encoded.replyTo(),
              message.budgetMillis(),
              carriedMonitor(from, to, message, monitor, encoded.replyTo()),
              content instanceof Encoded);
    } catch (CodecException e) {
      var why = new SendResult.NotEncodable(String.valueOf(e.getMessage()));
      tellWhoWaits(from, to, why, typeOf(message.body()));
      return why;
    }
    SendResult refused = body.replyTo().isEmpty() ? full.check(to) : null;
    if (refused != null) {
      return refused;
    }
    boolean isAnswer = to instanceof Alias;
    String traceparent =
        isAnswer || message.isTraced() ? message.traceparent() : system.tracing().current();
    var result =
        send(
            to.nodeName(),
            new SignalEnvelope(from.serial(), Optional.of(to), body, traceparent),
            isAnswer);
    if (result instanceof SendResult.TooLarge) {
      tellWhoWaits(from, to, result, body.type());
    }
    return result;
  }

  /** A message without the caller's own reply handle cannot say which monitor it brings. */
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
    var _ = route(from, to, new Signal.Monitor(ref));
    return CallMonitor.NONE;
  }

  private static String typeOf(@Nullable Object body) {
    return body == null ? "null" : body.getClass().getSimpleName();
  }

  /** An answer that cannot be sent is a refusal to the one who waits for it. */
  private void tellWhoWaits(Pid from, Destination to, SendResult why, String type) {
    if (to instanceof Alias alias) {
      var _ =
          send(
              from,
              alias.nodeName(),
              Optional.empty(),
              new Content.Refusal(Optional.of(alias), why, type, true),
              true);
    }
  }

  private SendResult send(
      Pid from, NodeName node, Optional<Destination> to, Content content, boolean orBreak) {
    return send(node, new SignalEnvelope(from.serial(), to, content, ""), orBreak);
  }

  private SendResult send(NodeName node, SignalEnvelope envelope, boolean orBreak) {
    var frame = new Frame(Feature.SIGNALS, SignalWire.encode(envelope));
    var lane = Lane.data(envelope.from());
    var sent =
        orBreak ? transport.sendOrBreak(node, lane, frame) : transport.send(node, lane, frame);
    return switch (sent) {
      case Sent.Queued() -> SendResult.delivered();
      case Sent.NotConnected() -> new SendResult.ConnectionLost(node);
      case Sent.Overloaded(long buffered) ->
          envelope
              .to()
              .<SendResult>map(whom -> new SendResult.Overloaded(whom, buffered))
              .orElseGet(() -> new SendResult.ConnectionLost(node));
      case Sent.TooLarge(long bytes, long bytesMax) -> new SendResult.TooLarge(bytes, bytesMax);
    };
  }

  private void onFrame(NodeId peer, Frame frame) {
    try {
      var envelope = SignalWire.decode(system.node(), peer, frame.payload());
      take(peer, envelope);
    } catch (WireException e) {
      system.report(new RemoteReport.BadSignal(peer, String.valueOf(e.getMessage())));
    }
  }

  private void take(NodeId peer, SignalEnvelope envelope) throws WireException {
    var from = new Pid(peer, envelope.from());
    switch (envelope.content()) {
      case Content.Body body ->
          takeMessage(from, addressee(envelope), body, envelope.traceparent());
      case Content.Plain(Signal signal) -> takeSignal(from, envelope, details.inbound(signal));
      case Content.Refusal refusal -> takeRefusal(peer, refusal);
    }
  }

  private void takeSignal(Pid from, SignalEnvelope envelope, Signal signal) throws WireException {
    if (signal instanceof Signal.Down down) {
      SignalGateway.of(system).deliver(down);
    } else {
      var _ = SignalGateway.of(system).deliver(from, addressee(envelope), signal);
    }
  }

  private void takeRefusal(NodeId peer, Content.Refusal refusal) {
    if (refusal.replyTo().isEmpty()) {
      if (refusal.why() instanceof SendResult.Overloaded overloaded) {
        full.refused(overloaded);
      }
      system.report(new RemoteReport.MessageRefused(peer, refusal.type(), refusal.why()));
    } else if (refusal.isAnswer()) {
      SignalGateway.of(system)
          .replyLost(refusal.replyTo().get(), "its answer cannot be sent: " + refusal.why());
    } else {
      var _ = SignalGateway.of(system).refuse(refusal.replyTo().get(), refusal.why());
    }
  }

  private static Destination addressee(SignalEnvelope envelope) throws WireException {
    return envelope
        .to()
        .orElseThrow(() -> new WireException("expected whom the signal is for, got nobody"));
  }

  private Object decode(Destination to, Content.Body body) throws CodecException {
    if (body.isFromClient()) {
      return types.decodeFromClient(new Encoded(body.type(), body.value(), body.replyTo()), system);
    }
    if (to instanceof Alias alias
        && SignalGateway.of(system).requestBody(alias).orElse(null) instanceof Encoded) {
      return new Encoded(body.type(), body.value(), body.replyTo());
    }
    return types.decode(body.type(), body.value(), replies);
  }

  private void takeMessage(Pid from, Destination to, Content.Body body, String traceparent) {
    Object message;
    try {
      message = decode(to, body);
    } catch (CodecException e) {
      refuse(from, to, body, new SendResult.NotEncodable(String.valueOf(e.getMessage())));
      return;
    }
    // The caller's monitor has the id of its reply alias.
    Ref monitor = body.replyTo().map(alias -> new Ref(alias.node(), alias.id())).orElse(null);
    if (body.monitor() == CallMonitor.BEGINS && monitor != null) {
      var _ = SignalGateway.of(system).deliver(from, to, new Signal.Monitor(monitor));
    } else if (body.monitor() == CallMonitor.ENDED && to instanceof Alias answered) {
      SignalGateway.of(system).forgetMonitor(answered);
    }
    var arrived =
        Signal.Message.withBudget(message, body.budgetMillis())
            .withMonitor(monitor)
            .withTrace(traceparent);
    switch (SignalGateway.of(system).deliver(from, to, arrived)) {
      case SendResult.Delivered _ -> {}
      // A dead process takes no messages and nobody is told; a call has its monitor.
      case SendResult.NoSuchProcess _ -> {}
      // It had moved on, and the way there is lost: as if it had been lost on the way here.
      case SendResult.ConnectionLost _ -> {}
      case SendResult.Overloaded overloaded -> {
        if (monitor != null || full.isNews(from.node(), to)) {
          refuse(from, to, body, overloaded);
        }
      }
      case SendResult.TooLarge tooLarge -> refuse(from, to, body, tooLarge);
      case SendResult.NotEncodable notEncodable -> refuse(from, to, body, notEncodable);
    }
  }

  private void refuse(Pid from, Destination to, Content.Body body, SendResult why) {
    system.report(new RemoteReport.MessageNotTaken(from.node(), body.type(), why));
    if (to instanceof Alias alias) {
      // An answer that was not taken here: the one who waits is of this node.
      SignalGateway.of(system).replyLost(alias, "its answer was not taken: " + why);
      return;
    }
    // The one who waits may be on a third node, which then has to hear of it.
    var node = body.replyTo().map(Alias::nodeName).orElse(from.nodeName());
    if (node.equals(system.node().name())) {
      body.replyTo().ifPresent(waiting -> SignalGateway.of(system).refuse(waiting, why));
      return;
    }
    // Nobody waits for the refusal of a cast. A server that is flooded with casts must not break
    // the link.
    boolean orBreak = body.replyTo().isPresent();
    var _ =
        send(
            Pid.outside(system.node()),
            node,
            Optional.empty(),
            new Content.Refusal(body.replyTo(), why, body.type(), false),
            orBreak);
  }
}
