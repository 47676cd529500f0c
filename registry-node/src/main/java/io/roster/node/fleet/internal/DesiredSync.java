package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Replicates the table of desired workers. A change goes to all connected nodes at once. Periodic
 * digests repair lost messages. Confined to the fleet's part.
 */
final class DesiredSync {
  /** Well below the frame limit of a link. */
  private static final int BATCH_BYTES = 128 * 1024;

  private static final Duration DIGEST_INTERVAL = Duration.ofSeconds(2);

  /** While the table keeps changing, most differences are changes that are still in transit. */
  private static final Duration BUSY_DIGEST_INTERVAL = Duration.ofSeconds(10);

  private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);
  private static final long QUIET_MILLIS = 1_000;

  private final FleetContext fleet;
  private List<DesiredWorker> unsent = new ArrayList<>();
  private long digestNanos;

  /** A node that joins pulls the whole table from one node, not from each. */
  private long nextPullNanos;

  private long expiryNanos;

  DesiredSync(FleetContext fleet) {
    this.fleet = fleet;
    nextPullNanos = fleet.now();
    expiryNanos = fleet.now();
  }

  /**
   * Applies a local change and queues it for all nodes. Returns false if it is outdated.
   *
   * <p>A stop is sent with its arguments, although the table drops them: an older node recognises
   * the stop of its own pending start by them.
   */
  boolean publish(DesiredWorker desired) {
    if (!fleet.table.join(desired, System.currentTimeMillis())) {
      return false;
    }
    unsent.add(desired);
    if (unsent.size() == 1) {
      fleet.execute(this::flush);
    }
    return true;
  }

  /** The longest arguments that fit into a frame, together with the rest of their batch. */
  static int argsBytesMax(int frameBytesMax) {
    return frameBytesMax - (1 << 20);
  }

  void flush() {
    List<DesiredWorker> changes = unsent;
    unsent = new ArrayList<>();
    inBatches(changes, fleet::broadcast);
  }

  void tick() {
    long wallMillis = System.currentTimeMillis();
    boolean isQuiet = wallMillis - fleet.table.changedMillis() >= QUIET_MILLIS;
    if (fleet.now() - digestNanos >= (isQuiet ? DIGEST_INTERVAL : BUSY_DIGEST_INTERVAL).toNanos()) {
      digestNanos = fleet.now();
      fleet.broadcast(digest());
    }
    if (fleet.now() - expiryNanos >= EXPIRY_INTERVAL.toNanos()) {
      expiryNanos = fleet.now();
      fleet.table.expireStopped(wallMillis);
    }
  }

  FleetMessage digest() {
    return new FleetMessage.Digest(fleet.runnableTypes(), fleet.table.sums());
  }

  void onDigest(NodeId from, FleetMessage.Digest digest) {
    fleet.view.updateTypes(from, digest.types(), fleet.now());
    Set<Integer> differing = fleet.table.differing(digest.sums());
    if (!differing.isEmpty() && fleet.now() - nextPullNanos >= 0) {
      boolean isAll = differing.size() == DesiredTable.BUCKETS;
      nextPullNanos = fleet.now() + (isAll ? DIGEST_INTERVAL.toNanos() : 0);
      fleet.send(from.name(), new FleetMessage.Pull(differing));
    }
  }

  void onPull(NodeName from, Set<Integer> buckets) {
    flush(); // a stop must arrive before its compacted entry

    inBatches(fleet.table.in(buckets), batch -> fleet.send(from, batch));
  }

  private static void inBatches(List<DesiredWorker> entries, Consumer<FleetMessage> send) {
    int first = 0;
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).args().size() + 256;
      if (bytes > BATCH_BYTES || i == entries.size() - 1) {
        send.accept(new FleetMessage.Update(entries.subList(first, i + 1)));
        first = i + 1;
        bytes = 0;
      }
    }
  }
}
