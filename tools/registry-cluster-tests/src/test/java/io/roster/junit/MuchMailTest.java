package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A row with many keys, timers and sends is written in patches, and loses none of them. */
class MuchMailTest {

  private static final List<String> NUMBERS =
      IntStream.range(0, 600).mapToObj(String::valueOf).toList();

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Scripted.Message, String> type =
      words.perId.withExactlyOnce(Duration.ofDays(1));

  private void setTimers(TestCluster cluster) {
    var _ =
        words
            .call(
                cluster.worker(type, "1"),
                turn -> {
                  for (String key : NUMBERS) {
                    turn.worker()
                        .schedule(
                            key,
                            Duration.ofHours(1),
                            words.tell(it -> it.worker().send(type, "2", words.add(key))));
                  }
                  Scripted.replyWords(turn);
                })
            .orElseThrow();
  }

  private void writeWithKeys(TestCluster cluster) {
    NUMBERS
        .subList(0, 100)
        .forEach(key -> words.write(cluster.worker(type, "1").withKey(key), key));
  }

  @Test
  void workers_that_send_in_a_circle_overfill_their_outboxes_and_go_on() {
    var narrow = words.perId.withOutboxMax(1);
    try (var cluster = TestCluster.start(1, narrow)) {
      Scripted.Message message = words.add("end");
      for (int hop = 0; hop < 6; hop++) {
        Scripted.Message next = message;
        String to = "w" + hop % 2;
        message =
            words.tell(
                turn -> {
                  turn.worker().send(narrow, to, next);
                  turn.worker().send(narrow, to, next);
                });
      }
      cluster.worker(narrow, "w0").cast(message);

      await()
          .atMost(Scripted.TIMEOUT)
          .until(() -> words.read(cluster.worker(narrow, "w0")).size() == 64);
    }
  }

  @Test
  void keys_timers_and_sends_outlast_a_kill_and_the_keys_a_deletion() {
    try (var cluster = TestCluster.start(3, type)) {
      setTimers(cluster);
      writeWithKeys(cluster);

      cluster.kill(cluster.nodeOf(type, "1"));
      writeWithKeys(cluster);
      cluster.advance(Duration.ofHours(2));

      await()
          .atMost(Scripted.TIMEOUT)
          .until(() -> words.read(cluster.worker(type, "2")), NUMBERS::equals);
      assertThat(words.read(cluster.worker(type, "1"))).isEqualTo(NUMBERS.subList(0, 100));
      assertThat(cluster.node().fleet().stop("words/1")).isTrue();
      await().atMost(Scripted.TIMEOUT).until(() -> !cluster.node().exists(type, "1"));
      writeWithKeys(cluster);
      assertThat(words.read(cluster.worker(type, "1"))).isEmpty();
    }
  }
}
