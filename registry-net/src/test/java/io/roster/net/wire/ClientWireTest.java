package io.roster.net.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ClientWireTest {
  private static final Pid PID = new Pid(new NodeId(new NodeName("a"), 1), 7);

  static Stream<CallFailure> failures() {
    var name = new ProcessName("name");
    return Stream.of(
        new CallFailure.NoSuchName(name),
        new CallFailure.ServerDown(PID, ExitReason.noProcess()),
        new CallFailure.ServerDown(PID, new ExitReason.StateUnreachable(name)),
        new CallFailure.ServerDown(PID, ExitReason.killed()),
        new CallFailure.ConnectionLost(PID.nodeName()),
        new CallFailure.TimedOut(Duration.ofSeconds(1)),
        new CallFailure.Overloaded(PID, 9),
        new CallFailure.TooLarge(9, 8),
        new CallFailure.NotEncodable("detail"),
        new CallFailure.CallingSelf(PID),
        new CallFailure.Cancelled(),
        new CallFailure.NotSent("detail"),
        new CallFailure.Unknown("detail"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void the_wire_preserves_whether_a_request_may_have_run(CallFailure failure) throws Exception {
    var frame = ClientWire.encode(new Response(1, new Result.Failure(failure)));

    var decoded = (Result.Failure) ClientWire.decodeResponse(frame).result();

    assertThat(decoded.failure().certainlyNotRun()).isEqualTo(failure.certainlyNotRun());
  }
}
