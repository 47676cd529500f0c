package io.roster.testkit.drill.internal.app;

import com.google.common.math.IntMath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One fault of a drill.
 *
 * @param nodes the node that is killed, paused or stopped, or the nodes that are cut off from the
 *     others
 */
public record AppFault(Kind kind, List<String> nodes, Change change) {

  AppFault(Kind kind, List<String> nodes) {
    this(kind, nodes, Change.NONE);
  }

  /** What happens to the build of a node that restarts. */
  public enum Change {
    NONE,
    UPGRADE,
    ROLL_BACK
  }

  public enum Kind {
    SPLIT,
    KILL,
    PAUSE,
    /** An orderly stop, and then a start. */
    RESTART,
    /** Nothing that one node sends arrives. */
    ONE_WAY;

    /** Whether the struck nodes go on running, and reply to the drill. */
    boolean leavesRunning() {
      return this == SPLIT || this == ONE_WAY;
    }

    /** Whether the struck node forgets all that it has in memory. */
    boolean endsJvm() {
      return this == KILL || this == RESTART;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Every kind meets every node before a pair repeats, so that no seed spares an owner. */
  public static List<AppFault> schedule(
      List<Kind> kinds, List<String> nodes, int rounds, long seed) {
    var random = new SplittableRandom(seed);
    List<Kind> kindOrder = shuffled(kinds, random);
    List<String> nodeOrder = shuffled(nodes, random);
    int period = kinds.size() * nodes.size() / IntMath.gcd(kinds.size(), nodes.size());
    var faults = new ArrayList<AppFault>();
    for (int round = 0; round < rounds; round++) {
      Kind kind = kindOrder.get(round % kinds.size());
      String target = nodeOrder.get((round + round / period) % nodes.size());
      int size = kind == Kind.SPLIT ? 1 + random.nextInt(nodes.size() / 2) : 1;
      var struck = Stream.concat(Stream.of(target), shuffled(nodes, random).stream());
      faults.add(new AppFault(kind, struck.distinct().limit(size).sorted().toList()));
    }
    return faults;
  }

  /** The first node is the canary. It is killed while no other node has the new build. */
  public static List<AppFault> deploy(List<String> nodes) {
    var steps = new ArrayList<AppFault>();
    nodes.forEach(it -> steps.add(new AppFault(Kind.RESTART, List.of(it), Change.UPGRADE)));
    steps.add(1, new AppFault(Kind.KILL, List.of(nodes.getFirst())));
    nodes
        .reversed()
        .forEach(it -> steps.add(new AppFault(Kind.RESTART, List.of(it), Change.ROLL_BACK)));
    return steps;
  }

  private static <T> List<T> shuffled(List<T> items, SplittableRandom random) {
    var copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** The verb for the end of this fault. */
  String undoing() {
    return switch (kind) {
      case SPLIT, ONE_WAY -> "heal";
      case KILL -> "restart";
      case RESTART -> "start";
      case PAUSE -> "resume";
    };
  }

  @Override
  public String toString() {
    String verb =
        switch (change) {
          case NONE -> kind.toString();
          case UPGRADE -> "upgrade";
          case ROLL_BACK -> "roll back";
        };
    return verb + " " + String.join(",", nodes);
  }
}
