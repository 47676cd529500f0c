package io.roster.node.raftregistry.internal.handover;

import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.raftregistry.internal.state.RegistryData;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Brings the stopped default mode of one node into the log, through failures and lost tenures. */
final class NodeImport {
  private final ImportCommands source;
  private final LogSide side;
  private final PeerStages peers;
  private final Runnable onProgress;
  private boolean hasClaims;
  private @Nullable ImportRun run;
  private int logOfRun;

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
    run = null;
  }

  HandoverStage proceed(boolean holdsQuorum) {
    if (run == null || run.hasFailed() || logOfRun != side.view().logs()) {
      if (side.view().logs() == 0
          || side.log().status().leader().isEmpty()
          || (hasClaims && !holdsQuorum)) {
        return HandoverStage.IMPORTS_OWN;
      }
      logOfRun = side.view().logs();
      run = new ImportRun(source, hasClaims, side.log(), peers, onProgress);
    }
    HandoverStage reached = run.proceed();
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
                Optional.<ClaimRow>ofNullable(imported.row(own.name()))
                    .or(() -> Optional.ofNullable(source.table().row(own.name().value())))
                    .flatMap(ClaimRow::winner)
                    .filter(
                        it ->
                            !it.owner().equals(own.owner())
                                && !it.replaces().equals(Optional.of(own.id())))
                    .ifPresent(
                        it ->
                            losses.addAll(
                                List.of(
                                    new NamesEffect.Resolved(own, it),
                                    new NamesEffect.StopLoser(own, it)))));
    leases.discard(source.leases(), imported);
    long tenure = Objects.requireNonNull(run).tenure();
    side.registry.keepShowingNames();
    side.view().show(source.table(), () -> side.registry.resume(tenure));
    losses.forEach(effects);
  }
}
