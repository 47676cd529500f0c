package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Scripted.Message;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A type with a weaker durability can trade the rollback for early replies and less encoding. */
class WithoutRollbackTest {
  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> onMove =
      words.perId.withDurability(new Durability.OnMove());
  private final WorkerType<List<String>, Message, String> type = onMove.withoutRollback();

  record Stored(List<String> words) {}

  @Test
  void a_handler_that_throws_has_replied_and_keeps_its_changes() {
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "1");

      var result =
          words.call(
              worker,
              turn -> {
                turn.words().add("kept");
                Scripted.replyWords(turn);
                Scripted.fail(turn);
              });

      assertThat(result.orElseThrow()).containsExactly("kept");
      assertThat(words.read(worker)).containsExactly("kept");
    }
  }

  @Test
  void the_state_is_encoded_for_a_move_and_a_passivation_but_not_for_a_message() {
    var encodings = new AtomicInteger();
    var counted =
        type.withStoredForm(
            Stored.class,
            state -> {
              encodings.incrementAndGet();
              return new Stored(state);
            },
            stored -> new ArrayList<>(stored.words()));
    try (var cluster = TestCluster.start(2, RosterCluster.DATABASE, counted)) {
      var worker = cluster.worker(counted, "1");
      words.write(worker, "one");
      cluster.settle();
      encodings.set(0);
      words.write(worker, "two");
      assertThat(encodings).hasValue(0);

      cluster.leave(cluster.nodeOf(counted, "1"));
      words.write(worker, "three");
      cluster.advance(Duration.ofMinutes(3));
      cluster.restartAll();

      assertThat(words.read(worker)).containsExactly("one", "two", "three");
    }
  }

  @Test
  void the_state_is_stored_at_its_interval() {
    var periodic = type.withDurability(new Durability.Interval(Duration.ofSeconds(1)));
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, periodic)) {
      var worker = cluster.worker(periodic, "1");
      words.write(worker, "one");
      cluster.advance(Duration.ofSeconds(2));
      words.write(worker, "two");
      cluster.advance(Duration.ofSeconds(2));

      cluster.restartAll();

      assertThat(words.read(worker)).containsExactly("one", "two");
    }
  }

  @Test
  void a_reply_that_waits_for_its_handler_gives_a_warning_that_names_the_option() {
    var gate = new Scripted.Gate();
    try (var warnings = new Warnings();
        var cluster = TestCluster.start(1, onMove)) {
      var _ =
          words.call(
              cluster.worker(onMove, "1"),
              turn -> {
                Scripted.replyWords(turn);
                gate.pass();
              });
      gate.open();

      assertThat(warnings.containing("withoutRollback()")).hasSize(1);
    }
  }
}
