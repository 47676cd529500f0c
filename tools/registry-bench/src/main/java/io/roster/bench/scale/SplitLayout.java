package io.roster.bench.scale;

import io.roster.node.config.Preset;
import java.util.List;
import java.util.stream.IntStream;

/** Which side has a node, and which node registers a name. Both are numbered from 0. */
record SplitLayout(int nodes, int names, boolean hasVoters, Preset preset) {
  /** The side with three fifths of the nodes, and with two of the three voters. */
  static final int MAJORITY = 0;

  static final int MINORITY = 1;

  /** Reverses {@link #toString}. */
  static SplitLayout parse(String text) {
    String[] parts = text.split(":", -1);
    return new SplitLayout(
        Integer.parseInt(parts[0]),
        Integer.parseInt(parts[1]),
        Boolean.parseBoolean(parts[2]),
        Preset.valueOf(parts[3]));
  }

  static String name(int node) {
    return "node-%02d".formatted(node);
  }

  int sideOf(int node) {
    return node < Math.ceilDiv(nodes * 3, 5) ? MAJORITY : MINORITY;
  }

  List<Integer> nodesOf(int side) {
    return IntStream.range(0, nodes).filter(node -> sideOf(node) == side).boxed().toList();
  }

  List<Integer> seeds() {
    return List.of(0, 1, nodes - 1);
  }

  List<Integer> voters() {
    return hasVoters ? seeds() : List.of();
  }

  /** The node that registers the name first. */
  int homeOf(int name) {
    return name % nodes;
  }

  /** The name's home if it is on this side, and otherwise the node that takes it in a split. */
  int nodeFor(int name, int side) {
    if (sideOf(homeOf(name)) == side) {
      return homeOf(name);
    }
    List<Integer> others = nodesOf(side);
    return others.get(name / nodes % others.size());
  }

  @Override
  public String toString() {
    return nodes + ":" + names + ":" + hasVoters + ":" + preset.name();
  }
}
