package io.roster.testkit.drill.partition;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.testkit.drill.Split;
import java.time.Duration;

/**
 * The parameters of a partition drill.
 *
 * @param names the number of names registered before the cut
 * @param hold the minimum duration of the cut
 * @param flap if positive, the network is then healed and cut at this interval for another {@code
 *     hold}
 */
public record PartitionOptions(Split split, int names, Duration hold, Duration flap) {

  private static final int NAMES_MAX = 100_000;

  public PartitionOptions {
    checkArgument(
        names >= 1 && names <= NAMES_MAX, "expected 1 to %s names, got: %s", NAMES_MAX, names);
    checkArgument(!hold.isNegative(), "expected hold to be zero or more, got: %s", hold);
  }

  int conflictsMin() {
    return split.sides().size() == 1 ? 0 : (names + 3) / 4;
  }
}
