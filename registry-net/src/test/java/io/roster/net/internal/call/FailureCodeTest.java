package io.roster.net.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallFailure;
import org.junit.jupiter.api.Test;

class FailureCodeTest {
  private static final NodeName NODE = new NodeName("a");

  @Test
  void the_phrases_are_those_that_released_clients_read() {
    assertThat(FailureCode.cutOff(NODE))
        .isEqualTo("node a is cut off from the nodes that run the workers");
    assertThat(FailureCode.closed(NODE)).isEqualTo("node a is closed");
    assertThat(FailureCode.unusableReply("sent", "too large"))
        .isEqualTo(
            new CallFailure.Unknown("the call ran, but its reply cannot be sent: too large"));
  }

  @Test
  void a_failure_has_the_code_that_it_was_written_with() {
    assertThat(ofRefusal(FailureCode.cutOff(NODE) + ": it has no quorum"))
        .isEqualTo(FailureCode.NODE_UNAVAILABLE);
    assertThat(ofRefusal(FailureCode.closed(NODE))).isEqualTo(FailureCode.NODE_UNAVAILABLE);
    assertThat(FailureCode.of(FailureCode.unusableReply("sent", "too large")))
        .isEqualTo(FailureCode.REPLY_UNUSABLE);
    assertThat(ofRefusal("the client is closed")).isEqualTo(FailureCode.OTHER);
  }

  private static FailureCode ofRefusal(String detail) {
    return FailureCode.of(new CallFailure.NotSent(detail));
  }
}
