package io.roster.node.fleet.internal.host.routing;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.side.SideScope;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.worker.WorkerType;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains why a shard does not run. Thread-safe unless a method says otherwise. */
public record Obstacles(
    NodeId self,
    Directory directory,
    Placement placement,
    WorkingSide side,
    WorkerTypes types,
    Membership membership,
    OutageWatch outage,
    StoreHost store) {

  /** Why messages wait. Runs on the part. */
  public String of(ShardId shard) {
    SideScope scope =
        side.scope(directory.typeOf(shard).filter(placement::isExclusive).isPresent());
    return ofAll()
        .or(() -> Optional.of(joining(scope)).filter(_ -> scope.nodes().isEmpty()))
        .or(
            () ->
                directory
                    .find(shard)
                    .flatMap(Ownership::owner)
                    .filter(owner -> !owner.equals(self) && scope.awaits(owner))
                    .map(lost -> "the lease of node " + lost.name() + " has not ended yet"))
        .or(() -> unplaced(shard).map(why -> "no node can run it: " + why))
        .orElseGet(() -> "shard " + shard + " did not run on a connected node in time");
  }

  /** Why a declared worker has not started. Runs on the part. */
  String ofStart(ShardId shard) {
    return ofAll().or(() -> unplaced(shard)).orElseGet(() -> of(shard));
  }

  private Optional<String> ofAll() {
    return store.isJoining() ? Optional.of(StoreHost.JOINING) : outage.reason();
  }

  private String joining(SideScope scope) {
    return "node " + self.name() + " " + scope.describeJoining();
  }

  /** Why the ring has no node for a shard, if it has none. */
  Optional<String> unplaced(ShardId shard) {
    String type = directory.typeOf(shard).orElse("");
    if (!type.isEmpty() && placement.place(type, shard).isEmpty()) {
      SideScope scope = side.scope(placement.isExclusive(type));
      if (side.mayOpen() && !scope.mayOpen()) {
        return scope.cutOff().or(() -> Optional.of(joining(scope)));
      }
      String role =
          Optional.ofNullable(types.get(type))
              .flatMap(WorkerType::role)
              .map(required -> " and role " + required)
              .orElse("");
      String roles =
          membership.members().stream()
              .filter(Member::isUp)
              .map(member -> member.id().name() + " " + member.metadata().roles())
              .collect(Collectors.joining(", "));
      return Optional.of(
          "expected a node with worker type %s%s, got: %s".formatted(type, role, roles));
    }
    return Optional.empty();
  }
}
