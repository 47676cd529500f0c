package io.roster.junit.application;

import io.roster.core.supervisor.RestartStrategy;
import io.roster.node.names.claim.Claim;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A random application, and the nodes on which it runs. */
record Blueprint(List<String> nodes, List<String> voters, List<Tree> trees) {

  static final List<String> WORKERS = List.of("w0", "w1", "w2");
  private static final String SERVER = "server-";

  /** A supervisor on each of {@code nodes}. It is dynamic if it has no strategy. */
  record Tree(Optional<RestartStrategy> strategy, List<String> nodes, List<Service> services) {}

  /**
   * A singleton that stands by for {@code name}.
   *
   * @param claims its further names and locks, in the order in which it takes them
   * @param trapsExits if so, it stops with the reason of an exit signal
   * @param isSupervised if not, it registers no name and ignores exit signals
   */
  record Service(
      String name, List<String> claims, boolean trapsExits, List<Tie> ties, boolean isSupervised) {
    boolean wants(String claim) {
      return name.equals(claim) || claims.contains(claim);
    }

    /** Its name and its claims. Without the majority, it gets no further than its first lock. */
    List<String> owned(boolean hasMajority) {
      return Stream.concat(Stream.of(name), claims.stream())
          .takeWhile(it -> hasMajority || !it.startsWith(Claim.LOCK_PREFIX))
          .toList();
    }
  }

  /** {@code target} is the name of a service, a worker or the server of a node. */
  record Tie(Kind kind, String target) {
    enum Kind {
      LINK,
      MONITOR_BY_PID,
      MONITOR_BY_NAME
    }
  }

  static Blueprint of(RandomGenerator random, boolean hasQuorum) {
    var nodes = List.of("a", "b", "c", "d", "e").subList(0, random.nextInt(3, 6));
    var strategies = new ArrayList<Optional<RestartStrategy>>(List.of(Optional.empty()));
    Stream.of(RestartStrategy.values()).map(Optional::of).forEach(strategies::add);
    Collections.shuffle(strategies, random);
    var targets = new ArrayList<String>();
    WORKERS.forEach(id -> targets.add(CountingWorker.TYPE.nameOf(id).value()));
    nodes.forEach(node -> targets.add(serverOf(node).name));
    var trees = new ArrayList<Tree>();
    for (var strategy : strategies) {
      var services = new ArrayList<Service>();
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        services.add(service("s" + trees.size() + services.size(), targets, random));
        targets.add(services.getLast().name);
      }
      var homes = random.nextBoolean() ? nodes : some(nodes, random.nextInt(1, 4), random);
      trees.add(new Tree(strategy, homes, services));
    }
    var voters = random.nextBoolean() ? nodes : nodes.subList(0, 3);
    return new Blueprint(nodes, hasQuorum ? voters : List.of(), trees);
  }

  private static Service service(String name, List<String> targets, RandomGenerator random) {
    String lock = Claim.LOCK_PREFIX + name;
    var claims = List.of(name + "-x", name + "-y", lock + "-x", lock + "-y");
    var kinds = List.of(Tie.Kind.values());
    var byPid = List.of(Tie.Kind.LINK, Tie.Kind.MONITOR_BY_PID);
    return new Service(
        name,
        some(claims, random.nextInt(4), random),
        random.nextInt(4) == 0,
        some(targets, random.nextInt(6), random).stream()
            .map(it -> new Tie(any(it.startsWith(SERVER) ? byPid : kinds, random), it))
            .toList(),
        true);
  }

  /** It has no supervisor, so its links see the reason of the node's stop. */
  static Service serverOf(String node) {
    return new Service(SERVER + node, List.of(), true, List.of(), false);
  }

  static <T> List<T> some(List<T> all, int count, RandomGenerator random) {
    var shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, random);
    return List.copyOf(shuffled.subList(0, count));
  }

  static <T> T any(List<T> all, RandomGenerator random) {
    return all.get(random.nextInt(all.size()));
  }

  List<Service> services() {
    return trees.stream().flatMap(it -> it.services.stream()).toList();
  }

  /** Whether a side with these nodes may own names. */
  boolean mayOwn(List<String> side) {
    return voters.isEmpty() || 2 * side.stream().filter(voters::contains).count() > voters.size();
  }

  @Override
  public String toString() {
    var text = new StringJoiner("\n").add("nodes " + nodes + ", voters " + voters);
    for (Tree tree : trees) {
      text.add(tree.strategy.map(Enum::name).orElse("dynamic") + " on " + tree.nodes);
      tree.services.forEach(it -> text.add("  " + it));
    }
    return text.toString();
  }
}
