package io.roster.node.fleet.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.CallCycle;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FleetWireTest {

  private static final NodeId A = new NodeId(new NodeName("a"), 3);
  private static final Pid PID = new Pid(A, 12);
  private static final ProcessName NAME = new ProcessName("scene-042");

  static Stream<FleetMessage> notices() {
    return Stream.of(
        new FleetMessage.Failed(NAME, "bad input", false),
        new FleetMessage.Failed(NAME, "bad input", true),
        new FleetMessage.Store("memory"),
        new FleetMessage.Converting(),
        new FleetMessage.Probe(PID, List.of(new CallCycle.Hop(NAME, new Ref(A, 4), true))),
        new FleetMessage.CallFailed(new Alias(A, 4), "call cycle", false),
        new FleetMessage.CallFailed(new Alias(A, 4), "bad input", true));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("notices")
  void a_notice_is_decoded_as_it_was_sent(FleetMessage notice) throws WireException {
    assertThat(FleetWire.decode(FleetWire.encode(notice))).contains(notice);
  }

  /** It puts an empty message with the number 5 before each notice, and sums into its digest. */
  @Test
  void the_frames_of_release_7_are_understood() throws WireException {
    var store = new FleetMessage.Store("memory");
    var empty = ByteString.fromHex("2a00");

    assertThat(FleetWire.decode(empty.concat(FleetWire.encode(store)))).contains(store);
    assertThat(FleetWire.decode(empty)).isEmpty();
    assertThat(FleetWire.decode(ByteString.fromHex("0a0a12080100000000000000")))
        .contains(new FleetMessage.Converting());
  }
}
