package io.roster.net.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallFailure;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.proto.client.ClientResponse;
import io.roster.proto.client.Failure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FailurePhrasesTest {
  private static final NodeName NODE = new NodeName("a");
  private static final String CUT_OFF = "node a is cut off from the nodes that run the workers";
  private static final String UNUSABLE = "the call ran, but its reply cannot be sent: too large";
  private static final String REUSED = "its key was used for another request";

  @Test
  void the_phrases_are_those_that_version_9_looks_for() {
    assertThat(FailurePhrases.cutOff(NODE)).isEqualTo(CUT_OFF);
    assertThat(FailurePhrases.closed(NODE)).isEqualTo("node a is closed");
    assertThat(FailurePhrases.REUSED_KEY).isEqualTo(REUSED);
    assertThat(Result.Failure.ofUnusableReply("sent", "too large").failure())
        .isEqualTo(new CallFailure.Unknown(UNUSABLE));
  }

  @Test
  void a_failure_of_version_9_gets_the_code_of_its_phrase() throws Exception {
    assertThat(codeOf(Failure.newBuilder().setNoConnection(CUT_OFF + ": it has no quorum")))
        .isEqualTo(FailureCode.NODE_UNAVAILABLE);
    assertThat(codeOf(Failure.newBuilder().setNoConnection("node a is closed")))
        .isEqualTo(FailureCode.NODE_UNAVAILABLE);
    assertThat(codeOf(Failure.newBuilder().setUnknown(UNUSABLE)))
        .isEqualTo(FailureCode.REPLY_UNUSABLE);
    assertThat(codeOf(Failure.newBuilder().setNoConnection("the client is closed")))
        .isEqualTo(FailureCode.OTHER);
    assertThat(new OnceCall.Failed(false, REUSED).isKeyReused()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void a_stated_code_counts_whatever_the_text_says(FailureCode code) throws Exception {
    var sent = new Response(1, new Result.Failure(new CallFailure.NotSent(CUT_OFF), code));

    assertThat(ClientWire.decodeResponse(ClientWire.encode(sent))).isEqualTo(sent);
  }

  private static FailureCode codeOf(Failure.Builder failure) throws WireException {
    var frame = ClientResponse.newBuilder().setId(1).setFailure(failure).build().toByteString();
    return ((Result.Failure) ClientWire.decodeResponse(frame).result()).code();
  }
}
