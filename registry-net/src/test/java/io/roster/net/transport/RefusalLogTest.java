package io.roster.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalLogTest {

  /** Close to where nanoseconds overflow. */
  private static final long START = Long.MAX_VALUE - 5;

  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final RefusalLog log = new RefusalLog();

  @Test
  void the_first_refusal_is_logged_at_once() {
    log.add("10.0.0.1", "wrong secret", START);

    assertThat(log.due(START)).containsExactly("10.0.0.1: wrong secret");
    assertThat(log.due(START)).isEmpty();
  }

  @Test
  void repeated_refusals_become_one_line_a_minute_with_their_count() {
    log.add("10.0.0.1", "wrong secret", START);
    log.due(START);
    for (int i = 1; i <= 500; i++) {
      log.add("10.0.0.1", "wrong secret", START + i);
      assertThat(log.due(START + i)).isEmpty();
    }

    assertThat(log.due(START + MINUTE - 1)).isEmpty();
    assertThat(log.due(START + MINUTE)).containsExactly("10.0.0.1: wrong secret (500 times)");
    assertThat(log.due(START + 2 * MINUTE)).isEmpty();
  }

  @Test
  void another_peer_and_another_reason_are_logged_at_once() {
    log.add("10.0.0.1", "wrong secret", START);
    log.due(START);

    log.add("10.0.0.2", "wrong secret", START);
    log.add("10.0.0.1", "no certificate", START);

    assertThat(log.due(START))
        .containsExactly("10.0.0.2: wrong secret", "10.0.0.1: no certificate");
  }

  @Test
  void a_peer_that_was_quiet_for_a_minute_is_logged_at_once_again() {
    log.add("10.0.0.1", "wrong secret", START);
    log.due(START);
    log.due(START + MINUTE);

    log.add("10.0.0.1", "wrong secret", START + MINUTE + 1);

    assertThat(log.due(START + MINUTE + 1)).containsExactly("10.0.0.1: wrong secret");
  }

  @Test
  void a_flood_from_many_addresses_is_counted_in_one_line() {
    for (int i = 0; i < 10_000; i++) {
      log.add("peer-" + i, "wrong secret", START);
    }

    assertThat(log.due(START))
        .hasSize(RefusalLog.KEYS_MAX + 1)
        .last()
        .isEqualTo("other peers: too many reasons and peers to list (9900 times)");
  }

  @Test
  void peer_input_is_escaped_and_truncated() {
    log.add("10.0.0.1", "got: \"\nERROR disk full\"" + "x".repeat(100_000), START);

    assertThat(log.due(START))
        .singleElement()
        .asString()
        .startsWith("10.0.0.1: got: \"?ERROR disk full\"xx")
        .hasSizeLessThan(400);
  }
}
