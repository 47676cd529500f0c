package io.roster.net.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.FailureCode;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class OnceCallsTest {

  private static boolean isRepeated(CallResult<String> attempt) {
    try (var system = ProcessSystem.local("caller")) {
      var calls = new OnceCalls(system, MessageTypes.standard(), InstantSource.system());
      var call = calls.new Series<String>("cart/1", "", 0, _ -> "add", Duration.ofHours(1));
      return call.judge(attempt).isEmpty();
    }
  }

  @Test
  void the_code_of_a_failure_decides_on_a_repeat() {
    var refusal = new CallFailure.NotSent("node b is closed");
    var unknown = new CallFailure.Unknown("no reply");

    assertThat(isRepeated(inClient(refusal, FailureCode.NODE_UNAVAILABLE))).isTrue();
    assertThat(isRepeated(inClient(refusal, FailureCode.OTHER))).isFalse();
    assertThat(isRepeated(CallResult.failed(refusal))).as("on a node").isFalse();
    assertThat(isRepeated(inClient(unknown, FailureCode.OTHER))).isTrue();
    assertThat(isRepeated(inClient(unknown, FailureCode.REPLY_UNUSABLE))).isFalse();
  }

  @Test
  void a_drill_keeps_the_text_by_which_a_repeat_is_recognised() {
    try (var system = ProcessSystem.local("caller")) {
      var calls = new OnceCalls(system, MessageTypes.standard(), InstantSource.system());
      WorkerRef<Object> ref = calls.wrap(new Unused("cart/1"));

      assertThat(OnceCalls.withKey(new DrilledRef<>(ref), "key", "{}"))
          .isEqualTo(new DrilledRef<>(OnceCalls.withKey(ref, "key", "{}")))
          .isNotEqualTo(new DrilledRef<>(ref.withKey("key")));
    }
  }

  private record Unused(String name) implements WorkerRef<Object> {
    @Override
    public <R> CallResult<R> call(Function<ReplyTo<R>, ?> request, Duration timeout) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CallResult<SendResult.Delivered> cast(Object message, Duration timeout) {
      throw new UnsupportedOperationException();
    }
  }

  private static CallResult<String> inClient(CallFailure failure, FailureCode code) {
    return OnceCalls.failedAttempt(new Result.Failure(failure, code));
  }
}
