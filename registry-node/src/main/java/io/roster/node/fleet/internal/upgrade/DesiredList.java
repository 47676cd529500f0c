package io.roster.node.fleet.internal.upgrade;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage.Digest;
import io.roster.node.fleet.internal.upgrade.format.DesiredTable;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.fleet.internal.upgrade.wire.DesiredWire;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Replicates the list of desired workers as old nodes do. A change goes to all nodes at once, and
 * digests repair lost messages. Confined to the fleet's part, except for reading entries and flags.
 */
final class DesiredList {
  /** Well below the frame limit of a link. */
  private static final int BATCH_BYTES = 128 * 1024;

  private static final long DIGEST_NANOS = Duration.ofSeconds(2).toNanos();

  /** The entries of a pull arrive within this time. */
  private static final long PULL_NANOS = Duration.ofSeconds(1).toNanos();

  final DesiredTable table = new DesiredTable();

  private final Upgrade.Host host;
  private final Predicate<NodeId> isFollower;
  private final Map<NodeId, List<Long>> digests = new HashMap<>();
  private final Map<NodeId, Long> pulledNanos = new HashMap<>();
  private long digestNanos;
  private volatile boolean isLoaded;
  private volatile boolean isAgreed;

  /** {@code isFollower} selects the linked nodes that have such a list. */
  DesiredList(Upgrade.Host host, Predicate<NodeId> isFollower) {
    this.host = host;
    this.isFollower = isFollower;
    digestNanos = host.part().nowNanos();
  }

  /** Whether it has got the list of another node. */
  boolean isLoaded() {
    return isLoaded;
  }

  /** Whether each linked node that has sent a digest has the same list. */
  boolean isAgreed() {
    return isAgreed;
  }

  Optional<DesiredWorker> findDesired(ProcessName name) {
    return table.find(name).filter(DesiredWorker::isDesired);
  }

  /** Asks the old nodes to start a new worker. */
  void declare(ProcessName name, String type, ByteString args) {
    publish(table.nextGeneration(name, host.transport().self().name(), type, args));
  }

  void stop(ProcessName name) {
    findDesired(name).ifPresent(entry -> publish(entry.with(DesiredWorker.Status.STOPPED)));
  }

  private void publish(DesiredWorker entry) {
    var _ = table.join(entry, System.currentTimeMillis());
    broadcast(new DesiredMessage.Update(List.of(entry)));
  }

  /** A node that is {@code inHurry} sends its digest with every tick. */
  void tick(boolean inHurry) {
    boolean isDue = host.part().nowNanos() - digestNanos >= DIGEST_NANOS;
    if (isDue) {
      digestNanos = host.part().nowNanos();
      table.expireStopped(System.currentTimeMillis());
    }
    if (isDue || inHurry) {
      broadcast(new Digest(table.sums()));
    }
    compare();
  }

  /** The digest has no types, so old nodes place no worker here. */
  void greet(NodeId peer) {
    if (isFollower.test(peer)) {
      send(peer, new Digest(table.sums()));
    }
  }

  void onDigest(NodeId from, List<Long> sums) {
    digests.put(from, sums);
    long now = host.part().nowNanos();
    Long pulled = pulledNanos.get(from);
    Set<Integer> differing = table.differing(sums);
    if (!differing.isEmpty() && (pulled == null || now - pulled >= PULL_NANOS)) {
      // A list that keeps changing may never equal a digest.
      isLoaded |= pulled != null;
      pulledNanos.put(from, now);
      send(from, new DesiredMessage.Pull(differing));
    }
    compare();
  }

  void onPull(NodeId from, Set<Integer> buckets) {
    List<DesiredWorker> entries = table.in(buckets);
    int first = 0;
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).args().size() + 256;
      if (bytes > BATCH_BYTES || i == entries.size() - 1) {
        send(from, new DesiredMessage.Update(entries.subList(first, i + 1)));
        first = i + 1;
        bytes = 0;
      }
    }
  }

  void onUpdate(List<DesiredWorker> entries) {
    entries.forEach(entry -> table.join(entry, System.currentTimeMillis()));
    compare();
  }

  private void compare() {
    Set<NodeId> peers = host.transport().peers();
    digests.keySet().retainAll(peers);
    pulledNanos.keySet().retainAll(peers);
    List<Long> own = table.sums();
    isLoaded |= digests.containsValue(own);
    isAgreed = digests.values().stream().allMatch(own::equals);
  }

  void broadcast(DesiredMessage message) {
    host.transport().peers().stream().filter(isFollower).forEach(peer -> send(peer, message));
  }

  private void send(NodeId to, DesiredMessage message) {
    var frame = new Frame(Feature.FLEET, DesiredWire.encode(message));
    var _ = host.transport().send(to.name(), Lane.control(), frame);
  }
}
