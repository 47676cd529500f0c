package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Resolver;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicates more claims than the change log keeps, over a link that buffers half of them. */
class SnapshotTest {
  private static final int NAMES = 20_000;

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a");
  private final SimNameNode a = cluster.on("a");
  private final Pid owner = a.spawn();

  @BeforeEach
  void start_a_snapshot() {
    for (int i = 0; i < NAMES; i++) {
      a.register(new ProcessName("n" + i), owner);
    }
    cluster.runFor(1_000);
    cluster.linkCapacity = 20;
    cluster.start("b", 1);
  }

  private void runUntilHalfSent() {
    int before = cluster.messages;
    cluster.runUntil("half sent", () -> cluster.messages > before + 20);
    assertThat(cluster.on("b").published).hasSizeBetween(1, NAMES - 1);
  }

  private long runUntilReplicated() {
    var b = cluster.on("b");
    return cluster.runUntil("replicated", () -> b.published.equals(a.published));
  }

  @Test
  void a_snapshot_larger_than_the_link_buffer_arrives() {
    assertThat(runUntilReplicated()).isLessThan(1_000);
  }

  @Test
  void a_snapshot_with_lost_parts_is_sent_again() {
    runUntilHalfSent();
    var b = cluster.on("b");
    a.linked.remove(b.id);
    cluster.runFor(200);
    a.linked.add(b.id);

    assertThat(runUntilReplicated()).isLessThan(5_000);
  }

  @Test
  void a_snapshot_does_not_undo_the_updates_that_overtake_it() {
    runUntilHalfSent();

    for (int i = 0; i < NAMES; i += 100) {
      a.update(new ProcessName("n" + i), owner, Map.of("state", "new"));
    }

    assertThat(runUntilReplicated()).isLessThan(1_000);
    assertThat(cluster.on("b").lookup(new ProcessName("n0")).metadata()).containsKey("state");
  }

  @Test
  void a_name_released_during_the_snapshot_never_appears() {
    runUntilHalfSent();
    // The last one to be sent: a part that is on its way is older than the release.
    var name = a.table.table().claims("").toList().getLast().name();
    cluster.simulation.invariant(
        "released", () -> assertThat(cluster.on("b").published.get(name)).isNull());

    a.unregister(name, owner);

    assertThat(runUntilReplicated()).isLessThan(1_000);
  }
}
