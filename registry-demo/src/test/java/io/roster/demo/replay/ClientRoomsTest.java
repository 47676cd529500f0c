package io.roster.demo.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ClientRoomsTest {

  static Stream<Arguments> failures() {
    return Stream.of(
        Arguments.of(new CallFailure.NoSuchName(new ProcessName("r")), Attempt.NotYet.class),
        Arguments.of(
            new CallFailure.ServerDown(null, ExitReason.noProcess()), Attempt.NotYet.class),
        Arguments.of(new CallFailure.NotSent("none"), Attempt.NotYet.class),
        Arguments.of(new CallFailure.Overloaded(null, 7), Attempt.NotYet.class),
        Arguments.of(new CallFailure.ServerDown(null, ExitReason.killed()), Attempt.Unknown.class),
        Arguments.of(new CallFailure.Unknown("timed out"), Attempt.Unknown.class),
        Arguments.of(new CallFailure.TooLarge(2, 1), Attempt.Refused.class),
        Arguments.of(new CallFailure.NotEncodable("unknown type"), Attempt.Refused.class));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("failures")
  void what_may_have_run_is_unknown_and_what_cannot_ever_run_is_refused(
      CallFailure failure, Class<?> attempt) {
    assertThat(ClientRooms.attempt(failure)).isInstanceOf(attempt);
  }
}
