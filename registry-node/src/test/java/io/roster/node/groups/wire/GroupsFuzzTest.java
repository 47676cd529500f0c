package io.roster.node.groups.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupsFuzzTest {

  @Test
  void changes_of_groups() {
    var node = new NodeId(new NodeName("a"), 1);
    var change =
        new GroupChange(
            new ProcessName("default"),
            new ProcessName("g"),
            true,
            List.of(new Pid(node, 7), new Pid(node, 300)));

    Fuzz.codec(
        List.of(GroupChange.encode(List.of(change, change)).toByteArray()),
        bytes -> GroupChange.decode(node, ByteString.copyFrom(bytes)),
        changes -> GroupChange.encode(changes).toByteArray(),
        WireException.class);
  }

  @Test
  void publications() {
    Fuzz.codec(
        List.of(
            new Publication("t", "string", ByteString.copyFromUtf8("news"), 7, 3)
                .encode()
                .toByteArray()),
        bytes -> Publication.decode(ByteString.copyFrom(bytes)),
        published -> published.encode().toByteArray(),
        WireException.class);
  }
}
