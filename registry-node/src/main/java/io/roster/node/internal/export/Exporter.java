package io.roster.node.internal.export;

import com.google.common.collect.Sets;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.StoreAccess;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.internal.export.wire.ExportInfo;
import io.roster.node.internal.export.wire.ExportWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** One export on a node. It is complete only if nothing can be missing from it. */
public final class Exporter {

  private final NodeFleet fleet;
  private final StoreAccess access;
  private final StoreAccess.@Nullable Agreement freeze;
  private final StoreScan scan;

  /**
   * Prepares an export.
   *
   * @param needsFreeze whether all nodes must be frozen from now until its end
   * @throws IllegalStateException if it cannot begin
   */
  public Exporter(NodeFleet fleet, StoreAccess access, boolean needsFreeze)
      throws StoreException, InterruptedException {
    this.fleet = fleet;
    this.access = access;
    freeze = needsFreeze ? awaitFreeze() : null;
    requireAllStates();
    scan = new StoreScan(access.store());
  }

  /** After a failure of the cluster, the output ends with the reason. */
  public void writeTo(OutputStream to, String cluster) throws IOException, InterruptedException {
    var out =
        new ExportWriter(
            to, new ExportInfo(cluster, Instant.now(), freeze != null, scan.estimate()));
    try {
      scan.writeTo(out);
      requireAllStates();
      if (freeze != null) {
        requireSame(freeze, awaitFreeze());
      }
    } catch (StoreException | IllegalStateException e) {
      out.fail(String.valueOf(e.getMessage()));
      return;
    }
    out.end();
  }

  private StoreAccess.Agreement awaitFreeze() throws InterruptedException {
    StoreAccess.Agreement agreement = access.isFrozen() ? access.awaitAgreement() : null;
    if (agreement == null || !agreement.isFrozen()) {
      throw new IllegalStateException("expected a frozen cluster, got: one that takes writes");
    }
    return agreement;
  }

  /** A new node may have run workers alone before it met the others. */
  private static void requireSame(StoreAccess.Agreement before, StoreAccess.Agreement after) {
    if (before.stamp() != after.stamp()) {
      throw new IllegalStateException("the freeze was interrupted");
    }
    var joined = Sets.difference(after.nodes(), before.nodes());
    if (!joined.isEmpty()) {
      throw new IllegalStateException("nodes have joined meanwhile: " + joined);
    }
  }

  private void requireAllStates() {
    int lost = fleet.memoryStatus().map(NodeFleet.MemoryStatus::lostPercent).orElse(0);
    if (lost > 0) {
      throw new IllegalStateException(
          "the states of %d %% of the ids are lost or beyond a split; see 'roster doctor'"
              .formatted(lost));
    }
  }
}
