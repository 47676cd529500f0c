package io.roster.node.log.internal.message;

import java.util.List;
import java.util.stream.Stream;

/** The ids of the logs that a log has replaced, and then its own. */
public record Lineage(List<Long> ids) {
  public static final Lineage NONE = new Lineage(List.of());

  public boolean isEmpty() {
    return ids.isEmpty();
  }

  /** The log's id, or zero. */
  public long log() {
    return isEmpty() ? 0 : ids.getLast();
  }

  /** Whether the other is this log, an ancestor of it, or empty. */
  public boolean includes(Lineage other) {
    return other.isEmpty() || ids.contains(other.log());
  }

  public boolean isForeignTo(Lineage other) {
    return !includes(other) && !other.includes(this);
  }

  /** Whether this log is a descendant of the other. */
  public boolean replaces(Lineage other) {
    return includes(other) && !other.includes(this);
  }

  /** The ancestors of a log that replaces both. */
  public Lineage with(Lineage other) {
    return new Lineage(Stream.concat(ids.stream(), other.ids.stream()).distinct().toList());
  }

  public Lineage then(long log) {
    return new Lineage(Stream.concat(ids.stream(), Stream.of(log)).toList());
  }
}
