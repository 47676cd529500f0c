package io.roster.node.fleet.internal.export;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Sets;
import io.roster.node.fleet.internal.export.wire.ExportInfo;
import io.roster.node.fleet.internal.export.wire.ExportWriter;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.store.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Writes all stored workers to an export. The export fails if any worker may be missing. */
public final class Exporter {

  private final ExportAccess access;
  private final ExportAccess.@Nullable Agreement freeze;
  private final StoreScan scan;

  /**
   * Prepares an export.
   *
   * @param needsFreeze whether all nodes must be frozen from now until its end
   * @throws IllegalStateException if it cannot begin
   */
  public Exporter(ExportAccess access, boolean needsFreeze)
      throws StoreException, InterruptedException {
    this.access = access;
    freeze = needsFreeze ? awaitFreeze() : null;
    scan = new StoreScan(access);
  }

  /** After a failure of the cluster, the output ends with the reason. */
  public void writeTo(OutputStream to, String cluster) throws IOException, InterruptedException {
    var out =
        new ExportWriter(
            to, new ExportInfo(cluster, Instant.now(), freeze != null, scan.estimate()));
    try {
      scan.writeTo(out);
      if (freeze != null) {
        requireSame(freeze, awaitFreeze());
      }
    } catch (StoreException | IllegalStateException e) {
      out.fail(String.valueOf(e.getMessage()));
      return;
    }
    out.end();
  }

  private ExportAccess.Agreement awaitFreeze() throws InterruptedException {
    ExportAccess.Agreement agreement = access.isFrozen() ? access.awaitAgreement() : null;
    checkState(
        agreement != null && agreement.isFrozen(),
        "expected a frozen cluster, got: one that takes writes");
    return agreement;
  }

  /** A new node may have run workers alone before it met the others. */
  private static void requireSame(ExportAccess.Agreement before, ExportAccess.Agreement after) {
    checkState(before.stamp() == after.stamp(), "the freeze was interrupted");
    var joined = Sets.difference(after.nodes(), before.nodes());
    checkState(joined.isEmpty(), "nodes have joined meanwhile: %s", joined);
  }
}
