package io.roster.node.names.internal.table;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Streams;
import io.roster.core.identity.ProcessName;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names of one owner, without an object for each. Not thread-safe. */
public final class NameSet {
  /** Most owners never have a second name. */
  private @Nullable ProcessName only;

  private @Nullable SortedNames many;
  private int size;

  public int size() {
    return size;
  }

  public boolean contains(ProcessName name) {
    return many == null ? name.equals(only) : many.contains(name.value());
  }

  public void add(ProcessName name) {
    if (contains(name)) {
      return;
    }
    if (only != null) {
      many = new SortedNames();
      many.add(only.value());
      only = null;
    }
    if (many == null) {
      only = name;
    } else {
      many.add(name.value());
    }
    size++;
  }

  public boolean remove(ProcessName name) {
    if (!contains(name)) {
      return false;
    }
    if (--size == 0) {
      clear();
    } else {
      requireNonNull(many).remove(name.value());
    }
    return true;
  }

  public void clear() {
    only = null;
    many = null;
    size = 0;
  }

  /** The names as they are now, in order. The set may change meanwhile. */
  public Stream<ProcessName> stream() {
    return many == null
        ? Stream.ofNullable(only)
        : Streams.stream(many.frozen()).map(ProcessName::new);
  }
}
