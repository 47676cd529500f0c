package io.roster.net.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.signal.ExitReason;
import io.roster.proto.signals.Detail;
import io.roster.proto.signals.Nothing;
import org.jspecify.annotations.Nullable;

/** Converts exit reasons to and from protobuf. Truncates long text. */
public final class ExitReasonWire {

  public static final int TEXT_MAX = 4_096;

  private static final int NOTE_CHARS_MAX = 32;

  private ExitReasonWire() {}

  public static io.roster.proto.signals.ExitReason toProto(ExitReason reason) {
    var proto = io.roster.proto.signals.ExitReason.newBuilder();
    switch (reason) {
      case ExitReason.Normal() -> proto.setNormal(Nothing.getDefaultInstance());
      case ExitReason.Shutdown(String detail) -> proto.setShutdown(bounded(detail));
      case ExitReason.Killed() -> proto.setKilled(Nothing.getDefaultInstance());
      case ExitReason.Crashed(String summary, var detail) -> {
        proto.setCrashed(bounded(summary));
        if (detail instanceof EncodedDetail(String type, var value)) {
          proto.setDetail(Detail.newBuilder().setType(type).setValue(value));
        }
      }
      case ExitReason.NoProcess() -> proto.setNoProcess(Nothing.getDefaultInstance());
      case ExitReason.NoConnection(var node) -> proto.setNoConnection(node.value());
      case ExitReason.Moved(var to) -> proto.setMoved(IdentityWire.toProto(to));
      case ExitReason.NodeLeaving(var node) -> proto.setNodeLeaving(node.value());
      case ExitReason.QuorumLost(String scope) -> proto.setQuorumLost(bounded(scope));
      case ExitReason.NameConflict(var name, var winner) ->
          proto.setNameConflict(
              io.roster.proto.signals.NameConflict.newBuilder()
                  .setName(name.value())
                  .setWinner(IdentityWire.toProto(winner)));
      case ExitReason.StateUnreachable(var worker) -> proto.setStateUnreachable(worker.value());
    }
    return proto.build();
  }

  public static byte[] encode(ExitReason reason) {
    return toProto(reason).toByteArray();
  }

  /** Returns a {@code Crashed} with the error if the bytes are invalid. */
  public static ExitReason decode(byte[] bytes) {
    try {
      return fromProto(io.roster.proto.signals.ExitReason.parseFrom(bytes));
    } catch (InvalidProtocolBufferException | WireException e) {
      return new ExitReason.Crashed("expected an exit reason, got: " + e.getMessage());
    }
  }

  static String bounded(String text) {
    return cut(text, TEXT_MAX);
  }

  /** A text of at most {@code charsMax} characters, which says how many it lacks. */
  public static String cut(String text, int charsMax) {
    if (text.length() <= charsMax) {
      return text;
    }
    int end = charsMax - NOTE_CHARS_MAX;
    end -= Character.isLowSurrogate(text.charAt(end)) ? 1 : 0;
    return text.substring(0, end) + "… (" + (text.length() - end) + " characters cut)";
  }

  /** An unknown reason becomes a {@code Crashed}, so that the exit is still reported. */
  public static ExitReason fromProto(io.roster.proto.signals.ExitReason reason)
      throws WireException {
    return switch (reason.getKindCase()) {
      case NORMAL -> ExitReason.normal();
      case SHUTDOWN -> new ExitReason.Shutdown(reason.getShutdown());
      case KILLED -> ExitReason.killed();
      case CRASHED -> new ExitReason.Crashed(reason.getCrashed(), detail(reason));
      case NO_PROCESS -> ExitReason.noProcess();
      case NO_CONNECTION ->
          new ExitReason.NoConnection(IdentityWire.nodeName(reason.getNoConnection()));
      case MOVED -> new ExitReason.Moved(IdentityWire.fromProto(reason.getMoved()));
      case NODE_LEAVING ->
          new ExitReason.NodeLeaving(IdentityWire.nodeName(reason.getNodeLeaving()));
      case QUORUM_LOST -> new ExitReason.QuorumLost(reason.getQuorumLost());
      case NAME_CONFLICT ->
          new ExitReason.NameConflict(
              IdentityWire.processName(reason.getNameConflict().getName()),
              IdentityWire.fromProto(reason.getNameConflict().getWinner()));
      case STATE_UNREACHABLE ->
          new ExitReason.StateUnreachable(IdentityWire.processName(reason.getStateUnreachable()));
      case KIND_NOT_SET -> new ExitReason.Crashed("unknown exit reason");
    };
  }

  private static @Nullable EncodedDetail detail(io.roster.proto.signals.ExitReason reason) {
    return reason.hasDetail()
        ? new EncodedDetail(reason.getDetail().getType(), reason.getDetail().getValue())
        : null;
  }
}
