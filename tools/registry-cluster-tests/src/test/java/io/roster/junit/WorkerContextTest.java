package io.roster.junit;

import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class WorkerContextTest {

  private final Scripted words = new Scripted();

  @Test
  void each_start_sees_the_loaded_state() {
    var seen = new CopyOnWriteArrayList<List<String>>();
    words.onStart = (_, state) -> seen.add(List.copyOf(state));
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = cluster.worker(words.perId, "x");

      worker.cast(words.add("failure"));
      worker.cast(words.tell(Scripted::fail));
      worker.cast(words.add("passivation"));
      cluster.advance(Duration.ofMinutes(3));
      worker.cast(words.add("move"));
      cluster.settle();
      cluster.leave(cluster.nodeOf("words/x"));

      assertThat(seen)
          .containsExactly(
              List.of(),
              List.of("failure"),
              List.of("failure", "passivation"),
              List.of("failure", "passivation", "move"));
    }
  }

  @Test
  void a_timer_sends_its_message_unless_it_is_cancelled() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      worker.cast(
          words.tell(
              turn -> {
                turn.worker().sendAfter(Duration.ofSeconds(10), words.add("due"));
                turn.worker().sendAfter(Duration.ofSeconds(5), words.add("cancelled")).cancel();
              }));

      cluster.advance(Duration.ofSeconds(9));
      assertThat(words.read(worker)).isEmpty();
      cluster.advance(Duration.ofSeconds(1));

      assertThat(words.read(worker)).containsExactly("due");
    }
  }

  @Test
  void a_subscriber_gets_what_another_worker_publishes_until_it_unsubscribes() {
    try (var cluster = TestCluster.start(3, words.perId)) {
      var subscriber = cluster.worker(words.perId, "subscriber");
      var publisher = cluster.worker(words.perId, "publisher");

      for (Scripted.Script change :
          List.<Scripted.Script>of(
              turn -> turn.worker().subscribe("news"), turn -> turn.worker().unsubscribe("news"))) {
        subscriber.cast(words.tell(change));
        cluster.settle();
        publisher.cast(words.tell(turn -> turn.worker().publish("news", words.add("news"))));
        cluster.settle();
      }

      assertThat(words.read(subscriber)).containsExactly("news");
    }
  }

  @Test
  void a_publication_that_cannot_be_encoded_fails_its_handler() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      var result =
          words.call(
              cluster.worker(words.perId, "x"),
              turn -> turn.worker().publish("news", new Object()));

      assertThat(failureOf(result).toString())
          .contains("cannot publish to news", "java.lang.Object");
    }
  }
}
