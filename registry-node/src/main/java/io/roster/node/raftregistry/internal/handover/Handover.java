package io.roster.node.raftregistry.internal.handover;

import static io.roster.node.quorum.internal.protocol.HandoverStage.AWAITS_LOG;
import static io.roster.node.quorum.internal.protocol.HandoverStage.DEFAULT_MODE;
import static io.roster.node.quorum.internal.protocol.HandoverStage.EMPTY;
import static io.roster.node.quorum.internal.protocol.HandoverStage.IMPORTS_OWN;
import static io.roster.node.quorum.internal.protocol.HandoverStage.ON_LOG;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.engine.EngineSwitch;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.TableEngine;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.quorum.internal.Tenure;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.node.quorum.wire.HandoverCodec;
import io.roster.node.quorum.wire.VoterFrame;
import io.roster.node.raftregistry.internal.LogVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Moves a node from the {@link TableEngine} to the voters' log, which it never leaves, and passes
 * each input to the engine that is in charge. It runs on the names thread. {@code
 * docs/contributors/internals/raft-registry.md} specifies it.
 */
public final class Handover implements NameEngine {
  private static final Logger LOG = Loggers.of(Handover.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Setup setup;
  private final NamesContext context;
  private final TableEngine table;
  private final Tenure configured;
  private final long startNanos;
  private final PeerStages peers = new PeerStages();
  private volatile HandoverStage stage;
  private volatile Transport.FrameListener frames = (_, _) -> {};
  private volatile @Nullable LogSide side;
  private volatile @Nullable LeasesSwitch leases;
  private @Nullable NodeImport running;
  private TenureEffect.@Nullable Held held;
  private boolean hasEverHeld;
  private boolean hasMetDefaultMode;
  private boolean hasSeenMove;
  private Consumer<HandoverStage> onStage = _ -> {};

  /** A first founding waits while it {@code awaitsLinks}. */
  public record Setup(
      NodeOptions options, Optional<LogFolder> folder, BooleanSupplier awaitsLinks) {}

  /** Create it before the names start. */
  public Handover(NamesContext context, TableEngine table, Setup setup) {
    this.context = context;
    this.table = table;
    this.setup = setup;
    configured = Tenure.of(context.system);
    startNanos = context.part.nowNanos();
    stage = configured.isEnabled() ? EMPTY : DEFAULT_MODE;
  }

  /** For the command line and tests, which have only a {@code RosterNode}. */
  public static Handover of(ProcessSystem system) {
    return ProcessRuntime.of(system).nodeExtension(Handover.class);
  }

  @Override
  public Transport.FrameListener start(Transport.FrameListener next) {
    var _ = context.system.extension(Handover.class, () -> this);
    Consumer<NodeId> linkUp = peer -> context.part.execute(() -> linkUp(peer));
    context.transport.onLinks(
        Transport.LinkListener.of(
            linkUp, peer -> context.part.execute(() -> peers.linked.remove(peer))));
    context.transport.peers().forEach(linkUp);
    frames = table.start(next);
    if (configured.isEnabled()) {
      var _ = startLog(configured);
    } else {
      context.part.execute(table::run);
    }
    return this::receive;
  }

  public LeaseEngine.Front startLeases(LeaseEngine.Ports ofLeases, LeaseEngine.DefaultMode first) {
    var started = new LeasesSwitch(ofLeases, first, context.part, this::mayServe);
    if (!configured.isEnabled()) {
      started.thread.execute(started.inputs::start);
    }
    leases = started;
    return started;
  }

  /** The default mode would grant the names of a used log again, and deny its leases. */
  private boolean mayServe() {
    return !configured.isEnabled()
        || (configured.isHeld() && (stage != DEFAULT_MODE || status().isCertainlyUnused()));
  }

  private LogStatus status() {
    return requireNonNull(side).log().status();
  }

  private LogSide startLog(Tenure tenure) {
    var started = new LogSide(setup, tenure, context, this);
    side = started;
    frames = started.start(frames);
    context.part.execute(this::tick);
    return started;
  }

  private void receive(NodeId from, Frame frame) {
    if (VoterFrame.HANDOVER.matches(frame.payload())) {
      try {
        HandoverCodec.Progress progress = HandoverCodec.decode(frame.payload());
        context.part.execute(() -> heard(from, progress));
      } catch (WireException e) {
        LOG.warn("node {}: {}", from, e.getMessage());
      }
    } else {
      frames.onFrame(from, frame);
    }
  }

  private void heard(NodeId from, HandoverCodec.Progress progress) {
    if (side == null && DEFAULT_MODE.isBefore(progress.stage())) {
      LOG.warn(
          "{}: has no --quorum, and follows the voters {} until it stops",
          context.system.node(),
          progress.voters());
      LogSide adopted = startLog(Tenure.adopted(context.system, progress.voters()));
      var _ = adopted.view().apart();
      peers.members.forEach(it -> adopted.registry.handle(new NamesInput.MemberUp(it)));
    }
    if (side != null && stage != ON_LOG) {
      peers.heard(from, progress.stage());
      hasSeenMove |= !progress.stage().hasNothingToImport() && progress.stage() != ON_LOG;
      review();
    } else if (progress.stage() != ON_LOG) {
      announce(from);
    }
  }

  private void linkUp(NodeId peer) {
    peers.linked.add(peer);
    announce(peer);
  }

  @Override
  public void handle(NamesInput.Common input) {
    if (input instanceof NamesInput.Received(NodeId from, NamesMessage.Digest _)) {
      metDefaultMode(from);
    }
    if (stage == ON_LOG) {
      toLog(input);
    } else if (follow(input)) {
      table.handle(input);
    }
  }

  /** Returns whether the name table needs the input too. */
  private boolean follow(NamesInput.Common input) {
    switch (input) {
      case NamesInput.MemberUp(NodeId member) -> {
        peers.members.add(member);
        toLog(input);
      }
      case NamesInput.MemberDown(NodeId member) -> {
        peers.members.remove(member);
        toLog(input);
      }
      case NamesInput.Received(_, NamesMessage.Digest _) -> toLog(input);
      case NamesInput.Received(_, NamesMessage.OfLog _) -> {
        toLog(input);
        return false;
      }
      case NamesInput.Register it
          when isInDefaultMode()
              && !mayServe()
              && !requireNonNull(leases).isProcessOfLease(it.pid()) -> {
        table.refuse(it, NodeCondition.NO_QUORUM);
        return false;
      }
      default -> {}
    }
    return true;
  }

  private void toLog(NamesInput.Common input) {
    if (side != null) {
      side.registry.handle(input);
    }
  }

  void quorumHeld(TenureEffect.Held next) {
    if (stage == ON_LOG) {
      requireNonNull(side).registry.quorumHeld(next);
      return;
    }
    held = next;
    hasEverHeld = true;
    if (!stage.hasNothingToImport()) {
      context.replica.table.doubts.renewed(next.untilNanos(), next.otherHolders());
    }
    context.part.execute(this::review);
  }

  void quorumLost() {
    if (stage == ON_LOG) {
      requireNonNull(side).registry.quorumLost();
      return;
    }
    held = null;
    context.replica.table.doubts.quorumLost();
    Optional.ofNullable(running).ifPresent(NodeImport::quorumLost);
  }

  void ownersEnded() {
    if (stage == ON_LOG) {
      requireNonNull(side).registry.ownersEnded();
    }
  }

  private void metDefaultMode(NodeId peer) {
    if (stage == ON_LOG) {
      announce(peer);
    } else if (stage == EMPTY) {
      hasMetDefaultMode = true;
      review();
    }
  }

  /**
   * The first voter to restart has no majority to ask, but it serves nothing without the quorum.
   */
  private void joinDefaultMode(LeasesSwitch ofLeases) {
    NodeName self = context.system.node().name();
    boolean hasReadDisk = !configured.list().contains(self) || status().copies().containsKey(self);
    if (hasReadDisk && (!hasEverHeld || status().isCertainlyUnused())) {
      LOG.info(
          "{}: decides names without the voters until all nodes have --quorum",
          context.system.node());
      var _ = requireNonNull(side).view().apart();
      enter(DEFAULT_MODE);
      table.run();
      ofLeases.inputs.start();
    }
  }

  private boolean hasLogBegun() {
    return requireNonNull(side).view().isUsed()
        || status().isUsed()
        || peers.anyHasReached(AWAITS_LOG);
  }

  private void tick() {
    if (stage != ON_LOG) {
      context.part.after(TICK, this::tick);
      peers.linked.forEach(this::announce);
      String reason = EngineSwitch.MOVING + obstacle();
      table.failLate(context.part.nowNanos(), reason);
      Optional.ofNullable(leases)
          .ifPresent(it -> it.thread.execute(() -> it.inputs.failLate(reason)));
      review();
    }
  }

  private String obstacle() {
    if (status().leader().isEmpty()) {
      return ", but " + status().obstacle();
    }
    List<NodeName> slowest = peers.slowest();
    return slowest.isEmpty() || stage == IMPORTS_OWN ? "" : ", and waits for " + slowest;
  }

  void review() {
    LeasesSwitch ofLeases = leases;
    if (stage == ON_LOG || ofLeases == null) {
      return;
    }
    LogSide log = requireNonNull(side);
    boolean holds = held != null && context.part.nowNanos() < held.untilNanos();
    // A node that still decides names alone announces no stage, and its first digest takes a while.
    boolean hasMetOthers =
        peers.areAllHeard()
            || context.part.nowNanos() - startNanos >= TenureTiming.EXPIRY.toNanos();
    boolean mayBegin =
        holds && hasMetOthers && configured.list().contains(context.system.node().name());
    peers.forgetGone(it -> held == null || held.otherHolders().contains(it));
    if (stage == EMPTY && hasLogBegun()) {
      enter(AWAITS_LOG);
    }
    if (stage == EMPTY && hasMetDefaultMode) {
      joinDefaultMode(ofLeases);
    } else if (stage.hasNothingToImport()) {
      if (peers.maySkipImport(mayBegin, log.view().isUsed())) {
        moveToLog(log, ofLeases);
      }
    } else if (stage == DEFAULT_MODE) {
      if (hasLogBegun()
          || !configured.isEnabled()
          || (mayBegin && peers.allHaveVoters() && status().leader().isPresent())) {
        stopDefaultMode(log, ofLeases);
      }
    } else if (running != null) {
      HandoverStage reached = running.proceed(holds);
      if (reached == ON_LOG) {
        running.finish(ofLeases, context::perform);
        running = null;
        LOG.info("{}: has moved its names and leases to the voters' log", context.system.node());
        moveToLog(log, ofLeases);
      } else if (reached != stage) {
        enter(reached);
      }
    }
  }

  /** The leases stop first, because they change the name table. */
  private void stopDefaultMode(LogSide log, LeasesSwitch ofLeases) {
    hasSeenMove = true;
    enter(IMPORTS_OWN);
    Consumer<LeasesSwitch.Remains> stopNames =
        remains -> {
          table.stop(remains.processes());
          running =
              new NodeImport(
                  new ImportCommands(
                      context.system.node(),
                      context.replica.table,
                      remains,
                      table::isTakenOverLate),
                  log,
                  peers,
                  this::review);
          review();
        };
    ofLeases.thread.execute(
        () -> {
          LeasesSwitch.Remains remains = ofLeases.stop();
          context.part.execute(() -> stopNames.accept(remains));
        });
  }

  private void moveToLog(LogSide log, LeasesSwitch ofLeases) {
    enter(ON_LOG);
    Optional.ofNullable(held).ifPresent(log.registry::quorumHeld);
    table.continueOn(log.registry);
    ofLeases.continueOn(log.registry);
  }

  private void enter(HandoverStage next) {
    stage = next;
    onStage.accept(next);
    peers.linked.forEach(this::announce);
  }

  private void announce(NodeId to) {
    if (side != null) {
      ByteString bytes =
          HandoverCodec.encode(new HandoverCodec.Progress(stage, side.tenure.voters()));
      var _ = context.transport.send(to.name(), Lane.control(), new Frame(Feature.NAMES, bytes));
    }
  }

  /** Adds a listener for the present stage and all later ones. Thread-safe. */
  public void onStage(Consumer<HandoverStage> listener) {
    context.part.execute(
        () -> {
          onStage = onStage.andThen(listener);
          listener.accept(stage);
        });
  }

  /** Whether the name table and the name store decide. Thread-safe. */
  boolean isInDefaultMode() {
    return stage == DEFAULT_MODE;
  }

  /**
   * The names that local processes have registered, or empty while the node changes its engine.
   * Thread-safe. The stream reads copies, so it takes none of the names thread's time.
   */
  public CompletableFuture<Optional<Stream<ProcessName>>> namesOf(List<Pid> pids) {
    return CompletableFuture.supplyAsync(
        () -> {
          if (stage != ON_LOG && stage != DEFAULT_MODE) {
            return Optional.empty();
          }
          Function<Pid, NameSet> index =
              stage == ON_LOG ? requireNonNull(side).registry::namesOf : table::namesOf;
          var copies = pids.stream().map(it -> index.apply(it).stream()).toList();
          return Optional.of(copies.stream().flatMap(it -> it));
        },
        context.part);
  }

  @Override
  public void catchUp(Duration timeout, Consumer<Boolean> then) {
    NameEngine engine = stage == ON_LOG ? requireNonNull(side).registry : table;
    engine.catchUp(timeout, then);
  }

  @Override
  public void catchUpWithPeers(Duration timeout, Consumer<Boolean> then) {
    if (isInDefaultMode()) {
      table.catchUpWithPeers(timeout, then);
    } else {
      NameEngine.super.catchUpWithPeers(timeout, then);
    }
  }

  @Override
  public void find(StoreOperation find, Consumer<StoreAnswer> done) {
    if (isInDefaultMode()) {
      table.find(find, done);
    } else {
      NameEngine.super.find(find, done);
    }
  }

  /** While it is starting, a node that leads the voters lets no lease expire. Thread-safe. */
  public void setStarting(boolean isStarting) {
    Optional.ofNullable(side).ifPresent(it -> it.registry.setStarting(isStarting));
  }

  /** Empty while no log decides. Thread-safe. */
  public Optional<LogStatus> logStatus() {
    return Optional.ofNullable(side).filter(_ -> !isInDefaultMode()).map(it -> it.log().status());
  }

  /** Empty until the node has moved to the log. Thread-safe. */
  public Optional<LogVersion> logVersion() {
    return Optional.ofNullable(side).filter(_ -> stage == ON_LOG).map(it -> it.registry.version);
  }

  /** Calls the listener on the names thread, once the node has moved to the log. Thread-safe. */
  public void onLog(Consumer<LogVersion> listener) {
    onStage(_ -> logVersion().ifPresent(listener));
  }

  /**
   * Like {@link #onLog}, but not if the log has replaced a running cluster without voters. That
   * cluster may have run an older release, which the last node to restart has never met.
   */
  public void onLogWithoutMove(Consumer<LogVersion> listener) {
    onStage(_ -> logVersion().filter(_ -> !hasSeenMove).ifPresent(listener));
  }

  /** Gives up this node's part in decisions, while it still has links. Thread-safe. */
  public CompletableFuture<Boolean> leave() {
    LogSide log = side;
    if (log == null) {
      return CompletableFuture.completedFuture(true);
    }
    return configured.isEnabled()
        ? log.registry.leave()
        : log.tenure.leave().thenCompose(_ -> log.registry.leave());
  }
}
