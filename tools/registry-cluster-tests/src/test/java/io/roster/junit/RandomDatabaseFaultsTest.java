package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.node.RosterNode;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -Dcluster.seeds=N} runs more seeds. */
class RandomDatabaseFaultsTest {

  private final Scripted words = new Scripted();
  private final List<String> history = new ArrayList<>();
  private final List<String> paused = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("cluster.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void each_worker_has_exactly_the_acknowledged_words_in_their_order(long seed) {
    var random = new Random(seed);
    Map<String, List<String>> added = new HashMap<>();
    try (var cluster = TestCluster.start(4, RosterCluster.DATABASE, words.perId)) {
      for (int step = 0; step < 15; step++) {
        for (RosterNode node : cluster.nodes()) {
          String id = "id" + random.nextInt(8);
          String word = node.id().name() + "/" + step;
          if (add(node.worker(words.perId, id), word)) {
            added.computeIfAbsent(id, _ -> new ArrayList<>()).add(word);
          }
        }
        assertThat(words.call(cluster.worker(words.perId, "probe"), Scripted::replyWords))
            .as("one side works")
            .isInstanceOf(CallResult.Replied.class);
        injectFault(cluster, random);
      }
      cluster.heal();
      paused.forEach(cluster::resume);

      added.forEach(
          (id, all) -> assertThat(words.read(cluster.worker(words.perId, id))).isEqualTo(all));
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + " failed after " + history, e);
    }
  }

  /** Only a node on the other side of a split may refuse. */
  private boolean add(WorkerRef<Scripted.Message> worker, String word) {
    CallResult<List<String>> result =
        words.call(
            worker,
            turn -> {
              turn.words().add(word);
              Scripted.replyWords(turn);
            });
    if (result instanceof CallResult.Failed<?>(CallFailure failure)) {
      assertThat(failure.toString()).contains("NotSent", "cut off");
    }
    return result instanceof CallResult.Replied;
  }

  private void injectFault(TestCluster cluster, Random random) {
    RosterNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    String name = node.id().name().value();
    int fault = random.nextInt(node.nodes().list().isEmpty() ? 5 : 9);
    history.add("fault " + fault + " at " + name + " of " + cluster);
    switch (fault) {
      case 0 -> cluster.heal();
      case 1 -> cluster.addNode();
      case 2 -> cluster.advance(Duration.ofSeconds(random.nextInt(200)));
      case 3 -> {
        paused.forEach(cluster::resume);
        paused.clear();
      }
      case 4 -> {
        cluster.restartAll();
        paused.clear();
      }
      case 5 -> cluster.split(name);
      case 6 -> cluster.kill(name);
      case 7 -> cluster.leave(name);
      default -> {
        cluster.pause(name);
        paused.add(name);
      }
    }
  }
}
