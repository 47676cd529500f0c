package io.roster.node.common.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.node.names.claim.Resolver;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WordsTest {

  @Test
  void an_outcome_is_written_without_brackets_or_class_names() {
    assertThat(Words.of(new CallFailure.TimedOut(Duration.ofSeconds(5))))
        .isEqualTo("timed out (waited: 5000 ms)");
    assertThat(Words.of(new CallFailure.ServerDown(null, new ExitReason.Crashed("no stock"))))
        .isEqualTo("server down (reason: crashed (no stock))");
    assertThat(Words.of(ExitReason.shutdown())).isEqualTo("shutdown");
  }

  @Test
  void a_resolver_has_a_name_without_an_address() {
    Resolver own = _ -> Optional.empty();

    assertThat(Words.of(Resolver.KEEP_OLDER)).isEqualTo("keep older");
    assertThat(Words.of(Resolver.priority("rank"))).isEqualTo("highest rank");
    assertThat(Words.of(own)).isEqualTo("lambda in WordsTest");
  }
}
