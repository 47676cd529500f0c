package io.roster.node.groups.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.WireException;
import io.roster.proto.groups.GroupFrame;
import java.util.ArrayList;
import java.util.List;

/** Processes of one node that join or leave one group. */
public record GroupChange(ProcessName scope, ProcessName group, boolean isLeave, List<Pid> pids) {

  public static ByteString encode(List<GroupChange> changes) {
    var frame = GroupFrame.newBuilder();
    for (var change : changes) {
      var encoded =
          io.roster.proto.groups.GroupChange.newBuilder()
              .setScope(change.scope.value())
              .setGroup(change.group.value())
              .setLeave(change.isLeave);
      change.pids.forEach(pid -> encoded.addSerials(pid.serial()));
      frame.addChanges(encoded);
    }
    return frame.build().toByteString();
  }

  public static List<GroupChange> decode(NodeId from, ByteString frame) throws WireException {
    try {
      return GroupFrame.parseFrom(frame).getChangesList().stream()
          .map(change -> decode(from, change))
          .toList();
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("changes of groups", e);
    }
  }

  private static GroupChange decode(NodeId from, io.roster.proto.groups.GroupChange change) {
    var pids = new ArrayList<Pid>(change.getSerialsCount());
    for (int i = 0; i < change.getSerialsCount(); i++) {
      pids.add(new Pid(from, change.getSerials(i)));
    }
    return new GroupChange(
        new ProcessName(change.getScope()),
        new ProcessName(change.getGroup()),
        change.getLeave(),
        pids);
  }
}
