package io.roster.node.fleet.internal.side;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.store.NodeTable.Presence;
import io.roster.node.fleet.internal.store.NodeTable.Roll;
import io.roster.node.fleet.internal.store.NodeTable.Side;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WitnessTest {

  private static final NodeId A = new NodeId(new NodeName("a"), 1);
  private static final NodeId B = new NodeId(new NodeName("b"), 2);
  private static final NodeId C = new NodeId(new NodeName("c"), 3);

  @Test
  void an_outdated_list_cannot_make_the_smaller_side_win() {
    var witness = new Witness(A, Set.of(), 0);
    assertThat(witness.onRoll(roll(1, Set.of(B, C)), Set.of(), 1)).isEmpty();
    assertThat(witness.onRoll(roll(2, Set.of(B, C)), Set.of(), 2)).isEmpty();

    // The rivals are up when the beat begins, and down again when it ends.
    var _ = witness.beginBeat(Set.of(B, C));

    assertThat(witness.onRoll(roll(3, Set.of()), Set.of(), 3)).isEmpty();
  }

  @Test
  void a_node_that_was_dropped_from_the_side_is_outside_as_soon_as_it_loses_that_side() {
    var witness = new Witness(A, Set.of(), 0);
    var _ = witness.onRoll(roll(1, Set.of()), Set.of(B, C), 1);
    var _ = witness.onRoll(rollWithoutA(), Set.of(B, C), 2);

    assertThat(witness.isOutside(Set.of(B, C), 2)).isFalse();
    assertThat(witness.isOutside(Set.of(), 2)).isTrue();

    witness.onSide(new Side(3, Set.of(A)));
    assertThat(witness.isOutside(Set.of(), 3)).isFalse();
  }

  @Test
  void a_new_node_is_not_outside_of_a_side_that_may_be_dead() {
    var witness = new Witness(A, Set.of(), 0);
    var _ = witness.onRoll(rollWithoutA(), Set.of(), 1);

    assertThat(witness.isOutside(Set.of(), 1)).isFalse();
  }

  private static Roll rollWithoutA() {
    return new Roll(roll(2, Set.of(B, C)).nodes(), new Side(2, Set.of(B, C)));
  }

  private static Roll roll(long beats, Set<NodeId> ofRivals) {
    var address = InetSocketAddress.createUnresolved("none", 1);
    return new Roll(
        List.of(
            new Presence(A, address, Set.of(), beats),
            new Presence(B, address, ofRivals, beats),
            new Presence(C, address, ofRivals, beats)),
        new Side(1, Set.of(A, B, C)));
  }
}
