package io.roster.testkit.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.QueryPolicy;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.roster.testkit.sim.SimScheduler;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** One voter from its start to its crash. */
final class SimRaftHost implements Transport {
  final VoterId id;
  final SimRaftDisk disk;
  final SimScheduler scheduler;
  final RaftHistory.Replica replica;
  final RaftNode node;
  private final RaftSim cluster;
  private final FirstCommit firstCommit = new FirstCommit();

  SimRaftHost(RaftSim cluster, VoterId id, SimRaftDisk disk) {
    this.cluster = cluster;
    this.id = id;
    this.disk = disk;
    scheduler = new SimScheduler(cluster.simulation, -cluster.simulation.nowNanos());
    replica = cluster.history.new Replica();
    var timing = new RaftTiming(scheduler);
    var builder =
        RaftNode.newBuilder()
            .setGroupId("voters")
            .setConfig(cluster.config)
            .setStore(disk)
            .setStateMachine(replica)
            .setTransport(this)
            .setExecutor(timing)
            .setClock(timing.withZone(ZoneOffset.UTC))
            .setRandom(RaftTiming.jitter(cluster.simulation.fork()));
    disk.recover(cluster.workarounds)
        .ifPresentOrElse(
            builder::setRestoredState,
            () -> builder.setLocalEndpoint(id).setInitialGroupMembers(cluster.founders));
    node = builder.build();
    var _ = node.start();
  }

  boolean isUp() {
    return !scheduler.isCrashed() && node.getStatus() != RaftNodeStatus.TERMINATED;
  }

  /** True also for a leader that has not yet heard of its successor. */
  boolean leads() {
    return isUp() && id.equals(node.getTerm().getLeaderEndpoint());
  }

  int term() {
    return node.getTerm().getTerm();
  }

  void crash() {
    scheduler.crash();
    disk.crash(cluster.simulation.random());
  }

  /** Returns whether the write has been confirmed by now. */
  BooleanSupplier write() {
    long value = cluster.history.newValue();
    return succeeded(
        node.<Integer>replicate(value)
            .thenAccept(reply -> cluster.history.wrote(value, reply.getResult())));
  }

  BooleanSupplier read() {
    int before = cluster.history.confirmed();
    return succeeded(
        node.<Integer>query(
                RaftHistory.READ, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
            .thenAccept(reply -> cluster.history.read(before, reply.getResult())));
  }

  BooleanSupplier change(MembershipChangeMode mode, RaftEndpoint member) {
    return succeeded(node.changeMembership(member, mode, node.getCommittedMembers().getLogIndex()));
  }

  void handOver(VoterId successor) {
    var _ = node.transferLeadership(successor);
  }

  void receive(RaftMessage message) {
    scheduler.deliver(
        () -> {
          if (message instanceof PreVoteResponse
              && message.getTerm() > term() + 1
              && cluster.workarounds.contains(Workaround.ADOPT_TERM_OF_REFUSAL)) {
            adoptTerm(message);
          }
          firstCommit
              .received(message, node.getEffectiveMembers().getVotingMembers())
              .forEach(node::handle);
        });
  }

  /** The API cannot set a term, but a vote request from an empty log does. */
  private void adoptTerm(RaftMessage refusal) {
    node.handle(
        new DefaultRaftModelFactory()
            .createVoteRequestBuilder()
            .setGroupId(refusal.getGroupId())
            .setSender(refusal.getSender())
            .setTerm(refusal.getTerm())
            .setSticky(false)
            .build());
  }

  @Override
  public void send(RaftEndpoint to, RaftMessage message) {
    if (message instanceof InstallSnapshotRequest chunk
        && !chunk.isSenderLeader()
        && cluster.workarounds.contains(Workaround.CHUNKS_ONLY_FROM_LEADER)) {
      return;
    }
    if (cluster.workarounds.contains(Workaround.MAJORITY_FOR_FIRST_COMMIT)) {
      firstCommit.sent(message);
    }
    cluster.send(new RaftSim.Frame(id, (VoterId) to, message));
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return true;
  }

  private static BooleanSupplier succeeded(Future<?> future) {
    return () -> future.state() == Future.State.SUCCESS;
  }
}
