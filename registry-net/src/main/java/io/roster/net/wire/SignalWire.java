package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.wire.SignalEnvelope.CallMonitor;
import io.roster.net.wire.SignalEnvelope.Content;
import io.roster.proto.signals.Local;
import io.roster.proto.signals.Refusal;
import io.roster.proto.signals.SignalFrame;
import io.roster.proto.signals.Unlink;
import java.io.IOException;
import java.util.Optional;

/** Encodes and decodes signals. */
public final class SignalWire {

  private SignalWire() {}

  public static ByteString encode(SignalEnvelope envelope) {
    if (envelope.content() instanceof Content.Body body) {
      return MessageWriter.write(envelope, body);
    }
    var frame =
        SignalFrame.newBuilder().setFrom(envelope.from()).setTraceparent(envelope.traceparent());
    envelope.to().ifPresent(to -> putDestination(frame, to));
    switch (envelope.content()) {
      case Content.Body written ->
          throw new IllegalStateException("invariant: it was written above");
      case Content.Plain(Signal signal) -> putSignal(frame, signal);
      case Content.Exited(Signal.Down down) -> frame.setDown(encode(down).setExited(true));
      case Content.Refusal refusal -> frame.setRefusal(encode(refusal));
    }
    return frame.build().toByteString();
  }

  private static void putDestination(SignalFrame.Builder frame, Destination to) {
    switch (to) {
      case Pid(NodeId node, long serial) ->
          frame.setPid(Local.newBuilder().setIncarnation(node.incarnation()).setId(serial));
      case Alias(NodeId node, long id) ->
          frame.setAlias(Local.newBuilder().setIncarnation(node.incarnation()).setId(id));
      case Named(var name, var node) -> frame.setName(name.value());
    }
  }

  private static void putSignal(SignalFrame.Builder frame, Signal signal) {
    switch (signal) {
      case Signal.Message message ->
          throw new IllegalArgumentException("a message must be encoded as a body");
      case Signal.Exit(Pid from, var reason, boolean byLink) ->
          frame.setExit(exit(from, reason).setByLink(byLink));
      case Signal.Stop(Pid from, var reason) -> frame.setExit(exit(from, reason).setStop(true));
      case Signal.Link(Pid from) -> frame.setLink(IdentityWire.toProto(from));
      case Signal.Unlink(Pid from, long id) -> frame.setUnlink(unlink(from, id));
      case Signal.Unlinked(Pid from, long id) -> frame.setUnlinked(unlink(from, id));
      case Signal.Monitor(var ref) -> frame.setMonitor(IdentityWire.toProto(ref));
      case Signal.Demonitor(var ref) -> frame.setDemonitor(IdentityWire.toProto(ref));
      case Signal.Down down -> frame.setDown(encode(down));
    }
  }

  private static io.roster.proto.signals.Exit.Builder exit(Pid from, ExitReason reason) {
    return io.roster.proto.signals.Exit.newBuilder()
        .setFrom(IdentityWire.toProto(from))
        .setReason(ExitReasonWire.toProto(reason));
  }

  private static Unlink unlink(Pid from, long id) {
    return Unlink.newBuilder().setFrom(IdentityWire.toProto(from)).setId(id).build();
  }

  private static io.roster.proto.signals.Down.Builder encode(Signal.Down down) {
    var proto =
        io.roster.proto.signals.Down.newBuilder()
            .setRef(IdentityWire.toProto(down.ref()))
            .setReason(ExitReasonWire.toProto(down.reason()));
    switch (down.object()) {
      case Pid pid -> proto.setPid(IdentityWire.toProto(pid));
      case Alias alias -> proto.setAlias(IdentityWire.toProto(alias));
      case Named name -> proto.setNamed(encode(name));
    }
    return proto;
  }

  private static io.roster.proto.signals.Named encode(Named name) {
    return io.roster.proto.signals.Named.newBuilder()
        .setName(name.name().value())
        .setNode(name.node().value())
        .build();
  }

  private static Refusal encode(Content.Refusal refusal) {
    var proto = Refusal.newBuilder().setType(refusal.type()).setAnswer(refusal.isReply());
    refusal.replyTo().ifPresent(alias -> proto.setReplyTo(IdentityWire.toProto(alias)));
    switch (refusal.why()) {
      case SendResult.NotEncodable(String detail) ->
          proto.setNotDecodable(ExitReasonWire.bounded(detail));
      case SendResult.Overloaded(Pid pid, long queued) ->
          proto.setOverloaded(queued).setFullPid(IdentityWire.toProto(pid));
      case SendResult.Overloaded(Named name, long queued) ->
          proto.setOverloaded(queued).setFullName(encode(name));
      case SendResult.Overloaded(var destination, long queued) -> proto.setOverloaded(queued);
      case SendResult.TooLarge(long bytes, long bytesMax) ->
          proto.setTooLarge(
              io.roster.proto.signals.TooLarge.newBuilder().setBytes(bytes).setBytesMax(bytesMax));
      default -> throw new IllegalArgumentException("expected a refusal, got: " + refusal.why());
    }
    return proto.build();
  }

  /** Decodes a frame that {@code peer} sent to {@code self}. */
  public static SignalEnvelope decode(NodeId self, NodeId peer, ByteString frame)
      throws WireException {
    SignalFrame message;
    try {
      var known = MessageReader.read(self, peer, frame);
      if (known != null) {
        return known;
      }
      var input = frame.newCodedInput();
      input.enableAliasing(true);
      message = SignalFrame.parseFrom(input);
    } catch (IOException e) {
      throw new WireException("expected a signal, got: invalid protobuf", e);
    }
    var to = destination(self, message);
    return new SignalEnvelope(
        message.getFrom(), to, content(self, message), message.getTraceparent());
  }

