package io.roster.testkit.raft;

import com.google.common.collect.Lists;
import io.microraft.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all voters apply one sequence of values, also after restarts, and that reads are
 * current. It records a violation instead of throwing, because the library catches everything.
 */
final class RaftHistory {
  static final String READ = "read";

  private final List<Long> values = new ArrayList<>();
  private long lastValue;
  private int confirmed;
  private @Nullable String violation;

  long newValue() {
    return ++lastValue;
  }

  /** The length of the longest sequence that a client has seen. */
  int confirmed() {
    return confirmed;
  }

  void wrote(long value, int length) {
    if (values.get(length - 1) != value) {
      violated("confirmed another value at " + length);
    }
    confirmed = Math.max(confirmed, length);
  }

  void read(int confirmedBefore, int length) {
    if (length < confirmedBefore) {
      violated("stale read: %d of %d entries".formatted(length, confirmedBefore));
    }
    confirmed = Math.max(confirmed, length);
  }

  void violated(String what) {
    if (violation == null) {
      violation = what;
    }
  }

  void check() {
    if (violation != null) {
      throw new AssertionError(violation);
    }
  }

  /** One voter's sequence. Each operation returns its length. */
  final class Replica implements StateMachine {
    private final List<Long> applied = new ArrayList<>();

    int length() {
      return applied.size();
    }

    @Override
    public Object runOperation(long index, Object operation) {
      if (!operation.equals(READ)) {
        append((Long) operation);
      }
      return length();
    }

    @Override
    public Object getNewTermOperation() {
      return newValue();
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
      Lists.partition(applied, length() / 3 + 1).forEach(part -> chunks.accept(List.copyOf(part)));
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {
      int before = length();
      applied.clear();
      chunks.forEach(chunk -> ((List<?>) chunk).forEach(value -> append((Long) value)));
      if (length() < before) {
        violated("a snapshot undid entries");
      }
    }

    private void append(Long value) {
      if (length() == values.size()) {
        values.add(value);
      } else if (!values.get(length()).equals(value)) {
        violated(
            "%s entry changed at %d"
                .formatted(length() < confirmed ? "a confirmed" : "an applied", length() + 1));
      }
      applied.add(value);
    }
  }
}
