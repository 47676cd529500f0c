package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.junit.Scripted.Quit;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler that stops with one of Roster's own texts is treated like any other that stops. */
class OwnExitReasonTest {
  private final Scripted words = new Scripted();

  @ParameterizedTest
  @ValueSource(strings = {"done", "passivated", "no longer desired", "replaced"})
  void it_keeps_its_state_and_loses_its_waiting_casts(String text) throws Exception {
    var gate = new Scripted.Gate();
    try (var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      words.write(worker, "before");
      worker.cast(words.tell(_ -> gate.pass()), TIMEOUT).orElseThrow();
      gate.awaitEntered();

      worker.cast(new Quit(text), TIMEOUT).orElseThrow();
      worker.cast(words.add("behind"), TIMEOUT).orElseThrow();
      gate.open();

      assertThat(words.read(worker)).containsExactly("before");
    }
  }

  /** The delay doubles, so a start meets it on a machine of any speed. */
  @ParameterizedTest
  @ValueSource(strings = {"done", "passivated", "no longer desired", "replaced"})
  void its_starts_are_delayed_if_it_stops_after_each(String text) {
    var type = words.perId.withStoreOnChange(); // it has no row, so it can be started again
    words.onStart = (worker, _) -> worker.self().system().send(worker.self().pid(), new Quit(text));
    try (var cluster = TestCluster.start(1, type)) {
      var fleet = cluster.node().fleet();

      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(fleet.start("words/x", type, "").toString()).contains(text));
    }
  }
}
