package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.roster.junit.Scripted.Message;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DeadLettersInBulkTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> ids =
      words.perId.withRetries(1, Duration.ofSeconds(1));
  private final WorkerType<List<String>, Message, String> offices =
      WorkerType.of("office", Scripted.Words.class, String.class, (it, _) -> words.new Words(it))
          .withRetries(1, Duration.ofSeconds(1));
  private final AtomicBoolean isBroken = new AtomicBoolean(true);

  private TestCluster startWithLetters() {
    var cluster = TestCluster.start(2, ids, offices, it -> it.message("all", Message.class));
    var _ = cluster.node().fleet().start("head", offices, "");
    var _ = cluster.node().fleet().start("words/1", ids, "");
    for (String word : List.of("x", "y")) {
      Message message =
          words.tell(
              turn -> {
                if (isBroken.get()) {
                  Scripted.fail(turn);
                }
                turn.words().add(word);
              });
      words.run(
          cluster.worker(ids, "sender"),
          it -> {
            List.of("1", "2", "3").forEach(id -> it.send(ids, id, message));
            it.send(offices, "head", message);
          });
    }
    cluster.advance(Duration.ofMinutes(5));
    return cluster;
  }

  @Test
  void the_letters_of_one_type_are_retried_in_order_or_discarded() {
    try (var cluster = startWithLetters()) {
      var fleet = cluster.node().fleet();
      assertThat(fleet.retryDeadLetters(ids)).as("letters that fail again").isEqualTo(6);
      cluster.settle();
      isBroken.set(false);

      assertThat(fleet.discardDeadLetters(offices)).isEqualTo(2);
      assertThat(fleet.retryDeadLetters(ids)).isEqualTo(6);
      cluster.settle();

      assertThat(List.of("1", "2", "3"))
          .map(id -> words.read(cluster.worker(ids, id)))
          .containsOnly(List.of("x", "y"));
      assertThat(words.read(cluster.worker(offices, "head"))).isEmpty();
      assertThat(fleet.retryDeadLetters(ids) + fleet.retryDeadLetters(offices)).isZero();
    }
  }

  @Test
  void a_worker_that_cannot_start_is_reported_after_the_others_are_done() throws Exception {
    try (var cluster = startWithLetters()) {
      var fleet = cluster.node().fleet();
      FreezeTest.setFrozen(cluster, true);
      assertThatIllegalStateException()
          .isThrownBy(() -> fleet.discardDeadLetters(ids))
          .withMessageContaining("frozen");
      FreezeTest.setFrozen(cluster, false);
      words.onStart = (it, _) -> assertThat(it.id()).isNotEqualTo("1");

      assertThatIllegalStateException()
          .isThrownBy(() -> fleet.discardDeadLetters(ids))
          .withMessageContainingAll("4 dead letters are done", "words/1");
    }
  }
}
