package io.roster.node.common.internal;

import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The keys of a sorted index that begin with {@code prefix} and sort behind {@code after}. */
public record KeyRange(String prefix, String after) {
  public static final KeyRange ALL = new KeyRange("", "");

  /** No key of the range is below it. */
  public String first() {
    return after.compareTo(prefix) < 0 ? prefix : after + '\0';
  }

  /**
   * Looks each key up when it is needed, so the index may change meanwhile, and its lock is never
   * held for long. The result has each key that stays exactly once.
   *
   * @param ceiling returns the least key that is not below its argument
   */
  public Iterator<String> in(Function<String, Optional<String>> ceiling) {
    return Stream.iterate(
            ceiling.apply(first()),
            key -> key.isPresent() && key.get().startsWith(prefix),
            key -> ceiling.apply(key.orElseThrow() + '\0'))
        .map(Optional::orElseThrow)
        .iterator();
  }
}
