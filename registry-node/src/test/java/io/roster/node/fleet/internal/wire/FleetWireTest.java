package io.roster.node.fleet.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.node.fleet.internal.protocol.CallCycle;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.wire.DesiredWire;
import io.roster.proto.fleet.FleetFrame;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FleetWireTest {

  private static final NodeId A = new NodeId(new NodeName("a"), 3);
  private static final Pid PID = new Pid(A, 12);
  private static final ProcessName NAME = new ProcessName("scene-042");

  static Stream<FleetMessage> notices() {
    return Stream.concat(
        Stream.of(FleetMessage.Failed.Kind.values())
            .map(kind -> new FleetMessage.Failed(NAME, "bad input", kind)),
        Stream.of(
            new FleetMessage.Probe(PID, List.of(new CallCycle.Hop(NAME, new Ref(A, 4), true))),
            new FleetMessage.CallFailed(new Alias(A, 4), "call cycle", false),
            new FleetMessage.CallFailed(new Alias(A, 4), "bad input", true)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("notices")
  void a_notice_is_an_empty_wake_for_a_node_that_does_not_know_it(FleetMessage notice)
      throws Exception {
    ByteString frame = FleetWire.encode(notice);
    ByteString known = FleetFrame.parseFrom(frame).toBuilder().clearNotice().build().toByteString();

    assertThat(FleetWire.decode(frame)).contains(notice);
    assertThat(FleetWire.decode(known)).isEmpty();
    assertThat(DesiredWire.decode(known)).isEqualTo(new DesiredMessage.Wake(List.of()));
  }
}
