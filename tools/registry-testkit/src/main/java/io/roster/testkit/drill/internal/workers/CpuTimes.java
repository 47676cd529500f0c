package io.roster.testkit.drill.internal.workers;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Linux's CPU counters, in clock ticks.
 *
 * @param stolen the time that the host of a virtual machine has given to others
 */
public record CpuTimes(long total, long idle, long stolen) {

  private static final int IDLE_COLUMN = 4;

  /** The last column of the total. Later ones are already part of the first two. */
  private static final int STEAL_COLUMN = 8;

  /** Zero on other systems. */
  public static CpuTimes read() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    } catch (IOException _) {
      return new CpuTimes(0, 0, 0);
    }
  }

  static CpuTimes parse(String line) {
    List<String> columns = Splitter.on(' ').omitEmptyStrings().splitToList(line);
    if (columns.size() <= STEAL_COLUMN) {
      return new CpuTimes(0, 0, 0);
    }
    var ticks = columns.subList(1, STEAL_COLUMN + 1).stream().map(Long::parseLong).toList();
    return new CpuTimes(
        ticks.stream().mapToLong(Long::longValue).sum(),
        ticks.get(IDLE_COLUMN - 1),
        ticks.getLast());
  }

  public long percentStolenSince(CpuTimes before) {
    return percentSince(before, stolen - before.stolen);
  }

  public long percentBusySince(CpuTimes before) {
    return percentSince(before, (total - idle) - (before.total - before.idle));
  }

  private long percentSince(CpuTimes before, long ticks) {
    return total == before.total ? 0 : 100 * ticks / (total - before.total);
  }
}
