package io.roster.testkit.drill;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.network.NetnsNetwork.Direction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A network cut.
 *
 * @param sides the nodes of each side, numbered from 1
 * @param dropped the directions in which traffic is dropped
 */
public record Split(List<List<Integer>> sides, List<Direction> dropped) {

  public Split {
    sides = sides.stream().map(List::copyOf).toList();
    dropped = List.copyOf(dropped);
  }

  public Split(List<List<Integer>> sides) {
    this(sides, NetnsNetwork.directions(sides));
  }

  /**
   * Parses connections such as {@code a-b}, {@code n1-n2} or {@code 1-2,3-4}. All nodes stay on one
   * side.
   */
  public static Split parseCut(String text, int nodes) {
    var all = IntStream.rangeClosed(1, nodes).boxed().toList();
    var dropped =
        Arrays.stream(text.split(",", -1))
            .flatMap(one -> parseConnection(one, all).stream())
            .toList();
    var reached = new HashSet<>(List.of(1));
    for (int hop = 1; hop < nodes; hop++) {
      for (int from : List.copyOf(reached)) {
        all.stream().filter(to -> !dropped.contains(new Direction(from, to))).forEach(reached::add);
      }
    }
    if (reached.size() < nodes) {
      throw new IllegalArgumentException(
          "expected connections whose loss leaves a path between all nodes, got: " + text);
    }
    return new Split(List.of(all), dropped);
  }

  /** Returns the forward direction, then the reverse one. */
  private static List<Direction> parseConnection(String text, List<Integer> all) {
    int nodes = all.size();
    var ends = Arrays.stream(text.split("-", -1)).map(Split::parseNode).toList();
    if (nodes < 3
        || ends.size() != 2
        || !all.containsAll(ends)
        || ends.get(0).equals(ends.get(1))) {
      throw new IllegalArgumentException(
          "expected two of at least three nodes, such as a-b or 1-2, got: %s of %d nodes"
              .formatted(text, nodes));
    }
    return List.of(
        new Direction(ends.get(0), ends.get(1)), new Direction(ends.get(1), ends.get(0)));
  }

  private static int parseNode(String name) {
    if (name.matches("[a-z]")) {
      return name.charAt(0) - 'a' + 1;
    }
    return name.matches("n?[0-9]{1,4}") ? Integer.parseInt(name.replace("n", "")) : 0;
  }

  /**
   * Drops only traffic from the first node of a connection, or from earlier sides to later ones.
   */
  public Split oneWay() {
    return new Split(
        sides,
        sides.size() == 1
            ? Lists.partition(dropped, 2).stream().map(List::getFirst).toList()
            : dropped.stream().filter(way -> sideOf(way.from()) < sideOf(way.to())).toList());
  }

  @Override
  public String toString() {
    return dropped.equals(NetnsNetwork.directions(sides))
        ? sides.toString()
        : dropped.stream()
            .map(way -> "n" + way.from() + " → n" + way.to())
            .collect(Collectors.joining(", "));
  }

  /** Parses the sizes of the sides, such as {@code 3,2} or {@code 3|2}. */
  public static List<Integer> parseSizes(String text) {
    return Arrays.stream(text.split("[,|]", -1)).map(size -> parseSize(size, text)).toList();
  }

  /** Parses the sizes of the sides. They must add up to {@code nodes}. */
  public static Split parse(String text, int nodes) {
    var sizes = parseSizes(text);
    int sum = sizes.stream().mapToInt(Integer::intValue).sum();
    if (sizes.size() < 2 || sum != nodes) {
      throw new IllegalArgumentException(
          "expected at least two sizes that add up to %d nodes, such as %d,%d, got: %s"
              .formatted(nodes, nodes - nodes / 2, nodes / 2, text));
    }
    var sides = new ArrayList<List<Integer>>();
    int first = 1;
    for (int size : sizes) {
      sides.add(IntStream.range(first, first + size).boxed().toList());
      first += size;
    }
    return new Split(sides);
  }

  private static int parseSize(String size, String text) {
    Integer parsed = Ints.tryParse(size.strip());
    if (parsed != null && parsed > 0) {
      return parsed;
    }
    throw new IllegalArgumentException(
        "expected the sizes of the sides, such as 3,2, got: " + text);
  }

  public int nodes() {
    return sides.stream().mapToInt(List::size).sum();
  }

  /** The index of a node's side, from 0. */
  public int sideOf(int node) {
    for (int side = 0; side < sides.size(); side++) {
      if (sides.get(side).contains(node)) {
        return side;
      }
    }
    throw new IllegalArgumentException(
        "expected a node from 1 to %d, got: %d".formatted(nodes(), node));
  }

  /** Picks the nodes of a side round-robin. */
  public int nodeOf(int side, int turn) {
    var nodes = sides.get(side);
    return nodes.get(turn % nodes.size());
  }
}
