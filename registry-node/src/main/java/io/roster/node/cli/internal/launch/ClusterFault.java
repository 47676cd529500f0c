package io.roster.node.cli.internal.launch;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** What a subcommand of {@code roster cluster} does to the nodes. */
sealed interface ClusterFault {

  /** Each node is on exactly one side. */
  record Split(List<List<String>> sides) implements ClusterFault {}

  record Heal() implements ClusterFault {}

  record Kill(String node) implements ClusterFault {}

  record Pause(String node) implements ClusterFault {}

  record Resume(String node) implements ClusterFault {}

  /** Throws {@link IllegalArgumentException} if the arguments do not fit the cluster's nodes. */
  static ClusterFault parse(String verb, List<String> arguments, List<String> nodes) {
    String node = String.join(" ", arguments);
    return switch (verb) {
      case "split" -> split(arguments, nodes);
      case "heal" -> new Heal();
      case "kill" -> new Kill(known(node, nodes));
      case "pause" -> new Pause(known(node, nodes));
      case "resume" -> new Resume(known(node, nodes));
      default -> throw new IllegalArgumentException("expected a fault, got: " + verb);
    };
  }

  private static Split split(List<String> arguments, List<String> nodes) {
    var sides = new ArrayList<List<String>>();
    var seen = new HashSet<String>();
    for (String argument : arguments) {
      List<String> side = Splitter.on(',').trimResults().splitToStream(argument).sorted().toList();
      for (String node : side) {
        checkArgument(seen.add(known(node, nodes)), "expected each node once, got: %s twice", node);
      }
      sides.add(side);
    }
    if (seen.size() < nodes.size()) {
      sides.add(nodes.stream().filter(it -> !seen.contains(it)).toList());
    }
    checkArgument(sides.size() > 1, "expected two or more sides, such as 'a,b c', got: one");
    return new Split(sides);
  }

  private static String known(String node, List<String> nodes) {
    checkArgument(
        nodes.contains(node),
        "expected one of the nodes %s, got: \"%s\"",
        String.join(", ", nodes),
        node);
    return node;
  }

  default String headline() {
    return switch (this) {
      case Split(var sides) ->
          "split " + String.join(" from ", sides.stream().map(it -> String.join(",", it)).toList());
      case Heal() -> "healed the network";
      case Kill(String node) -> "killed " + node;
      case Pause(String node) -> "paused " + node;
      case Resume(String node) -> "resumed " + node;
    };
  }
}
