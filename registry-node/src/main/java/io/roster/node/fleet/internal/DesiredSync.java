package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps this node's table of wishes equal to everybody's: a change goes to every linked node at
 * once, and whatever was lost is found by comparing digests when a link comes up and at intervals.
 * Confined to the fleet's thread.
 */
final class DesiredSync {

  /** Wishes of one frame: well below what a link takes at once. */
  private static final int BATCH_BYTES = 128 * 1024;

  private final DesiredTable table;
  private final FleetLinks links;
  private final FleetLoop loop;

  /** Wishes of this node that nobody has been told of; they are sent together. */
  private List<DesiredWorker> untold = new ArrayList<>();

  DesiredSync(DesiredTable table, FleetLinks links, FleetLoop loop) {
    this.table = table;
    this.links = links;
    this.loop = loop;
  }

  /**
   * Takes a wish of this node in and tells everybody.
   *
   * @return whether it stands
   */
  boolean put(DesiredWorker wish) {
    if (!table.join(wish, FleetContext.wallMillis())) {
      return false;
    }
    untold.add(wish);
    if (untold.size() == 1) {
      loop.post(this::flush);
    }
    return true;
  }

  /** Tells everybody now, for instance before somebody hears what became of a wish. */
  void flush() {
    List<DesiredWorker> told = untold;
    untold = new ArrayList<>();
    inBatches(told, links::sendToAll);
  }

  FleetMessage digest(Set<String> types) {
    return new FleetMessage.Digest(types, table.sums());
  }

  /** Asks for what {@code from} has otherwise. */
  void compare(NodeId from, List<Long> sums) {
    Set<Integer> differing = table.differing(sums);
    if (!differing.isEmpty()) {
      var _ = links.send(from.name(), new FleetMessage.Want(differing));
    }
  }

  void tell(NodeName to, Set<Integer> buckets) {
    inBatches(
        table.in(buckets),
        batch -> {
          var _ = links.send(to, batch);
        });
  }

  private static void inBatches(Collection<DesiredWorker> wishes, Consumer<FleetMessage> send) {
    var batch = new ArrayList<DesiredWorker>();
    long bytes = 0;
    for (DesiredWorker wish : wishes) {
      batch.add(wish);
      bytes += wish.args().size() + 256;
      if (bytes > BATCH_BYTES) {
        send.accept(new FleetMessage.Wishes(batch));
        batch.clear();
        bytes = 0;
      }
    }
    if (!batch.isEmpty()) {
      send.accept(new FleetMessage.Wishes(batch));
    }
  }
}