  private static Optional<Destination> destination(NodeId self, SignalFrame message)
      throws WireException {
    return switch (message.getToCase()) {
      case PID -> Optional.of(new Pid(nodeOf(self, message.getPid()), message.getPid().getId()));
      case ALIAS ->
          Optional.of(new Alias(nodeOf(self, message.getAlias()), message.getAlias().getId()));
      case NAME -> Optional.of(new Named(IdentityWire.processName(message.getName()), self.name()));
      case TO_NOT_SET -> Optional.empty();
    };
  }

  private static NodeId nodeOf(NodeId self, Local local) throws WireException {
    return local.getIncarnation() == self.incarnation()
        ? self
        : IdentityWire.nodeId(self.name().value(), local.getIncarnation());
  }

  private static Content content(NodeId self, SignalFrame message) throws WireException {
    return switch (message.getSignalCase()) {
      case MESSAGE -> {
        var body = message.getMessage();
        Optional<Alias> replyTo =
            body.hasReplyTo()
                ? Optional.of(IdentityWire.fromProto(body.getReplyTo()))
                : Optional.empty();
        yield new Content.Body(
            body.getType(),
            body.getValue(),
            replyTo,
            body.getBudgetMillis(),
            monitor(body.getMonitorValue()),
            body.getFromClient());
      }
      case EXIT -> new Content.Plain(decode(message.getExit()));
      case LINK -> new Content.Plain(new Signal.Link(IdentityWire.fromProto(message.getLink())));
      case UNLINK ->
          new Content.Plain(
              new Signal.Unlink(
                  IdentityWire.fromProto(message.getUnlink().getFrom()),
                  message.getUnlink().getId()));
      case UNLINKED ->
          new Content.Plain(
              new Signal.Unlinked(
                  IdentityWire.fromProto(message.getUnlinked().getFrom()),
                  message.getUnlinked().getId()));
      case MONITOR ->
          new Content.Plain(new Signal.Monitor(IdentityWire.fromProto(message.getMonitor())));
      case DEMONITOR ->
          new Content.Plain(new Signal.Demonitor(IdentityWire.fromProto(message.getDemonitor())));
      case DOWN -> {
        Signal.Down down = decode(message.getDown());
        yield message.getDown().getExited() ? new Content.Exited(down) : new Content.Plain(down);
      }
      case REFUSAL -> decode(self, message.getRefusal());
      case SIGNAL_NOT_SET -> throw new WireException("expected a signal, got an unknown one");
    };
  }

  static CallMonitor monitor(int number) {
    return switch (number) {
      case io.roster.proto.signals.CallMonitor.CALL_MONITOR_BEGINS_VALUE -> CallMonitor.BEGINS;
      case io.roster.proto.signals.CallMonitor.CALL_MONITOR_ENDED_VALUE -> CallMonitor.ENDED;
      default -> CallMonitor.NONE;
    };
  }

  private static Signal decode(io.roster.proto.signals.Exit exit) throws WireException {
    Pid from = IdentityWire.fromProto(exit.getFrom());
    ExitReason reason = ExitReasonWire.fromProto(exit.getReason());
    return exit.getStop()
        ? new Signal.Stop(from, reason)
        : new Signal.Exit(from, reason, exit.getByLink());
  }

  private static Signal.Down decode(io.roster.proto.signals.Down down) throws WireException {
    Destination object =
        switch (down.getObjectCase()) {
          case PID -> IdentityWire.fromProto(down.getPid());
          case ALIAS -> IdentityWire.fromProto(down.getAlias());
          case NAMED -> decode(down.getNamed());
          case OBJECT_NOT_SET -> throw new WireException("the down signal has no object");
        };
    return new Signal.Down(
        IdentityWire.fromProto(down.getRef()), object, ExitReasonWire.fromProto(down.getReason()));
  }

  private static Named decode(io.roster.proto.signals.Named name) throws WireException {
    return new Named(
        IdentityWire.processName(name.getName()), IdentityWire.nodeName(name.getNode()));
  }

  private static Content.Refusal decode(NodeId self, Refusal refusal) throws WireException {
    Optional<Alias> replyTo =
        refusal.hasReplyTo()
            ? Optional.of(IdentityWire.fromProto(refusal.getReplyTo()))
            : Optional.empty();
    SendResult why =
        switch (refusal.getWhyCase()) {
          case NOT_DECODABLE -> new SendResult.NotEncodable(refusal.getNotDecodable());
          case OVERLOADED ->
              new SendResult.Overloaded(
                  switch (refusal.getFullCase()) {
                    case FULL_PID -> IdentityWire.fromProto(refusal.getFullPid());
                    case FULL_NAME -> decode(refusal.getFullName());
                    case FULL_NOT_SET ->
                        replyTo.<Destination>map(alias -> alias).orElseGet(() -> Pid.outside(self));
                  },
                  refusal.getOverloaded());
          case TOO_LARGE ->
              new SendResult.TooLarge(
                  refusal.getTooLarge().getBytes(), refusal.getTooLarge().getBytesMax());
          case WHY_NOT_SET -> throw new WireException("the refusal has no reason");
        };
    return new Content.Refusal(replyTo, why, refusal.getType(), refusal.getAnswer());
  }
}
