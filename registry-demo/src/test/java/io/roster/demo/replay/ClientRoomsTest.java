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
        Arguments.of(new CallFailure.NoSuchName(new ProcessName("r")), PostAttempt.NotYet.class),
        Arguments.of(
            new CallFailure.ServerDown(null, ExitReason.noProcess()), PostAttempt.NotYet.class),
        Arguments.of(new CallFailure.NotSent("none"), PostAttempt.NotYet.class),
        Arguments.of(new CallFailure.Overloaded(null, 7), PostAttempt.NotYet.class),
        Arguments.of(
            new CallFailure.ServerDown(null, ExitReason.killed()), PostAttempt.Unknown.class),
        Arguments.of(new CallFailure.Unknown("timed out"), PostAttempt.Unknown.class),
        Arguments.of(new CallFailure.TooLarge(2, 1), PostAttempt.Refused.class),
        Arguments.of(new CallFailure.NotEncodable("unknown type"), PostAttempt.Refused.class));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("failures")
  void failures_are_classified_for_retry(CallFailure failure, Class<?> attempt) {
    assertThat(ClientRooms.attempt(failure)).isInstanceOf(attempt);
  }
}
