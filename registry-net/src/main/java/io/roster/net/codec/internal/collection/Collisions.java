package io.roster.net.codec.internal.collection;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import java.util.Arrays;
import java.util.Collection;

/**
 * Rejects hash flooding. Inserting keys with equal hash codes takes quadratic time unless they are
 * {@link Comparable}.
 *
 * <p>A message of 16 MiB could block a link's thread for hours. A lower limit on elements would
 * also refuse harmless messages, and a custom hash table would not be the declared type. Among a
 * million pairs of small numbers, at most 180 share a hash code, which is below the limit.
 */
public final class Collisions {

  /** A million pairs of small numbers stay below this limit. */
  static final int SAME_MAX = 256;

  private Collisions() {}

  public static void check(Collection<?> keys) throws CodecException {
    if (keys.size() > SAME_MAX) {
      check(keys.toArray(), 1);
    }
  }

  /** The keys are every {@code step}th item. */
  public static void check(Object[] items, int step) throws CodecException {
    if (items.length / step <= SAME_MAX) {
      return;
    }
    var hashes = new int[items.length / step];
    Arrays.setAll(hashes, i -> items[i * step].hashCode());
    Arrays.sort(hashes);
    for (int i = SAME_MAX; i < hashes.length; i++) {
      if (hashes[i] == hashes[i - SAME_MAX]) {
        throw new CodecException(
            Kind.LIMIT, "expected at most " + SAME_MAX + " keys with the same hash code, got more");
      }
    }
  }
}
