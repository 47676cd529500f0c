package io.roster.net.codec.internal.collection;

import static io.roster.net.codec.internal.collection.Surrogates.replaceLone;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.google.common.collect.AbstractIterator;
import java.io.Serializable;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a name in one string, which takes a byte for each Latin-1 character. It behaves
 * like {@link Map#copyOf}, also in messages and states, without 100 bytes of objects for each
 * entry.
 */
public final class PackedMetadata extends AbstractMap<String, String> implements Serializable {
  private static final long serialVersionUID = 1;

  /** A length from here on takes two characters, so that both are Latin-1. */
  private static final int LONG = 128;

  /** The keys in order, each followed by its value. Every text follows its length. */
  private final String texts;

  private final int size;

  private PackedMetadata(String texts, int size) {
    this.texts = texts;
    this.size = size;
  }

  /**
   * Returns a copy that every codec accepts. The caller has limited the size of {@code metadata}.
   *
   * <p>A lone surrogate becomes a question mark, as it does in Protobuf. Keys beyond the limit of
   * {@link Collisions} are left out. Requests with such keys are refused, but a name that an early
   * release has stored can still have them, and one such name must not fail the lists of all
   * clients.
   */
  public static Map<String, String> copyOf(Map<String, String> metadata) {
    PackedMetadata packed = pack(sorted(metadata));
    if (packed.size == metadata.size() && !Surrogates.areIn(packed.texts)) {
      return packed;
    }
    // In the order of the original keys, so that all nodes keep the same of two that become equal.
    var encodable = new TreeMap<String, String>();
    sorted(metadata).forEach((key, value) -> encodable.put(replaceLone(key), replaceLone(value)));
    return pack(encodable);
  }

  /** In natural order, also if {@code metadata} has a comparator. */
  private static SortedMap<String, String> sorted(Map<String, String> metadata) {
    var sorted = new TreeMap<String, String>();
    sorted.putAll(metadata);
    return sorted;
  }

  private static PackedMetadata pack(SortedMap<String, String> sorted) {
    if (sorted.size() > Collisions.SAME_MAX) {
      var counts = new HashMap<Integer, Integer>();
      sorted
          .keySet()
          .removeIf(key -> counts.merge(key.hashCode(), 1, Integer::sum) > Collisions.SAME_MAX);
    }
    var texts = new StringBuilder();
    sorted.forEach((key, value) -> append(append(texts, key), value));
    return new PackedMetadata(texts.toString(), sorted.size());
  }

  /** The map that had these {@link #texts}. */
  public static Map<String, String> ofTexts(String texts) {
    int size = 0;
    for (int at = 0; at < texts.length(); at = end(texts, end(texts, at))) {
      size++;
    }
    return new PackedMetadata(texts, size);
  }

  /** Whether {@link #copyOf} leaves out no key for its hash code. */
  public static boolean keepsAllKeys(Map<String, String> metadata) {
    return metadata.size() <= Collisions.SAME_MAX
        || metadata.keySet().stream()
            .collect(groupingBy(key -> replaceLone(key).hashCode(), counting()))
            .values()
            .stream()
            .allMatch(count -> count <= Collisions.SAME_MAX);
  }

  private static StringBuilder append(StringBuilder texts, String text) {
    if (text.length() >= LONG) {
      texts.append((char) (LONG + text.length() / LONG));
    }
    return texts.append((char) (text.length() % LONG)).append(text);
  }

  /** An equal map that shares its text with all other such maps of this JVM. */
  public Map<String, String> interned() {
    return new PackedMetadata(texts.intern(), size);
  }

  private int start(int at) {
    return at + (texts.charAt(at) < LONG ? 1 : 2);
  }

  private int end(int at) {
    return end(texts, at);
  }

  private static int end(String texts, int at) {
    int first = texts.charAt(at);
    return first < LONG ? at + 1 + first : at + 2 + (first - LONG) * LONG + texts.charAt(at + 1);
  }

  private String textAt(int at) {
    return texts.substring(start(at), end(at));
  }

  /** All keys and values with their lengths, for estimates of size. */
  public String texts() {
    return texts;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public @Nullable String get(Object key) {
    if (requireNonNull(key) instanceof String wanted) {
      for (int at = 0; at < texts.length(); at = end(end(at))) {
        if (end(at) - start(at) == wanted.length() && texts.startsWith(wanted, start(at))) {
          return textAt(end(at));
        }
      }
    }
    return null;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public String remove(Object key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Set<Map.Entry<String, String>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return size;
      }

      @Override
      public Iterator<Map.Entry<String, String>> iterator() {
        return new Entries();
      }
    };
  }

  private final class Entries extends AbstractIterator<Map.Entry<String, String>> {
    private int at;

    @Override
    protected Map.@Nullable Entry<String, String> computeNext() {
      if (at == texts.length()) {
        return endOfData();
      }
      int key = at;
      at = end(end(key));
      return Map.entry(textAt(key), textAt(end(key)));
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PackedMetadata that ? texts.equals(that.texts) : super.equals(other);
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }

  private Object writeReplace() {
    return Map.copyOf(this);
  }
}
