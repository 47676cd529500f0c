package io.roster.testkit.contest;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Something that must have at most one owner at a time. */
public record Prize(Kind kind, String name) {

  public enum Kind {
    NAME,
    LOCK,
    WORKER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final String NEW = "new-";
  private static final String LEASED = "leased-";

  /**
   * The prizes that owners never release: the names, and a lock and two workers for each node.
   * Leases keep one more name and lock for each node.
   */
  public static List<Prize> kept(Kind kind, int nodes, int names) {
    int count =
        switch (kind) {
          case NAME -> names;
          case LOCK -> nodes;
          case WORKER -> 2 * nodes;
        };
    return IntStream.range(0, kind == Kind.WORKER ? count : count + nodes)
        .mapToObj(
            number -> new Prize(kind, (number < count ? "kept-" : LEASED) + kind + "-" + number))
        .toList();
  }

  /** A prize that had no owner before this round. */
  public static Prize fresh(Kind kind, String round) {
    return new Prize(kind, NEW + round);
  }

  boolean isLeased() {
    return name.startsWith(LEASED);
  }

  public boolean isFresh() {
    return name.startsWith(NEW);
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
