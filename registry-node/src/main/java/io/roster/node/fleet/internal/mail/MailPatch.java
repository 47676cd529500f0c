package io.roster.node.fleet.internal.mail;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.TypeCodec;
import io.roster.node.fleet.internal.mail.IndexedList.Cell;
import io.roster.node.fleet.internal.store.PatchBuilder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds how the encodings of two versions of a worker's mail differ, and encodes only the entries
 * that have changed. It repeats the outer structure that the codec gives {@link Mail}.
 */
@SuppressWarnings("ReferenceEquality") // what has not changed is the same instance
public final class MailPatch {

  private static final Field<RememberedCalls.Call> CALLS =
      new Field<>(
          1, RememberedCalls.Call.class, it -> RememberedCalls.CALLS.of(it.calls().calls()));
  private static final Field<RememberedCalls.Mark> MARKS =
      new Field<>(
          2, RememberedCalls.Mark.class, it -> RememberedCalls.MARKS.of(it.calls().marks()));
  private static final Field<Receipts.Receipt> RECEIPTS =
      new Field<>(1, Receipts.Receipt.class, it -> Receipts.ORIGINS.of(it.receipts().origins()));
  private static final Field<StoredOutbox.Entry> SENDS =
      new Field<>(
          4, StoredOutbox.Entry.class, it -> StoredOutbox.ENTRIES.of(it.outbox().entries()));

  /** In the order of the encoding. */
  private static final List<Field<?>> LISTS =
      List.of(
          CALLS,
          MARKS,
          RECEIPTS,
          SENDS,
          new Field<>(4, StoredTimer.class, Mail::timerEntries),
          new Field<>(5, DeadLetter.class, Mail::letters));

  private MailPatch() {}

  /** The exact size of {@link Mail#encode}, except for {@link Mail#NONE}. */
  public static int size(Mail mail) {
    return frame(mail).stream().mapToInt(ByteString::size).sum()
        + LISTS.stream().mapToInt(it -> it.size(mail)).sum();
  }

  /** Whether these bytes end with the encoding of the mail. It encodes one entry at a time. */
  public static boolean isEndOf(ByteString bytes, Mail mail) {
    int offset = bytes.size() - size(mail);
    List<ByteString> frame = frame(mail);
    for (int i = 0; i < LISTS.size() && offset >= 0; i++) {
      for (ByteString part : Iterables.concat(List.of(frame.get(i)), LISTS.get(i).encoded(mail))) {
        if (!bytes.substring(offset).startsWith(part)) {
          return false;
        }
        offset += part.size();
      }
    }
    return offset >= 0 && bytes.endsWith(frame.getLast());
  }

  public static void diff(Mail before, Mail after, PatchBuilder patch) {
    List<ByteString> old = frame(before);
    List<ByteString> next = frame(after);
    for (int i = 0; i < LISTS.size(); i++) {
      patch.change(old.get(i), next.get(i));
      LISTS.get(i).diff(before, after, patch);
    }
    patch.change(old.getLast(), next.getLast());
  }

  /** The bytes before each list, and those after the last. */
  private static List<ByteString> frame(Mail mail) {
    StoredOutbox outbox = mail.outbox();
    ByteString bound = numbers(2, mail.receipts().boundMillis());
    ByteString counters = numbers(1, outbox.origin(), outbox.lastNumber(), outbox.stampMillis());
    return List.of(
        mail.mark().concat(start(1, CALLS.size(mail) + MARKS.size(mail))),
        ByteString.EMPTY,
        start(2, RECEIPTS.size(mail) + bound.size()),
        bound.concat(start(3, counters.size() + SENDS.size(mail))).concat(counters),
        ByteString.EMPTY,
        ByteString.EMPTY,
        numbers(6, mail.usedMillis(), mail.expiresMillis()));
  }

  private static ByteString start(int field, int length) {
    return PatchBuilder.varints(field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, length);
  }

  private static ByteString numbers(long firstField, long... values) {
    ByteString bytes = ByteString.EMPTY;
    for (int i = 0; i < values.length; i++) {
      if (values[i] != 0) {
        bytes =
            bytes.concat(
                PatchBuilder.varints(
                    (firstField + i) << 3, CodedOutputStream.encodeZigZag64(values[i])));
      }
    }
    return bytes;
  }

  /** A repeated field. */
  private record Field<T>(int number, TypeCodec codec, Function<Mail, IndexedList<T>> list) {
    Field(int number, Class<T> type, Function<Mail, IndexedList<T>> list) {
      this(number, Mail.TYPES.codecOf(type), list);
    }

    int size(Mail mail) {
      return EntryTree.sum(list.apply(mail).cells, this::sizeOf);
    }

    private int sizeOf(Cell<T> cell) {
      int known = cell.encodedBytes;
      if (known == 0) {
        known = encode(cell.item).size();
        cell.encodedBytes = known;
      }
      return known;
    }

    Iterable<ByteString> encoded(Mail mail) {
      return Iterables.transform(list.apply(mail), this::encode);
    }

    private ByteString encode(T item) {
      try {
        ByteString bytes = codec.encode(item);
        return start(number, bytes.size()).concat(bytes);
      } catch (CodecException e) {
        throw new IllegalStateException("invariant: all parts of mail were checked", e);
      }
    }

    /** Walks along both trees, and skips the subtrees that they share. */
    void diff(Mail before, Mail after, PatchBuilder patch) {
      var old = new ArrayDeque<EntryTree<Cell<T>>>();
      var next = new ArrayDeque<EntryTree<Cell<T>>>();
      push(old, list.apply(before).cells);
      push(next, list.apply(after).cells);
      while (!old.isEmpty() || !next.isEmpty()) {
        EntryTree<Cell<T>> one = old.peek();
        EntryTree<Cell<T>> other = next.peek();
        if (one != other && Math.max(EntryTree.size(one), EntryTree.size(other)) > 1) {
          split(EntryTree.size(one) > EntryTree.size(other) ? old : next);
        } else if (other == null || (one != null && one.value.serial < other.value.serial)) {
          patch.replace(sizeOf(old.pop().value), ByteString.EMPTY);
        } else if (one == null || one.value != other.value) {
          patch.replace(0, encode(next.pop().value.item));
        } else {
          patch.keep(EntryTree.sum(old.pop(), this::sizeOf));
          next.pop();
        }
      }
    }

    private void split(Deque<EntryTree<Cell<T>>> rest) {
      EntryTree<Cell<T>> tree = rest.pop();
      push(rest, tree.right);
      push(rest, new EntryTree<>(null, tree.value, null));
      push(rest, tree.left);
    }

    private void push(Deque<EntryTree<Cell<T>>> rest, @Nullable EntryTree<Cell<T>> tree) {
      if (tree != null) {
        rest.push(tree);
      }
    }
  }
}
