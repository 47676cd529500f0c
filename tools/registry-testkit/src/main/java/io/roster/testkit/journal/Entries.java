package io.roster.testkit.journal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The numbers that one writer has added to a journal, as ascending ranges. */
public record Entries(List<Range> ranges, long duplicated, long outOfOrder) {

  public static final Entries NONE = new Entries(List.of(), 0, 0);

  public record Range(long first, long last) {

    private boolean contains(long number) {
      return first <= number && number <= last;
    }
  }

  public Entries {
    ranges = List.copyOf(ranges);
  }

  public static Entries of(Range range) {
    return new Entries(List.of(range), 0, 0);
  }

  public Entries with(long number) {
    if (ranges.stream().anyMatch(range -> range.contains(number))) {
      return new Entries(ranges, duplicated + 1, outOfOrder);
    }
    boolean isLate = !ranges.isEmpty() && number < ranges.getLast().last();
    return new Entries(
        union(ranges, List.of(new Range(number, number))),
        duplicated,
        outOfOrder + (isLate ? 1 : 0));
  }

  /** Both sides share their early history, so the error counts are not added. */
  public Entries merge(Entries other) {
    return new Entries(
        union(ranges, other.ranges),
        Math.max(duplicated, other.duplicated),
        Math.max(outOfOrder, other.outOfOrder));
  }

  /** How many of the numbers from one to {@code last} are missing. */
  public long missing(long last) {
    long there =
        ranges.stream()
            .mapToLong(range -> Math.max(0, Math.min(range.last(), last) - range.first() + 1))
            .sum();
    return last - there;
  }

  public long size() {
    return ranges.stream().mapToLong(range -> range.last() - range.first() + 1).sum();
  }

  /** How many numbers are in both. */
  public long countShared(Entries other) {
    return size() + other.size() - merge(other).size();
  }

  private static List<Range> union(List<Range> some, List<Range> others) {
    var joined = new ArrayList<Range>();
    Stream.concat(some.stream(), others.stream())
        .sorted(Comparator.comparingLong(Range::first))
        .forEach(
            range -> {
              if (joined.isEmpty() || joined.getLast().last() + 1 < range.first()) {
                joined.add(range);
              } else {
                var before = joined.removeLast();
                joined.add(new Range(before.first(), Math.max(before.last(), range.last())));
              }
            });
    return joined;
  }
}
