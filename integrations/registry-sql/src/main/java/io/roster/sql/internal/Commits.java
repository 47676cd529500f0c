package io.roster.sql.internal;

import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.Failures;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;

/**
 * Sends one batch of changes in parts of a bounded size, and isolates the rows that are refused.
 */
final class Commits {

  /** PostgreSQL can send a value as hexadecimal text, of which it allows 1 GiB. */
  static final int STATE_BYTES_MAX = 256 << 20;

  private static final int PART_BYTES_MAX = 4 << 20;
  private static final Logger LOG = Loggers.of(Commits.class);

  private final Backend backend;
  private final WriteMarks marks;
  private final List<Change.Result> results = new ArrayList<>();

  Commits(Backend backend, WriteMarks marks) {
    this.backend = backend;
    this.marks = marks;
  }

  /** Consecutive parts of up to 4 MiB. A larger item is a part of its own. */
  static <T> List<List<T>> split(List<T> items, ToIntFunction<T> size) {
    var parts = new ArrayList<List<T>>();
    int start = 0;
    long bytes = 0;
    for (int i = 0; i < items.size(); i++) {
      int next = size.applyAsInt(items.get(i));
      if (i > start && bytes + next > PART_BYTES_MAX) {
        parts.add(items.subList(start, i));
        start = i;
        bytes = 0;
      }
      bytes += next;
    }
    parts.add(items.subList(start, items.size()));
    return parts;
  }

  List<Change.Result> apply(List<Change> changes) throws StoreException {
    try {
      for (List<Change> part :
          split(
              changes,
              it -> it.state().size() > STATE_BYTES_MAX ? it.state().size() : it.bytes())) {
        send(part);
      }
      return results;
    } catch (StoreException e) {
      throw results.isEmpty()
          ? e
          : new StoreException(String.valueOf(e.getMessage()), true, e.getCause());
    }
  }

  private void send(List<Change> part) throws StoreException {
    Change first = part.getFirst();
    if (first.state().size() > STATE_BYTES_MAX) {
      refuse(
          first,
          "expected at most %d bytes, got: %d".formatted(STATE_BYTES_MAX, first.state().size()));
      return;
    }
    try {
      results.addAll(marks.commit(part));
    } catch (StoreException e) {
      if (!(e.getCause() instanceof SQLException cause && backend.isRefusal(cause))) {
        throw e;
      } else if (part.size() == 1) {
        refuse(first, Failures.describe(cause));
      } else {
        send(part.subList(0, part.size() / 2));
        send(part.subList(part.size() / 2, part.size()));
      }
    }
  }

  private void refuse(Change change, String reason) {
    LOG.warn(
        "worker {}: store {} refused its state: {}", change.name(), backend.location(), reason);
    results.add(Change.Result.REFUSED);
  }
}
