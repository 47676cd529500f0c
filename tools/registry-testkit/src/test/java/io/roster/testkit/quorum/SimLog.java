package io.roster.testkit.quorum;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.log.internal.host.LogPart;
import io.roster.node.log.internal.voter.VoterContext;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.raftregistry.internal.RaftRegistry;
import io.roster.node.raftregistry.internal.state.RegistryState;
import io.roster.testkit.raft.HookedFolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The host of one simulated node's {@link RaftRegistry} and {@link LogPart}. */
final class SimLog implements Transport {

  final RaftRegistry registry;

  /** Runs before each sync of the disk. */
  Runnable beforeSync = () -> {};

  private final SimCluster cluster;
  private final SimQuorumNode node;
  private final Set<NodeId> linked = new LinkedHashSet<>();
  private final List<LinkListener> listeners = new ArrayList<>();
  private final FrameListener frames;
  private @Nullable LogPart part;

  SimLog(SimCluster cluster, SimQuorumNode node, NameEngine.Ports ports, Scheduler voterThread) {
    this.cluster = cluster;
    this.node = node;
    LogFolder folder = new HookedFolder(node.disk, () -> beforeSync.run(), () -> {});
    Optional<Duration> longestLease = cluster.longestLease;
    var context =
        new VoterContext(
            node.id,
            "sim",
            List.copyOf(node.voters),
            Optional.of(folder),
            () ->
                new WatchedState(
                    new RegistryState(longestLease),
                    cluster.owners,
                    () -> cluster.diverging.contains(node.id)),
            voterThread,
            cluster.simulation.fork(),
            cluster.limits.of(1 << 15, 30),
            RegistryState.waitForSuccessor(longestLease),
            () -> false);
    var setup =
        new RaftRegistry.Setup(
            node.id,
            node.clock,
            new NameBudget(node.id, ports.part(), 1L << 32),
            view -> part = new LogPart(context, this, ports.part(), view));
    registry = new RaftRegistry(setup, ports);
    frames = registry.start((_, _) -> {});
    registry.setStarting(true);
  }

  LogPart part() {
    return requireNonNull(part);
  }

  void setLink(NodeId peer, boolean isUp) {
    if (isUp && linked.add(peer)) {
      listeners.forEach(it -> it.onUp(peer));
    } else if (!isUp && linked.remove(peer)) {
      listeners.forEach(it -> it.onDown(peer));
    }
  }

  @Override
  public NodeId self() {
    return node.id;
  }

  @Override
  public Set<NodeId> peers() {
    return linked;
  }

  @Override
  public Sent send(NodeName peer, Lane lane, Frame frame) {
    if (cluster.diverging.isEmpty()
        && part().log().status().voters().stream().anyMatch(LogStatus.Seat::differs)) {
      // In an event of its own, because a voter catches everything.
      cluster.simulation.after(
          Duration.ZERO,
          () -> {
            throw new AssertionError(node.id + " sees voters whose digests differ");
          });
    }
    for (NodeId to : linked) {
      // A task goes on after a power cut in its sync.
      if (to.name().equals(peer) && node.isUp()) {
        cluster.send(
            node,
            to,
            frame.payload()::size,
            it -> it.log.ifPresent(log -> log.frames.onFrame(node.id, frame)));
        return new Sent.Queued();
      }
    }
    return new Sent.NotConnected();
  }

  @Override
  public void onFrames(Feature feature, FrameListener listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void onLinks(LinkListener listener) {
    listeners.add(listener);
  }
}
