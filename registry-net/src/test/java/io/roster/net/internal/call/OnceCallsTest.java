package io.roster.net.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.codec.MessageTypes;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class OnceCallsTest {

  private static boolean isRepeated(boolean isClient, String refusal) {
    try (var system = ProcessSystem.local("caller")) {
      var calls = new OnceCalls(system, MessageTypes.standard(), InstantSource.system(), isClient);
      var call = calls.new Series<String>("cart/1", "", _ -> "add", Duration.ofHours(1));
      return call.judge(CallResult.failed(new CallFailure.NotSent(refusal))).isEmpty();
    }
  }

  @Test
  void only_a_client_repeats_a_call_that_its_node_refuses_while_it_stops() {
    String stopping = "node b is closed";

    assertThat(isRepeated(true, stopping)).isTrue();
    assertThat(isRepeated(false, stopping)).isFalse();
    assertThat(isRepeated(true, "worker cart/1 cannot start: the pool is closed")).isFalse();
  }
}
