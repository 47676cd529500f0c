package io.roster.testkit.quorum;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.net.internal.SplitMix;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.testkit.raft.LoggedFailures;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Nodes named a, b, c and so on, of which the first ones vote. A subclass connects them. */
abstract class SimCluster {
  static final long MILLI = 1_000_000;

  final Simulation simulation;
  final RandomGenerator random;
  final ProtocolLimits limits;
  final Owners owners = new Owners();

  /** The latest incarnation of each node, including crashed ones. */
  final List<SimQuorumNode> nodes = new ArrayList<>();

  /** The voters whose digests are wrong. Without one, different digests fail the run. */
  final List<NodeId> diverging = new ArrayList<>();

  /** Whether the wall clocks of the voters that start from now on differ by up to twelve days. */
  boolean hasSkew = true;

  /** The option of the nodes that start from now on. */
  Optional<Duration> longestLease = Optional.empty();

  /** Called when the lookups of a node begin to show another tenure. */
  BiConsumer<SimQuorumNode, Claim> onShown = (_, _) -> {};

  Consumer<Owners.Candidate> onRegistered = _ -> {};

  /** Called on the names thread, before it handles the input or performs the effect. */
  BiConsumer<SimQuorumNode, NamesInput> onInput = (_, _) -> {};

  BiConsumer<SimQuorumNode, NamesEffect> onEffect = (_, _) -> {};

  /** {@code voters} gives the number of voters that each node is configured with. */
  SimCluster(Simulation simulation, int size, IntUnaryOperator voters, ProtocolLimits limits) {
    this.simulation = simulation;
    this.limits = limits;
    random = simulation.fork();
    for (int i = 0; i < size; i++) {
      nodes.add(
          new SimQuorumNode(
              this, new NodeId(name(i), 1), firstNames(voters.applyAsInt(i)), new SimFolder()));
    }
  }

  /** Two seeds of three shrink most limits, each to at most eight times its least size. */
  static ProtocolLimits limitsOf(long seed) {
    var random = new SplittableRandom(SplitMix.next(seed));
    if (random.nextInt(3) == 0) {
      return ProtocolLimits.USUAL;
    }
    // Drawn in the order of use, because some usual sizes depend on the heap, and a run must not.
    var sizes = new HashMap<Long, Integer>();
    return (usual, least) ->
        sizes.computeIfAbsent(
            (long) usual << 32 | least,
            _ -> random.nextInt(5) == 0 ? usual : Math.min(usual, least << random.nextInt(4)));
  }

  static NodeName name(int index) {
    return new NodeName(Character.toString('a' + index));
  }

  private static Set<NodeName> firstNames(int count) {
    return new LinkedHashSet<>(IntStream.range(0, count).mapToObj(SimCluster::name).toList());
  }

  static int index(NodeId node) {
    return index(node.name());
  }

  static int index(NodeName node) {
    return node.value().charAt(0) - 'a';
  }

  /** The leader of the log, as the first running node sees it. */
  int leader() {
    SimQuorumNode witness = nodes.stream().filter(SimQuorumNode::isUp).findFirst().orElseThrow();
    return index(witness.log.orElseThrow().part().log().status().leader().orElseThrow());
  }

  /** Has this node hand over if it leads the log. */
  void makeFollower(int node) {
    nodes
        .get(node)
        .log
        .ifPresent(
            it -> {
              it.part().giveWay(true);
              simulation.runUntil(
                  "a follower",
                  Duration.ofSeconds(5),
                  () ->
                      it.part()
                          .log()
                          .status()
                          .leader()
                          .filter(name -> index(name) != node)
                          .isPresent());
              it.part().giveWay(false);
              simulation.runFor(Duration.ofMillis(100));
            });
  }

  /** The test needs the extension {@link LoggedFailures}. */
  void failOnLoggedExceptions() {
    LoggedFailures.reportTo(
        line ->
            after(
                0,
                () -> {
                  throw new AssertionError(line);
                }));
  }

  void after(long millis, Runnable action) {
    simulation.at(simulation.nowNanos() + millis * MILLI, action);
  }

  void every(long millis, Runnable action) {
    action.run();
    after(millis, () -> every(millis, action));
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Whether a request from outside the cluster gets through now. */
  boolean isReachable(int node) {
    return true;
  }

  /** Sends a frame over the link, if there is one. {@code bytes} is called only if it matters. */
  abstract void send(
      SimQuorumNode sender, NodeId to, IntSupplier bytes, Consumer<SimQuorumNode> deliver);

  abstract void submit(SimQuorumNode node, StoreOperation operation, Consumer<StoreAnswer> done);
}
