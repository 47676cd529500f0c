package io.roster.net.codec.internal;

import com.google.common.collect.Sets;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the mutable objects that a state refers to more than once. Not thread-safe. */
@SuppressWarnings("IdentityHashMapUsage") // equal objects need not be the same
public final class SharedParts {

  /** Most states have at most one mutable object, and need no set. */
  private @Nullable Object first;

  private @Nullable Set<Object> seen;
  private @Nullable Set<Object> views;
  private @Nullable Map<Object, Integer> ids;

  private final int firstId;

  public SharedParts(int firstId) {
    this.firstId = firstId;
  }

  void add(Object mutable) {
    if (first == null) {
      first = mutable;
      return;
    }
    if (seen == null) {
      seen = Sets.newIdentityHashSet();
      seen.add(first);
    }
    if (!seen.add(mutable)) {
      if (ids == null) {
        ids = new IdentityHashMap<>();
      }
      ids.putIfAbsent(mutable, firstId + ids.size());
    }
  }

  void addView(Object view) {
    if (views == null) {
      views = Sets.newIdentityHashSet();
    }
    views.add(view);
  }

  public boolean isEmpty() {
    return ids == null;
  }

  /** Null unless the object was added twice. */
  @Nullable Integer idOf(Object mutable) {
    return ids == null ? null : ids.get(mutable);
  }

  /** A restored key set would no longer follow its map. */
  @SuppressWarnings("CollectionUndefinedEquality") // the set compares by identity
  boolean hasViewOfOwnMap() {
    if (views == null || seen == null) {
      return false;
    }
    for (Object mutable : seen) {
      if (mutable instanceof Map<?, ?> map
          && (views.contains(map.keySet()) || views.contains(map.values()))) {
        return true;
      }
    }
    return false;
  }
}
