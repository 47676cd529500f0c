package io.roster.node.raftregistry.internal.handover;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.core.time.HybridClock;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;

/**
 * One attempt to import a node's state into one log, in one tenure. Its commands are safe to
 * repeat, so a failed attempt is simply replaced.
 */
final class ImportRun {
  private static final int BATCH_BYTES = 256 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ImportCommands source;
  private final ReplicatedLog log;
  private final PeerStages peers;
  private final Runnable onProgress;
  private Iterator<RegistryCommand> commands;
  private HandoverStage stage = HandoverStage.IMPORTS_OWN;
  private int unanswered;
  private long tenure;
  private boolean hasFailed;
  private boolean hasSentBarrier;

  /** With claims, the node must hold the quorum. */
  ImportRun(
      ImportCommands source,
      boolean hasClaims,
      ReplicatedLog log,
      PeerStages peers,
      Runnable onProgress) {
    this.source = source;
    this.log = log;
    this.peers = peers;
    this.onProgress = onProgress;
    commands = source.leasesOf(source.self()::equals);
    if (hasClaims) {
      var begin = new RegistryCommand.BeginTenure(HybridClock.system().next());
      commands = Iterators.concat(List.of(begin).iterator(), source.claims(), commands);
    }
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /** The tenure that has the claims, or zero. */
  long tenure() {
    return tenure;
  }

  /** Returns {@code ON_LOG} when the view has the imports of all nodes. */
  HandoverStage proceed() {
    while (unanswered == 0 && !hasFailed) {
      if (stage == HandoverStage.IMPORTS_OWN && !commands.hasNext()) {
        stage = HandoverStage.IMPORTS_ORPHANS;
        // Evaluated only after the wait below.
        commands =
            source.leasesOf(
                host ->
                    !host.equals(source.self())
                        && !peers.hasReached(host, HandoverStage.IMPORTS_ORPHANS));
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
        log.barrier(TIMEOUT, this::answered);
      }
    }
    return stage;
  }

  private void sendBatch() {
    for (int bytes = 0; bytes < BATCH_BYTES && commands.hasNext(); unanswered++) {
      ByteString command = RegistryFormat.COMMANDS.encode(commands.next());
      bytes += command.size();
      log.propose(command, TIMEOUT, this::answered);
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
