package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages that reach a worker without crossing a link. */
class LocalMessagesTest {
  private final Scripted words = new Scripted();

  @Test
  void the_call_that_starts_a_worker_is_copied() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      for (int id = 0; id < 100; id++) {
        var worker = cluster.worker(words.perId, "" + id);
        var mine = new ArrayList<>(List.of("sent"));
        var _ =
            worker
                .<Boolean>call(reply -> new Scripted.Replace(mine, reply), Scripted.TIMEOUT)
                .orElseThrow();
        mine.clear();

        assertThat(words.read(worker)).containsExactly("sent");
      }
    }
  }

  @Test
  @SuppressWarnings("NullAway") // the null is the subject
  void a_message_with_null_is_handled_and_its_type_gets_one_warning() {
    try (var warnings = new Warnings();
        var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "1");
      worker.cast(words.ask(null, turn -> turn.words().add("one")));
      worker.cast(words.ask(null, turn -> turn.words().add("two")));

      assertThat(words.read(worker)).containsExactly("one", "two");
      assertThat(warnings.containing("null")).singleElement().asString().contains("own node");
    }
  }
}
