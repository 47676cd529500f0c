package io.roster.node.fleet.internal.host.cluster;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.StoreNeeds;
import java.time.Duration;
import java.util.Set;

/** Tells this node's judge which sick nodes still need the memory store. Confined to the part. */
public final class AsideWatch {

  /** While a node is set aside, each report reads the whole directory. */
  private static final long REPORT_NANOS = Duration.ofMillis(200).toNanos();

  private final SickNodes sick;
  private final Placement placement;
  private final Directory directory;
  private long dueNanos;

  public AsideWatch(SickNodes sick, Placement placement, Directory directory, long nowNanos) {
    this.sick = sick;
    this.placement = placement;
    this.directory = directory;
    dueNanos = nowNanos;
  }

  public void tick(long nowNanos) {
    if (nowNanos - dueNanos >= 0) {
      dueNanos = nowNanos + REPORT_NANOS;
      Set<NodeName> aside = placement.aside();
      sick.setStoreNeeds(
          new StoreNeeds(
              placement.knowsTypes(),
              Set.copyOf(Sets.filter(aside, this::ownsNothing)),
              Set.copyOf(Sets.filter(aside, placement::isIrreplaceable))));
    }
  }

  private boolean ownsNothing(NodeName node) {
    return directory.all().stream()
        .noneMatch(it -> it.owner().filter(owner -> owner.name().equals(node)).isPresent());
  }
}
