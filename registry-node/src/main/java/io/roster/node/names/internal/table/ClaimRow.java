package io.roster.node.names.internal.table;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The claims to one name, at most one for each node, and their winner. Immutable. */
public sealed interface ClaimRow {

  String name();

  List<Claim> claims();

  Optional<Claim> winner();

  /** The winner's process. */
  @Nullable Pid owner();

  Optional<Claim> claimOf(NodeId node);

  boolean hasClaimOf(NodeId node);

  /** Without claims, the winner must be a reservation. */
  static ClaimRow of(List<Claim> claims, Optional<Claim> winner) {
    Claim first = claims.isEmpty() ? winner.orElseThrow() : claims.getFirst();
    Pid owner = first.owner();
    boolean isPlain =
        claims.size() == 1
            && winner.isPresent()
            && winner.get().id().equals(first.id())
            && first.replaces().isEmpty()
            && first.metadata().isEmpty()
            && first.id().node().equals(owner.node());
    return isPlain
        ? new Packed(
            first.name().value(),
            owner.node(),
            owner.serial(),
            first.epoch(),
            first.since(),
            first.id().number())
        : new Full(List.copyOf(claims), winner);
  }

  /** The usual row: a single claim without optional fields. {@link RowMap} stores it as bytes. */
  record Packed(String name, NodeId node, long serial, long epoch, long since, long number)
      implements ClaimRow {

    private Claim claim() {
      var id = new RegistrationId(node, number);
      return new Claim(
          new ProcessName(name), epoch, since, owner(), id, Optional.empty(), Map.of());
    }

    @Override
    public List<Claim> claims() {
      return List.of(claim());
    }

    @Override
    public Optional<Claim> winner() {
      return Optional.of(claim());
    }

    @Override
    public Pid owner() {
      return new Pid(node, serial);
    }

    @Override
    public Optional<Claim> claimOf(NodeId other) {
      return hasClaimOf(other) ? winner() : Optional.empty();
    }

    @Override
    public boolean hasClaimOf(NodeId other) {
      return node.equals(other);
    }
  }

  record Full(List<Claim> claims, Optional<Claim> winner) implements ClaimRow {

    @Override
    public String name() {
      return winner.orElseGet(claims::getFirst).name().value();
    }

    @Override
    public @Nullable Pid owner() {
      return winner.isPresent() ? winner.get().owner() : null;
    }

    @Override
    public Optional<Claim> claimOf(NodeId node) {
      for (Claim claim : claims) {
        if (claim.owner().node().equals(node)) {
          return Optional.of(claim);
        }
      }
      return Optional.empty();
    }

    @Override
    public boolean hasClaimOf(NodeId node) {
      return claimOf(node).isPresent();
    }
  }
}
