package io.roster.node.fleet.internal.mail;

import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list with sorted indexes. A search or a change takes logarithmic time. The changed
 * list shares all else with this one, so a handler is undone by dropping it, and {@link MailPatch}
 * finds the difference without reading the rest.
 */
@SuppressWarnings("ReferenceEquality") // an item is identified by its instance
final class IndexedList<T> extends AbstractList<T> {

  /** What an item takes besides its texts and its message. */
  private static final int ITEM_BYTES = 50;

  /** Sorts the items that it {@code has}. Equal ones keep the order of the list. */
  record Index<T>(Predicate<T> has, Comparator<T> order) implements Comparator<Cell<T>> {
    Index(Comparator<T> order) {
      this(_ -> true, order);
    }

    @Override
    public int compare(Cell<T> one, Cell<T> other) {
      int side = order.compare(one.item, other.item);
      return side != 0 ? side : Long.compare(one.serial, other.serial);
    }
  }

  /**
   * A kind of list.
   *
   * @param bytes the size of an item's texts and message
   * @param indexes the first has all items, and tells them apart
   */
  record Kind<T>(ToIntFunction<T> bytes, List<Index<T>> indexes) {

    /** Takes no time for a list that it has returned. */
    IndexedList<T> of(List<T> items) {
      if (items instanceof IndexedList<T> entries) {
        return entries;
      }
      var cells = new ArrayList<Cell<T>>(items.size());
      items.forEach(item -> cells.add(new Cell<>(cells.size(), item)));
      List<@Nullable EntryTree<Cell<T>>> sorted = new ArrayList<>(indexes.size());
      for (Index<T> index : indexes) {
        var own = new ArrayList<>(cells);
        own.removeIf(cell -> !index.has.test(cell.item));
        own.sort(index);
        sorted.add(EntryTree.of(own));
      }
      return new IndexedList<>(
          this, EntryTree.of(cells), sorted, cells.stream().mapToLong(this::weigh).sum());
    }

    private long weigh(@Nullable Cell<T> cell) {
      return cell == null ? 0 : ITEM_BYTES + (long) bytes.applyAsInt(cell.item);
    }
  }

  /** An item. The serials ascend along the list. */
  static final class Cell<T> {
    final long serial;
    final T item;

    /** Zero until it is needed. Threads that race store the same number. */
    int encodedBytes;

    Cell(long serial, T item) {
      this.serial = serial;
      this.item = item;
    }
  }

  final @Nullable EntryTree<Cell<T>> cells;

  /** An estimate of its encoded size. */
  final long bytes;

  private final Kind<T> kind;
  private final List<@Nullable EntryTree<Cell<T>>> sorted;

  private IndexedList(
      Kind<T> kind,
      @Nullable EntryTree<Cell<T>> cells,
      List<@Nullable EntryTree<Cell<T>>> sorted,
      long bytes) {
    this.kind = kind;
    this.cells = cells;
    this.sorted = sorted;
    this.bytes = bytes;
  }

  @Override
  public int size() {
    return EntryTree.size(cells);
  }

  @Override
  public T get(int position) {
    Objects.checkIndex(position, size());
    return requireNonNull(cells).get(position).item;
  }

  private @Nullable EntryTree<Cell<T>> tree(Index<T> index) {
    int number = 0;
    while (kind.indexes.get(number) != index) {
      number++;
    }
    return sorted.get(number);
  }

  /** All items of an index. */
  List<T> by(Index<T> index) {
    return range(index, _ -> 0);
  }

  /** The items for which {@code side} is zero. It is negative before them, and positive after. */
  List<T> range(Index<T> index, ToIntFunction<T> side) {
    EntryTree<Cell<T>> tree = tree(index);
    if (tree == null) {
      return List.of();
    }
    int start = EntryTree.count(tree, cell -> side.applyAsInt(cell.item) < 0);
    int size = EntryTree.count(tree, cell -> side.applyAsInt(cell.item) <= 0) - start;
    return new AbstractList<>() {
      @Override
      public int size() {
        return size;
      }

      @Override
      public T get(int position) {
        return tree.get(start + Objects.checkIndex(position, size)).item;
      }
    };
  }

  /** The first item of the {@link #range}. */
  Optional<T> find(Index<T> index, ToIntFunction<T> side) {
    return firstAfter(index, cell -> side.applyAsInt(cell.item) < 0)
        .filter(it -> side.applyAsInt(it) == 0);
  }

  /** The item that follows a cell, which may be of an earlier version of this list. */
  Optional<T> after(Index<T> index, Cell<T> known) {
    return firstAfter(index, cell -> index.compare(cell, known) <= 0);
  }

  private Optional<T> firstAfter(Index<T> index, Predicate<Cell<T>> isBefore) {
    EntryTree<Cell<T>> tree = tree(index);
    int position = EntryTree.count(tree, isBefore);
    return tree == null || position == tree.size
        ? Optional.empty()
        : Optional.of(tree.get(position).item);
  }

  /** The list must have this very instance. */
  Cell<T> cellOf(T known) {
    Comparator<T> order = kind.indexes.getFirst().order;
    EntryTree<Cell<T>> tree = requireNonNull(sorted.getFirst());
    for (int i = EntryTree.count(tree, it -> order.compare(it.item, known) < 0); ; i++) {
      Cell<T> cell = tree.get(i);
      if (cell.item == known) {
        return cell;
      }
    }
  }

  IndexedList<T> plus(T item) {
    return change(null, new Cell<>(cells == null ? 0 : cells.get(size() - 1).serial + 1, item));
  }

  IndexedList<T> plusAll(List<T> items) {
    if (isEmpty() && items.size() > 1) {
      return kind.of(items); // sorts once
    }
    IndexedList<T> all = this;
    for (T item : items) {
      all = all.plus(item);
    }
    return all;
  }

  IndexedList<T> minus(List<T> known) {
    IndexedList<T> rest = this;
    for (T item : known) {
      rest = rest.replacing(item, Optional.empty());
    }
    return rest;
  }

  /** Replaces or removes this very instance. */
  IndexedList<T> replacing(T known, Optional<T> next) {
    Cell<T> old = cellOf(known);
    return change(old, next.isEmpty() ? null : new Cell<>(old.serial, next.get()));
  }

  /** Replaces {@code known}, or else appends. */
  IndexedList<T> put(Optional<T> known, T next) {
    return known.isEmpty() ? plus(next) : replacing(known.get(), Optional.of(next));
  }

  private IndexedList<T> change(@Nullable Cell<T> old, @Nullable Cell<T> next) {
    List<@Nullable EntryTree<Cell<T>>> trees = new ArrayList<>(sorted.size());
    for (Index<T> index : kind.indexes) {
      EntryTree<Cell<T>> tree = sorted.get(trees.size());
      if (old != null && index.has.test(old.item)) {
        tree = EntryTree.without(tree, old, index);
      }
      trees.add(
          next != null && index.has.test(next.item) ? EntryTree.with(tree, next, index) : tree);
    }
    Comparator<Cell<T>> order = (one, other) -> Long.compare(one.serial, other.serial);
    EntryTree<Cell<T>> all =
        next == null
            ? EntryTree.without(cells, requireNonNull(old), order)
            : EntryTree.with(cells, next, order);
    return new IndexedList<>(kind, all, trees, bytes + kind.weigh(next) - kind.weigh(old));
  }
}
