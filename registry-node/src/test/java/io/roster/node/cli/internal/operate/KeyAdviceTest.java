package io.roster.node.cli.internal.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.KeyListing;
import io.roster.node.admin.KeyListing.NodeKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyAdviceTest {

  private static KeyListing listing(boolean agreed, NodeKeys... nodes) {
    return new KeyListing("", agreed, List.of(nodes), List.of());
  }

  private static NodeKeys node(String name, String... keys) {
    return new NodeKeys(name, List.of(keys), true, "");
  }

  @Test
  void equal_keys_need_no_advice() {
    assertThat(KeyAdvice.of(listing(true, node("a#1", "k1"), node("b#1", "k1")))).isEmpty();
  }

  @Test
  void a_missing_unused_key_should_be_replaced() {
    var keys = listing(false, node("a#1", "k1", "k2"), node("b#1", "k1"), node("c#1", "k1"));

    assertThat(KeyAdvice.of(keys))
        .containsExactly(
            "k2 is missing on b#1, c#1: remove it, and install another key while all are up");
  }

  @Test
  void a_missing_encryption_key_should_be_copied() {
    var keys = listing(false, node("a#1", "k2", "k1"), node("b#1", "k1"));

    assertThat(KeyAdvice.of(keys))
        .containsExactly("k2 is missing on b#1: copy another node's key file there and restart");
  }

  @Test
  void nodes_with_different_encryption_keys_should_use_one() {
    var keys = listing(false, node("a#1", "k1", "k2"), node("b#1", "k2", "k1"));

    assertThat(KeyAdvice.of(keys))
        .containsExactly("the nodes encrypt with different keys: use one of them");
  }

  @Test
  void an_unreachable_node_overrides_other_advice() {
    var silent = new NodeKeys("b#1", List.of(), false, "no answer");

    assertThat(KeyAdvice.of(listing(false, node("a#1", "k1", "k2"), silent)))
        .containsExactly("repeat the command when all nodes are reachable");
  }
}
