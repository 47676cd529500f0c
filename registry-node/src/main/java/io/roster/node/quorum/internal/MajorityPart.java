package io.roster.node.quorum.internal;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Host;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.MajorityEffect;
import io.roster.node.quorum.internal.protocol.MajorityInput;
import io.roster.node.quorum.internal.protocol.MajorityMachine;
import io.roster.node.quorum.internal.protocol.MajorityMemory;
import io.roster.node.quorum.internal.protocol.MajorityMessage;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureStatus;
import io.roster.node.quorum.wire.MajorityCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs the {@link MajorityMachine}, on its own thread for the reason of {@link QuorumPart}. */
final class MajorityPart {
  private static final Logger LOG = Loggers.of(MajorityPart.class);
  private static final Duration WRITE_RETRY = Duration.ofSeconds(10);

  /** The messages that may wait for the disk. Older ones are dropped, as a network might. */
  static final int WAITING_MAX = 4_096;

  final Tenure tenure;

  /** See {@link Majority#onShareLocks}. */
  volatile Consumer<Runnable> shareLocks = Runnable::run;

  private final ProcessSystem system;
  private final Transport transport;
  private final Optional<MajorityFile> file;
  private final Part part;
  private final Host<MajorityInput, MajorityEffect> host;
  private final Queue<MajorityEffect.Send> waiting = EvictingQueue.create(WAITING_MAX);
  private final AtomicInteger unreadLists = new AtomicInteger();
  private @Nullable MajorityMemory unwritten;
  private @Nullable MajorityMemory onDisk;
  private MajorityInput.@Nullable Shared sharing;
  private CompletableFuture<Boolean> allWritten = CompletableFuture.completedFuture(true);
  private volatile MajorityEffect.Recovering recovering = MajorityEffect.Recovering.NONE;
  private volatile List<String> absent = List.of();

  MajorityPart(ProcessSystem system, Transport transport, Optional<MajorityFile> file) {
    this.system = system;
    this.transport = transport;
    this.file = file;
    tenure = Tenure.ofList(system);
    part = Part.start(system, "majority");
    var memory = file.flatMap(MajorityFile::read);
    onDisk = memory.orElse(null);
    var machine = new MajorityMachine(system.node(), memory, part.nowNanos());
    host = new Host<>(machine, part, this::perform);
  }

  /** Call it before the transport has links. */
  void start() {
    tenure.runBy(part, () -> host.send(new MajorityInput.Leave()));
    host.send(new MajorityInput.Start());
    transport.onFrames(Feature.MAJORITY, this::receive);
    transport.onLinks(
        Transport.LinkListener.of(
            peer -> host.send(new MajorityInput.LinkUp(peer, knowsLists(transport, peer))),
            peer -> host.send(new MajorityInput.LinkDown(peer))));
  }

  /** Replies to each peer that this node has voters, so that none waits for it. */
  static void abstain(Transport transport) {
    var reply = new MajorityMessage.Abstain();
    transport.onFrames(
        Feature.MAJORITY, (from, _) -> send(transport, new MajorityEffect.Send(from, reply)));
  }

  private static boolean knowsLists(Transport transport, NodeId peer) {
    return ClusterFeature.MAJORITY_LIST.isIn(transport.protocol(peer.name()));
  }

  void send(MajorityInput input) {
    host.send(input);
  }

  List<String> absent() {
    return absent;
  }

  Map<NodeName, Duration> recovering() {
    return Maps.transformValues(
        recovering.untilNanos(), it -> Duration.ofNanos(Math.max(0, it - part.nowNanos())));
  }

  OptionalInt waitId() {
    return recovering.waitId();
  }

  long fullWaits() {
    return recovering.fullWaits();
  }

  void storeLockTtl(long nanos, Runnable onStored) {
    part.execute(
        () -> {
          host.handle(new MajorityInput.LockTtl(nanos));
          var _ = allWritten.thenRun(onStored);
        });
  }

