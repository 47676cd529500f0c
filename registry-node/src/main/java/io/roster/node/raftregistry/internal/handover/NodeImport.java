package io.roster.node.raftregistry.internal.handover;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.time.HybridClock;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.state.RegistryData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Brings the stopped default mode of one node into the log, through failures and lost tenures. */
final class NodeImport {

  private static final int BATCH_BYTES = 256 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private final ImportCommands source;
  private final LogSide side;
  private final PeerStages peers;
  private final Runnable onProgress;
  private boolean hasClaims;
  private @Nullable Attempt attempt;

  NodeImport(ImportCommands source, LogSide side, PeerStages peers, Runnable onProgress) {
    this.source = source;
    this.side = side;
    this.peers = peers;
    this.onProgress = onProgress;
    hasClaims = source.claims().hasNext();
  }

  /** The owners end with the quorum. */
  void quorumLost() {
    hasClaims = false;
    attempt = null;
  }

  HandoverStage proceed(boolean holdsQuorum) {
    if (attempt == null || attempt.hasFailed || attempt.log != side.view().logs()) {
      if (side.view().logs() == 0
          || side.log().status().leader().isEmpty()
          || (hasClaims && !holdsQuorum)) {
        return HandoverStage.IMPORTS_OWN;
      }
      attempt = new Attempt();
    }
    HandoverStage reached = attempt.proceed();
    return reached == HandoverStage.ON_LOG && !holdsQuorum ? HandoverStage.IMPORTED : reached;
  }

  /** Replaces the node's table by that of the log. */
  void finish(LeasesSwitch leases, Consumer<NamesEffect> effects) {
    RegistryData imported = side.view().apart();
    var losses = new ArrayList<NamesEffect>();
    source
        .ownClaims()
        .forEach(
            own ->
                source
                    .winnerOver(own, imported.row(own.name()))
                    .ifPresent(
                        it -> {
                          losses.add(new NamesEffect.Resolved(own, it));
                          losses.add(new NamesEffect.StopLoser(own, it));
                        }));
    leases.discard(source.leases(), imported);
    long tenure = Objects.requireNonNull(attempt).tenure;
    side.registry.keepShowingNames();
    side.view().show(source.table(), () -> side.registry.resume(tenure));
    losses.forEach(effects);
  }

  /**
   * Imports into one log, in one tenure. The commands are safe to repeat, so a failed attempt is
   * simply replaced.
   */
  private final class Attempt {

    private final int log = side.view().logs();
    private Iterator<RegistryCommand> commands = source.leasesOf(source.self()::equals);
    private HandoverStage stage = HandoverStage.IMPORTS_OWN;
    private int unanswered;
    private boolean hasFailed;
    private boolean hasSentBarrier;

    /** The tenure that has the claims, or zero. */
    private long tenure;

    /** With claims, the node must hold the quorum. */
    Attempt() {
      if (hasClaims) {
        var begin =
            new RegistryCommand.BeginTenure(
                source.table().tokens.timeAboveAll(HybridClock.system()));
        commands = Iterators.concat(List.of(begin).iterator(), source.claims(), commands);
      }
    }

    /** Returns {@code ON_LOG} when the view has the imports of all nodes. */
    HandoverStage proceed() {
      while (unanswered == 0 && !hasFailed) {
        if (stage == HandoverStage.IMPORTS_OWN && !commands.hasNext()) {
          stage = HandoverStage.IMPORTS_ORPHANS;
          // Evaluated only after the wait below.
          commands = Iterators.concat(source.releases(), source.leasesOf(this::isGone));
        } else if (stage != HandoverStage.IMPORTS_OWN && !peers.allHaveReached(stage)) {
          break;
        } else if (commands.hasNext()) {
          sendBatch();
        } else if (stage == HandoverStage.IMPORTS_ORPHANS) {
          stage = HandoverStage.IMPORTED;
        } else if (hasSentBarrier) {
          return HandoverStage.ON_LOG;
        } else {
          hasSentBarrier = true;
          unanswered++;
          side.log().barrier(TIMEOUT, this::answered);
        }
      }
      return stage;
    }

    private boolean isGone(NodeId host) {
      return !host.equals(source.self()) && !peers.hasReached(host, HandoverStage.IMPORTS_ORPHANS);
    }

    private void sendBatch() {
      for (int bytes = 0; bytes < BATCH_BYTES && commands.hasNext(); unanswered++) {
        ByteString command = RegistryFormat.COMMANDS.encode(commands.next());
        bytes += command.size();
        side.log().propose(command, TIMEOUT, this::answered);
      }
    }

    private void answered(LogOutcome outcome) {
      if (!(outcome instanceof LogOutcome.Applied(ByteString reply))) {
        hasFailed = true;
      } else if (!reply.isEmpty()
          && RegistryFormat.DECISIONS.decodeLogged(reply)
              instanceof RegistryDecision.Granted(long number)) {
        tenure = number;
      }
      if (--unanswered == 0) {
        onProgress.run();
      }
    }
  }
}
