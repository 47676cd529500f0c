package io.roster.node.raftregistry.internal.handover;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogView;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.format.SnapshotItem;
import io.roster.node.raftregistry.internal.state.RegistryData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the log's names apart while the node's table has those of the default mode. */
final class StagedView implements LogView {
  private final LogView shown;
  private final Runnable onNews;
  private @Nullable RegistryData apart;
  private int logs;
  private boolean isUsed;

  StagedView(LogView shown, Runnable onNews) {
    this.shown = shown;
    this.onNews = onNews;
  }

  /** How many logs this node has seen. */
  int logs() {
    return logs;
  }

  /** Whether the log has ever decided anything. */
  boolean isUsed() {
    return isUsed;
  }

  /** From the first call, which must precede the log's use, changes go only to the result. */
  RegistryData apart() {
    if (apart == null) {
      apart = new RegistryData();
    }
    return apart;
  }

  /** Changes the rows in place, so that lookups and watches miss no name that stays. */
  void show(ClaimTable table, Runnable afterTenures) {
    RegistryData data = apart();
    apart = null;
    for (ClaimRow row : table.rows()) {
      if (!(row instanceof Packed)) {
        table.set(
            row.name(),
            /* before= */ row,
            /* row= */ row.winner().map(StagedView::rowOf).orElse(null));
      }
    }
    for (var it : data.tenures()) {
      shown.apply(
          RegistryFormat.CHANGES.encode(
              new RegistryChange.TenureSet(it.node(), it.number(), it.isLeaving())));
    }
    afterTenures.run();
    shown.restore(data.encoded(), false);
  }

  private static Packed rowOf(Claim it) {
    var rest = new ClaimRow.Rest(it.owner().node(), it.replaces(), it.metadata());
    long number = it.id().number();
    return new Packed(
        it.name().value(),
        rest,
        it.owner().serial(),
        it.epoch(),
        it.since(),
        number,
        number == 0 ? it.epoch() : 0);
  }

  @Override
  public void restore(List<ByteString> chunks, boolean isNewLog) {
    logs += isNewLog ? 1 : 0;
    isUsed =
        isUsed
            || RegistryFormat.itemsOf(chunks)
                .anyMatch(it -> !(it instanceof SnapshotItem.Counters all && all.lastToken() == 0));
    if (apart == null) {
      shown.restore(chunks, isNewLog);
    } else {
      apart.restore(chunks);
    }
    onNews.run();
  }

  @Override
  public void apply(ByteString change) {
    if (apart == null) {
      shown.apply(change);
    } else {
      apart.apply(RegistryFormat.CHANGES.decodeLogged(change));
    }
    if (!isUsed) {
      isUsed = true;
      onNews.run();
    }
  }

  @Override
  public void statusChanged(LogStatus status) {
    shown.statusChanged(status);
    onNews.run();
  }
}
