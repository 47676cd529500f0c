package io.roster.node.fleet.internal.mail;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** A node of an immutable weight-balanced search tree. Null is the empty tree. */
final class EntryTree<E> {

  /** A side may be so many times as heavy as the other. */
  private static final int IMBALANCE_MAX = 3;

  final @Nullable EntryTree<E> left;
  final E value;
  final @Nullable EntryTree<E> right;
  final int size;

  /** Caches {@link #sum}; zero before. Threads that race store the same number. */
  private int sum;

  EntryTree(@Nullable EntryTree<E> left, E value, @Nullable EntryTree<E> right) {
    this.left = left;
    this.value = value;
    this.right = right;
    size = size(left) + 1 + size(right);
  }

  static int size(@Nullable EntryTree<?> tree) {
    return tree == null ? 0 : tree.size;
  }

  /** All calls for a tree must use the same measure. */
  static <E> int sum(@Nullable EntryTree<E> tree, ToIntFunction<E> measure) {
    if (tree == null) {
      return 0;
    }
    int known = tree.sum;
    if (known == 0) {
      known = sum(tree.left, measure) + measure.applyAsInt(tree.value) + sum(tree.right, measure);
      tree.sum = known;
    }
    return known;
  }

  static <E> @Nullable EntryTree<E> of(List<E> sorted) {
    if (sorted.isEmpty()) {
      return null;
    }
    int middle = sorted.size() / 2;
    return new EntryTree<>(
        of(sorted.subList(0, middle)),
        sorted.get(middle),
        of(sorted.subList(middle + 1, sorted.size())));
  }

  E get(int position) {
    int before = size(left);
    if (position == before) {
      return value;
    }
    return position < before
        ? requireNonNull(left).get(position)
        : requireNonNull(right).get(position - before - 1);
  }

  /** The number of leading values that match. No later value may match. */
  static <E> int count(@Nullable EntryTree<E> tree, Predicate<E> isBefore) {
    if (tree == null) {
      return 0;
    }
    return isBefore.test(tree.value)
        ? size(tree.left) + 1 + count(tree.right, isBefore)
        : count(tree.left, isBefore);
  }

  /** Adds the value, or replaces an equal one. */
  static <E> EntryTree<E> with(@Nullable EntryTree<E> tree, E value, Comparator<E> order) {
    if (tree == null) {
      return new EntryTree<>(null, value, null);
    }
    int side = order.compare(value, tree.value);
    if (side == 0) {
      return new EntryTree<>(tree.left, value, tree.right);
    }
    return side < 0
        ? balanced(with(tree.left, value, order), tree.value, tree.right)
        : balanced(tree.left, tree.value, with(tree.right, value, order));
  }

  static <E> @Nullable EntryTree<E> without(
      @Nullable EntryTree<E> tree, E value, Comparator<E> order) {
    if (tree == null) {
      return null;
    }
    int side = order.compare(value, tree.value);
    if (side != 0) {
      return side < 0
          ? balanced(without(tree.left, value, order), tree.value, tree.right)
          : balanced(tree.left, tree.value, without(tree.right, value, order));
    }
    if (tree.right == null) {
      return tree.left;
    }
    E next = tree.right.get(0);
    return balanced(tree.left, next, without(tree.right, next, order));
  }

  private static <E> EntryTree<E> balanced(
      @Nullable EntryTree<E> left, E value, @Nullable EntryTree<E> right) {
    if (right != null && right.size + 1 > IMBALANCE_MAX * (size(left) + 1)) {
      EntryTree<E> inner = right.left;
      return inner == null || inner.size + 1 < 2 * (size(right.right) + 1)
          ? new EntryTree<>(new EntryTree<>(left, value, inner), right.value, right.right)
          : new EntryTree<>(
              new EntryTree<>(left, value, inner.left),
              inner.value,
              new EntryTree<>(inner.right, right.value, right.right));
    }
    if (left != null && left.size + 1 > IMBALANCE_MAX * (size(right) + 1)) {
      EntryTree<E> inner = left.right;
      return inner == null || inner.size + 1 < 2 * (size(left.left) + 1)
          ? new EntryTree<>(left.left, left.value, new EntryTree<>(inner, value, right))
          : new EntryTree<>(
              new EntryTree<>(left.left, left.value, inner.left),
              inner.value,
              new EntryTree<>(inner.right, value, right));
    }
    return new EntryTree<>(left, value, right);
  }
}
