package io.roster.testkit.raft;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.log.internal.host.LogPart;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.voter.VoterContext;
import io.roster.node.log.wire.LogCodec;
import io.roster.testkit.sim.SimScheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One node from its start to its crash. */
final class SimLogNode implements Transport {
  final NodeName name;
  final SimFolder disk;
  final LedgerView view;
  final LogPart part;
  final SimScheduler viewThread;
  final SimDiskThread voterThread;
  final FrameListener frames;
  final Set<NodeId> linked = new LinkedHashSet<>();
  LinkListener links = LinkListener.of(_ -> {}, _ -> {});

  /** The last one that it has sent. */
  Status status = Status.unusable(List.of(), "");

  Duration syncTime = Duration.ZERO;
  Duration loadTime = Duration.ZERO;
  Duration chunkTime = Duration.ZERO;
  Runnable beforeSync = () -> {};
  Runnable afterRewrite = () -> {};
  UnaryOperator<Status> announces = it -> it;
  double fill;
  long receivedBytes;
  private final RaftSim cluster;
  private final NodeId id;
  private @Nullable Ledger ledger;

  SimLogNode(RaftSim cluster, NodeId id, SimFolder disk) {
    this.cluster = cluster;
    this.id = id;
    this.disk = disk;
    name = id.name();
    view = new LedgerView(cluster.history);
    viewThread = new SimScheduler(cluster.simulation, -cluster.simulation.nowNanos());
    voterThread = new SimDiskThread(cluster.simulation);
    LogFolder folder = new HookedFolder(disk, this::sync, () -> afterRewrite.run());
    var context =
        new VoterContext(
            id,
            "sim",
            cluster.named,
            Optional.of(folder),
            this::newState,
            voterThread,
            cluster.simulation.fork(),
            cluster.snapshotEntries,
            RaftSim.DOUBT,
            () -> false);
    part = new LogPart(context, this, viewThread, view);
    frames = part.start((_, _) -> {});
  }

  private LogState newState() {
    voterThread.spend(loadTime);
    ledger = new Ledger(cluster, () -> voterThread.spend(chunkTime));
    return ledger;
  }

  Ledger ledger() {
    return Objects.requireNonNull(ledger);
  }

  private void sync() {
    beforeSync.run();
    voterThread.spend(syncTime);
  }

  boolean isUp() {
    return !viewThread.isCrashed();
  }

  /** True also for a leader that has not yet heard of its successor. */
  boolean leads() {
    return isUp() && status.leads();
  }

  VoterDisk stored() {
    return status.disk().orElseThrow();
  }

  LogStatus sees() {
    return part.log().status();
  }

  /** A power cut, so the peers' links stay up. */
  void crash() {
    if (isUp()) {
      viewThread.crash();
      voterThread.base.crash();
      disk.powerCut(cluster.simulation.random());
      disk.failAfter(Long.MAX_VALUE);
    }
  }

  /** Lasts until the returned action runs. */
  Runnable pause() {
    var threads = List.of(viewThread, voterThread.base);
    threads.forEach(SimScheduler::pause);
    return () -> threads.forEach(SimScheduler::resume);
  }

  CompletableFuture<LogOutcome> write() {
    return write(Long.BYTES, RaftSim.PATIENCE);
  }

  CompletableFuture<LogOutcome> write(int bytes, Duration timeout) {
    long number = ++cluster.history.lastNumber;
    var outcome = new CompletableFuture<LogOutcome>();
    var check = view.checkWrite(id, number).andThen(outcome::complete);
    viewThread.execute(() -> part.log().propose(Ledger.bytes(number, bytes), timeout, check));
    return outcome;
  }

  CompletableFuture<LogOutcome> propose(ByteString command) {
    var outcome = new CompletableFuture<LogOutcome>();
    viewThread.execute(() -> part.log().propose(command, RaftSim.PATIENCE, outcome::complete));
    return outcome;
  }

  CompletableFuture<LogOutcome> read() {
    var outcome = new CompletableFuture<LogOutcome>();
    viewThread.execute(
        () -> part.log().barrier(RaftSim.PATIENCE, view.checkBarrier().andThen(outcome::complete)));
    return outcome;
  }

  @Override
  public NodeId self() {
    return id;
  }

  @Override
  public Set<NodeId> peers() {
    return linked;
  }

  @Override
  public double fill(NodeName peer, Lane lane) {
    return fill;
  }

  @Override
  public Sent send(NodeName peer, Lane lane, Frame frame) {
    LogMessage message;
    try {
      message = LogCodec.decode(frame.payload());
    } catch (WireException e) {
      throw new AssertionError(e);
    }
    if (message instanceof Status sent) {
      status = sent;
      cluster.checkDigests(sent);
      Status changed = announces.apply(sent);
      if (!changed.equals(sent)) {
        return post(peer, new Frame(frame.feature(), LogCodec.encode(changed)), changed);
      }
    }
    return post(peer, frame, message);
  }

  private Sent post(NodeName peer, Frame frame, LogMessage message) {
    SimLogNode to = cluster.nodes.get(peer);
    if (to != null) {
      cluster.simulation.after(
          voterThread.ahead(), () -> cluster.send(new RaftSim.Packet(this, to, frame, message)));
    }
    return new Sent.Queued();
  }

  @Override
  public void onFrames(Feature feature, FrameListener listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void onLinks(LinkListener listener) {
    links = listener;
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
