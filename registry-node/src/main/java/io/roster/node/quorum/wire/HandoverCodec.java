package io.roster.node.quorum.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.proto.quorum.HandoverFrame;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Encodes and decodes the stage that a node with voters announces. */
public final class HandoverCodec {
  private static final List<HandoverStage> STAGES = List.of(HandoverStage.values());

  /** A node without voters takes these from a node that has left the default mode. */
  public record Progress(HandoverStage stage, SortedSet<NodeName> voters) {}

  private HandoverCodec() {}

  public static ByteString encode(Progress progress) {
    var frame = HandoverFrame.newBuilder().setStage(STAGES.indexOf(progress.stage()));
    progress.voters().forEach(it -> frame.addVoters(it.value()));
    return VoterFrame.HANDOVER.wrap(frame.build().toByteString());
  }

  public static Progress decode(ByteString bytes) throws WireException {
    try {
      var frame = HandoverFrame.parseFrom(VoterFrame.HANDOVER.unwrap(bytes));
      var voters = new TreeSet<NodeName>();
      for (String voter : frame.getVotersList()) {
        voters.add(IdentityWire.nodeName(voter));
      }
      if (voters.isEmpty() || frame.getStage() < 0 || frame.getStage() >= STAGES.size()) {
        throw new WireException(
            "expected a known stage and voters, got: " + frame.getStage() + " and " + voters);
      }
      return new Progress(STAGES.get(frame.getStage()), voters);
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a stage and voters", e);
    }
  }
}