  private void receive(NodeId from, Frame frame) {
    try {
      MajorityCodec.decode(system.node(), frame.payload()).ifPresent(it -> receive(from, it));
    } catch (WireException e) {
      LOG.warn("node {}: {}", from, e.getMessage());
    }
  }

  private void receive(NodeId from, MajorityMessage message) {
    host.send(new MajorityInput.Received(from, message));
    if (message instanceof MajorityMessage.Hello hello
        && hello.known().filter(it -> !it.list().names().equals(tenure.list())).isPresent()) {
      unreadLists.incrementAndGet();
      part.execute(unreadLists::decrementAndGet);
    }
  }

  boolean hasUnreadList() {
    return unreadLists.get() > 0;
  }

  private void perform(MajorityEffect effect) {
    switch (effect) {
      case MajorityEffect.Store(var memory) -> file.ifPresent(it -> write(it, memory));
      case MajorityEffect.Send send when needsDisk(send.message()) -> waiting.add(send);
      case MajorityEffect.Send send -> send(transport, send);
      case MajorityEffect.Absent(var nodes) -> {
        absent = nodes;
        tenure.tellListeners();
      }
      case MajorityEffect.Recovering next -> recovering = next;
      case MajorityEffect.ShareLocks(var then) -> {
        sharing = then;
        shareLocksIfWritten();
      }
      case MajorityEffect.Left() -> {
        var _ = allWritten.thenRun(() -> tenure.perform(new TenureEffect.Left()));
      }
      case MajorityEffect.OfLease(var ofLease) -> {
        if (ofLease instanceof TenureEffect.Publish(var status)) {
          log(tenure.status(), status);
        }
        tenure.perform(ofLease); // the listeners end their own processes
      }
    }
  }

  /** A poll promises nothing, and a grant only the list. So a slow disk need not cost a lease. */
  private boolean needsDisk(MajorityMessage message) {
    return unwritten != null
        && !(message instanceof MajorityMessage.Poll)
        && !(message instanceof MajorityMessage.OfLease
            && onDisk != null
            && unwritten.hasListOf(onDisk));
  }

  private static void send(Transport transport, MajorityEffect.Send send) {
    // The link may lead to another incarnation by now, of another release.
    if (knowsLists(transport, send.to())) {
      var frame = new Frame(Feature.MAJORITY, MajorityCodec.encode(send.to(), send.message()));
      var _ = transport.sendOrBreak(send.to().name(), Lane.control(), frame);
    }
  }

  private void write(MajorityFile to, MajorityMemory memory) {
    unwritten = memory;
    allWritten = allWritten.isDone() ? new CompletableFuture<>() : allWritten;
    var _ = to.write(memory).thenAcceptAsync(isSaved -> written(to, memory, isSaved), part);
  }

  private void written(MajorityFile to, MajorityMemory memory, boolean isSaved) {
    if (!memory.equals(unwritten)) {
      return;
    }
    if (isSaved) {
      unwritten = null;
      onDisk = memory;
      allWritten.complete(true);
      waiting.forEach(it -> send(transport, it));
      waiting.clear();
      shareLocksIfWritten();
    } else {
      part.after(WRITE_RETRY, () -> Optional.ofNullable(unwritten).ifPresent(it -> write(to, it)));
    }
  }

  /** The messages that announce the list wait for the disk, and must go first. */
  private void shareLocksIfWritten() {
    MajorityInput.Shared then = sharing;
    if (then != null && unwritten == null) {
      sharing = null;
      shareLocks.accept(() -> host.send(then));
    }
  }

  private void log(TenureStatus before, TenureStatus now) {
    if (!before.voters().equals(now.voters())) {
      LOG.debug("{}: the majority list is {}", system.node(), now.voters());
    }
    if (before.isHeld() && !now.isHeld() && !tenure.isLeaving) {
      LOG.warn("{}: lost the majority of the list {}", system.node(), now.voters());
    } else if (now.isHeld() && !before.isHeld()) {
      LOG.info("{}: has the majority of the list {}", system.node(), now.voters());
    }
  }
}
