package io.roster.node.fleet.internal.host.routing;

import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.worker.WorkerType;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains why a shard does not run. Thread-safe unless a method says otherwise. */
public record Obstacles(
    ShardNode node, WorkerTypes types, Membership membership, OutageWatch outage, StandIn standIn) {

  /** Why messages wait. Runs on the part. */
  public String of(ShardId shard) {
    return ofAll()
        .or(() -> Optional.of(joining()).filter(_ -> node.side.nodes().isEmpty()))
        .or(
            () ->
                node.directory
                    .find(shard)
                    .filter(node::awaitsLostOwner)
                    .flatMap(Header::owner)
                    .map(lost -> "the lease of node " + lost.name() + " has not ended yet"))
        .or(() -> unplaced(shard).map(why -> "no node can run it: " + why))
        .orElseGet(() -> "shard " + shard + " did not run on a connected node in time");
  }

  /** Why a declared worker has not started. Runs on the part. */
  String ofStart(ShardId shard) {
    return ofAll().or(() -> unplaced(shard)).orElseGet(() -> of(shard));
  }

  private Optional<String> ofAll() {
    return standIn.obstacle().or(outage::reason);
  }

  private String joining() {
    return "node " + node.self.name() + " " + node.side.describeJoining();
  }

  /** Why the ring has no node for a shard, if it has none. */
  Optional<String> unplaced(ShardId shard) {
    String type =
        shard.isDeclared() ? node.directory.find(shard).map(Header::type).orElse("") : shard.name();
    if (!type.isEmpty() && node.placement.place(type, shard).isEmpty()) {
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
