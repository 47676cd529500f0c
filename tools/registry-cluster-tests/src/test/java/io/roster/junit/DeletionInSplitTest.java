package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Scripted.Message;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** On the memory store, what a split has set aside does not bring a deleted id back. */
class DeletionInSplitTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId.withExactlyOnce();

  private void writeOnBothSides(TestCluster cluster) {
    words.write(cluster.worker(type, "1"), "before");
    cluster.split("a");
    cluster.nodes().forEach(node -> words.write(node.worker(type, "1"), node.id().toString()));
  }

  private static List<String> fail(List<String> ours, List<String> theirs) {
    throw new IllegalStateException("cannot merge " + ours + " and " + theirs);
  }

  @Test
  void a_deletion_that_leaves_remains_discards_the_kept_state() {
    try (var cluster = TestCluster.start(2, type.withMerge(DeletionInSplitTest::fail))) {
      writeOnBothSides(cluster);
      cluster.heal();
      assertThat(cluster.node().keptStates().list()).hasSize(1);

      var _ = cluster.node().fleet().stop(type.nameOf("1"));
      cluster.advance(Duration.ofHours(1));

      assertThat(cluster.node().exists(type, "1")).isFalse();
      assertThat(cluster.node().keptStates().list()).isEmpty();
    }
  }

  @Test
  void an_id_that_both_sides_have_deleted_stays_deleted() {
    try (var cluster = TestCluster.start(2, type.withMerge((ours, _) -> ours))) {
      writeOnBothSides(cluster);
      cluster.nodes().forEach(node -> node.fleet().stop(type.nameOf("1")));

      cluster.heal();
      cluster.advance(Duration.ofHours(1));

      assertThat(cluster.node().exists(type, "1")).isFalse();
    }
  }
}
