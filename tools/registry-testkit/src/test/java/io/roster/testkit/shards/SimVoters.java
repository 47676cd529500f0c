package io.roster.testkit.shards;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.side.Voters;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A model of one node's lease. The nodes that the cluster has started with vote. A majority list
 * has an odd number of them.
 */
final class SimVoters implements Voters {

  private final SimShardNode node;
  private Duration renewed = Duration.ofDays(-1);

  SimVoters(SimShardNode node) {
    this.node = node;
    node.execute(this::renew);
  }

  private void renew() {
    Set<NodeId> reached =
        node.world.nodes().stream()
            .filter(other -> other.side == node.side && !other.isPaused())
            .map(other -> other.id)
            .collect(Collectors.toSet());
    renewed = isMajority(reached) ? node.world.simulation.now() : renewed;
    node.world.simulation.after(TenureTiming.RENEW, () -> node.execute(this::renew));
  }

  private int size() {
    int nodes = node.world.plan.nodes();
    return areConfigured() ? nodes : (nodes - 1) / 2 * 2 + 1;
  }

  private boolean isYoungerThan(Duration age) {
    return node.world.simulation.now().minus(renewed).compareTo(age) < 0;
  }

  @Override
  public boolean areConfigured() {
    return node.world.plan.hasQuorum();
  }

  @Override
  public Optional<String> refusal() {
    return isHeld() ? Optional.empty() : Optional.of("it has no quorum");
  }

  @Override
  public boolean isHeld() {
    return isYoungerThan(TenureTiming.HOLD);
  }

  @Override
  public boolean isMajority(Set<NodeId> nodes) {
    int voters = size();
    return 2 * nodes.stream().filter(it -> it.name().value().charAt(0) < 'a' + voters).count()
        > voters;
  }

  @Override
  public Set<NodeName> list() {
    return IntStream.range(0, size())
        .mapToObj(i -> new NodeName(Character.toString('a' + i)))
        .collect(Collectors.toSet());
  }

  @Override
  public Set<NodeId> otherHolders() {
    return node.world.incarnations().stream()
        .filter(it -> !it.equals(node.id) && mayHoldQuorum(it))
        .collect(Collectors.toSet());
  }

  @Override
  public boolean mayHoldQuorum(NodeId other) {
    return !isHeld()
        || node.world.node(other).voters.orElseThrow().isYoungerThan(TenureTiming.EXPIRY);
  }
}
