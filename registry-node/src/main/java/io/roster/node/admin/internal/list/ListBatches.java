package io.roster.node.admin.internal.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Reads a sorted list in batches, each when it is needed. The first batch fills a page without
 * filters, and the others have the largest size.
 *
 * @param read returns up to so many items after a key
 */
public record ListBatches<T>(
    BiFunction<String, Integer, List<T>> read, Function<T, String> key, int sizeMax) {

  public Iterator<T> after(String start, int limit) {
    return Iterators.concat(Iterators.transform(batches(start, limit), List::iterator));
  }

  private Iterator<List<T>> batches(String start, int limit) {
    return new AbstractIterator<>() {
      private String after = start;
      private int size = Math.min(limit + 1, sizeMax);
      private boolean isOver;

      @Override
      @SuppressWarnings("NullAway") // the result of endOfData is ignored
      protected List<T> computeNext() {
        if (isOver) {
          return endOfData();
        }
        List<T> batch = read.apply(after, size);
        isOver = batch.size() < size;
        after = isOver ? after : key.apply(batch.getLast());
        size = sizeMax;
        return batch;
      }
    };
  }

  /** For keys in the order of their UTF-8 bytes. Reads only the range of the query's prefix. */
  public Iterator<T> inRange(ListQuery query) {
    String prefix = query.prefix();
    String start = compare(query.after(), before(prefix)) > 0 ? query.after() : before(prefix);
    return Streams.stream(after(start, query.limit()))
        .takeWhile(it -> key.apply(it).startsWith(prefix) || compare(key.apply(it), prefix) < 0)
        .iterator();
  }

  /** A key shortly before all that start with the prefix. */
  private static String before(String prefix) {
    if (prefix.isEmpty()) {
      return "";
    }
    int last = prefix.codePointBefore(prefix.length());
    String rest = prefix.substring(0, prefix.length() - Character.charCount(last));
    return last == 1 || Character.getType(last - 1) == Character.SURROGATE
        ? rest
        : rest + Character.toString(last - 1) + Character.toString(Character.MAX_CODE_POINT);
  }

  private static int compare(String a, String b) {
    return Arrays.compareUnsigned(a.getBytes(UTF_8), b.getBytes(UTF_8));
  }
}
