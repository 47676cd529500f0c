package io.roster.node.common.internal;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/** The latest entries that fit into a number of bytes. Unlike a cache, it keeps their order. */
public final class RecentMap<K, V> {
  private final SequencedMap<K, V> entries = new LinkedHashMap<>();
  private final int bytesMax;
  private final ToIntBiFunction<K, V> weigher;
  private final BiConsumer<K, V> onDisplaced;
  private long bytes;

  public RecentMap(int bytesMax, ToIntBiFunction<K, V> weigher) {
    this(bytesMax, weigher, (_, _) -> {});
  }

  public RecentMap(int bytesMax, ToIntBiFunction<K, V> weigher, BiConsumer<K, V> onDisplaced) {
    this.bytesMax = bytesMax;
    this.weigher = weigher;
    this.onDisplaced = onDisplaced;
  }

  public @Nullable V get(K key) {
    return entries.get(key);
  }

  public void put(K key, V value) {
    remove(key);
    entries.put(key, value);
    bytes += weigher.applyAsInt(key, value);
    while (bytes > bytesMax) {
      var oldest = entries.firstEntry();
      remove(oldest.getKey());
      onDisplaced.accept(oldest.getKey(), oldest.getValue());
    }
  }

  public void remove(K key) {
    V value = entries.remove(key);
    if (value != null) {
      bytes -= weigher.applyAsInt(key, value);
    }
  }

  /** A live view, oldest first. */
  public Map<K, V> view() {
    return Collections.unmodifiableMap(entries);
  }
}
