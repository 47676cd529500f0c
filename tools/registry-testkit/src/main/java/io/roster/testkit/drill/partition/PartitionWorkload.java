package io.roster.testkit.drill.partition;

import io.roster.testkit.drill.Split;
import java.util.ArrayList;
import java.util.List;

/**
 * The claims of a partition drill. All but {@code before} happen during the cut.
 *
 * @param removals the claims of {@code before} that are released
 * @param fresh claims of new names by one side
 * @param contested claims of new names by all sides
 * @param takeOvers claims of names whose owner is on another side
 * @param rivals second claims of contested names within a side, which must be denied
 */
record PartitionWorkload(
    List<ObservedClaim> before,
    List<ObservedClaim> removals,
    List<ObservedClaim> fresh,
    List<ObservedClaim> contested,
    List<ObservedClaim> takeOvers,
    List<ObservedClaim> rivals) {

  /**
   * A tenth of the names is released and a tenth taken over. Each side adds a tenth, and a further
   * quarter is contested.
   */
  static PartitionWorkload of(Split split, int names) {

    return new Builder(split).build(names);
  }

  private static final class Builder {

    private final Split split;
    private int claims;

    Builder(Split split) {
      this.split = split;
    }

    PartitionWorkload build(int names) {
      var before = new ArrayList<ObservedClaim>();
      for (int i = 0; i < names; i++) {
        before.add(claim("before-%04d".formatted(i), i % split.nodes() + 1));
      }
      int tenth = Math.max(1, names / 10);
      var removals = new ArrayList<ObservedClaim>();
      var takeOvers = new ArrayList<ObservedClaim>();
      for (int i = 0; i < tenth && 10 * i + 3 < names; i++) {
        /*
         * The offsets 0 to 2 and 3 to 9 never collide, and spread both over the nodes.
         */
        removals.add(before.get(10 * i + i % 3));
        takeOvers.addAll(takeOver(before.get(10 * i + 3 + i % 7)));
      }
      var contested = new ArrayList<ObservedClaim>();
      var rivals = new ArrayList<ObservedClaim>();
      for (int i = 0; i < (names + 3) / 4; i++) {
        var name = "contested-%04d".formatted(i);
        for (int side = 0; side < split.sides().size(); side++) {
          contested.add(claim(name, split.nodeOf(side, i)));
          if (i % 5 == 0 && split.sides().get(side).size() > 1) {
            rivals.add(claim(name, split.nodeOf(side, i + 1)));
          }
        }
      }
      return new PartitionWorkload(before, removals, fresh(tenth), contested, takeOvers, rivals);
    }

    private List<ObservedClaim> fresh(int perSide) {
      var fresh = new ArrayList<ObservedClaim>();
      for (int i = 0; i < perSide; i++) {
        for (int side = 0; side < split.sides().size(); side++) {
          fresh.add(claim("side-%d-%04d".formatted(side + 1, i), split.nodeOf(side, i)));
        }
      }
      return fresh;
    }

    private List<ObservedClaim> takeOver(ObservedClaim held) {
      var claims = new ArrayList<ObservedClaim>();
      for (int side = 0; side < split.sides().size(); side++) {
        if (side != split.sideOf(held.node())) {
          claims.add(claim(held.name(), split.nodeOf(side, held.id())));
        }
      }
      return claims;
    }

    private ObservedClaim claim(String name, int node) {
      return new ObservedClaim(++claims, name, node);
    }
  }
}
