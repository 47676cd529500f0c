package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.ProcessName;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.KeptStates.KeptState;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.store.Kept;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeptStatesTest {

  private static final ProcessName NAME = new ProcessName("orders");

  private final TallyFleet tallies = new TallyFleet();
  private final Node node = tallies.cluster.start("a");
  private final KeptStates kept = node.fleet.admin().keptStates();

  private void keep(String type) throws Exception {
    var _ = node.fleet.start(NAME, "note", "").orElseThrow();
    var state =
        new MessageCodec(MessageTypes.standard(), node.processes)
            .snapshot(Tally.type(), new Tally.State(List.of(7L)), null, Integer.MAX_VALUE)
            .bytes();
    node.workers().keep(new Kept(type, NAME, "1", node.id.name(), 0, 0, state));
  }

  @AfterEach
  void stop() {
    tallies.close();
  }

  @Test
  void a_state_that_could_not_be_merged_is_listed_read_and_discarded() throws Exception {
    keep("note");

    KeptState found = kept.list().getFirst();
    assertThat(kept.list()).containsExactly(found);
    assertThat(found.worker()).isEqualTo(NAME);

    assertThat(kept.read(NAME, found.id())).contains(new Tally.State(List.of(7L)));

    assertThat(kept.discard(NAME, found.id())).isTrue();
    assertThat(kept.list()).isEmpty();
    assertThat(kept.read(NAME, found.id())).isEmpty();
    assertThat(kept.discard(NAME, found.id())).isFalse();
  }

  @Test
  void a_node_without_the_type_cannot_read_the_state() throws Exception {
    keep("unknown");

    assertThatThrownBy(() -> kept.read(NAME, "1"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("expected a node with the type of worker orders (unknown)");
  }
}
