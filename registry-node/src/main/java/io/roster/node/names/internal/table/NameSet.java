package io.roster.node.names.internal.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Streams;
import io.roster.core.identity.ProcessName;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names of one owner, without an object for each. Not thread-safe. */
public final class NameSet {
  /** {@link SortedNames} takes 400 bytes for its first name. */
  private static final int FEW_MAX = 32;

  private static final byte[] NONE = {'\n'};

  /** Until there are many, each name is between line feeds, which no name contains. */
  private byte[] few = NONE;

  private @Nullable SortedNames many;
  private int size;

  public int size() {
    return size;
  }

  public boolean contains(ProcessName name) {
    return many == null ? few().contains(line(name)) : many.contains(name.value());
  }

  public void add(ProcessName name) {
    if (contains(name)) {
      return;
    }
    if (many == null && size == FEW_MAX) {
      var all = new SortedNames();
      stream().forEach(it -> all.add(it.value()));
      many = all;
      few = NONE;
    }
    if (many == null) {
      few = (few() + name.value() + '\n').getBytes(UTF_8);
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
    } else if (many == null) {
      few = few().replace(line(name), "\n").getBytes(UTF_8);
    } else {
      many.remove(name.value());
    }
    return true;
  }

  public void clear() {
    few = NONE;
    many = null;
    size = 0;
  }

  /** The names as they are now, in order. The set may change meanwhile. */
  public Stream<ProcessName> stream() {
    return many == null
        ? few().lines().skip(1).sorted().map(ProcessName::new)
        : Streams.stream(many.frozen()).map(ProcessName::new);
  }

  private String few() {
    return new String(few, UTF_8);
  }

  private static String line(ProcessName name) {
    return '\n' + name.value() + '\n';
  }
}
