package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A change copies one path of the tree, so it is cheap only while the tree is balanced. */
class EntryTreeTest {
  private static final int SIZE = 300;
  private static final Comparator<Integer> ORDER = Comparator.naturalOrder();

  static Stream<Named<IntUnaryOperator>> orders() {
    int[] shuffled = new Random(1).ints(0, 10 * SIZE).distinct().limit(SIZE).toArray();
    return Stream.of(
        Named.of("ascending", i -> i),
        Named.of("descending", i -> -i),
        Named.of("inwards", i -> i % 2 == 0 ? i : 2 * SIZE - i),
        Named.of("shuffled", i -> shuffled[i]));
  }

  @ParameterizedTest
  @MethodSource("orders")
  void no_side_gets_more_than_three_times_as_heavy_as_the_other(IntUnaryOperator value) {
    EntryTree<Integer> tree = null;
    for (int i = 0; i < SIZE; i++) {
      tree = EntryTree.with(tree, value.applyAsInt(i), ORDER);
      assertThat(isBalanced(tree)).as("after addition %d", i).isTrue();
    }
    for (int i = 0; i < SIZE; i++) {
      tree = EntryTree.without(tree, value.applyAsInt(i), ORDER);
      assertThat(isBalanced(tree)).as("after removal %d", i).isTrue();
    }
    assertThat(tree).isNull();
  }

  private static boolean isBalanced(@Nullable EntryTree<Integer> tree) {
    if (tree == null) {
      return true;
    }
    int left = EntryTree.size(tree.left) + 1;
    int right = EntryTree.size(tree.right) + 1;
    return left <= 3 * right
        && right <= 3 * left
        && isBalanced(tree.left)
        && isBalanced(tree.right);
  }
}
