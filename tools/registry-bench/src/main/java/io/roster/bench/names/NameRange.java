package io.roster.bench.names;

import io.roster.bench.load.NameRounds;
import io.roster.core.identity.ProcessName;

/** The names with a prefix and the numbers from {@code from} to below {@code to}, in steps. */
record NameRange(String prefix, int from, int to, int step) {

  static NameRange of(String prefix, int size) {
    return new NameRange(prefix, 0, size, 1);
  }

  /** Reverses {@link #toString}. */
  static NameRange parse(String text) {
    String[] parts = text.split(":", -1);
    return new NameRange(
        parts[0],
        Integer.parseInt(parts[1]),
        Integer.parseInt(parts[2]),
        Integer.parseInt(parts[3]));
  }

  int size() {
    return Math.max(0, Math.ceilDiv(to - from, step));
  }

  ProcessName get(int position) {
    return new ProcessName(NameRounds.name(prefix, from + position * step));
  }

  /** One of {@code parts} disjoint shares. */
  NameRange share(int part, int parts) {
    return new NameRange(prefix, from + part * step, to, step * parts);
  }

  /** At most {@code count} evenly spaced names. */
  NameRange sample(int count) {
    return share(0, Math.max(1, Math.ceilDiv(size(), count)));
  }

  @Override
  public String toString() {
    return prefix + ":" + from + ":" + to + ":" + step;
  }
}
