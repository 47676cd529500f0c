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

/**
 * The claims to one name, at most one for each node, their winner and the reservations. Immutable.
 */
public sealed interface ClaimRow {

  String name();

  List<Claim> claims();

  Optional<Claim> winner();

  /** The winner's process. */
  @Nullable Pid owner();

  Optional<Claim> claimOf(NodeId node);

  boolean hasClaimOf(NodeId node);

  /** Highest token first. A name has several only if two sides of a split have granted it. */
  List<Claim> reservations();

  /** False if the name has neither a conflict nor a claim that has replaced another. */
  boolean mayHaveRivals();

  /** Null if there is nothing to keep. Without claims, the winner is or was a reservation. */
  static @Nullable ClaimRow of(
      List<Claim> claims, Optional<Claim> winner, List<Claim> reservations) {
    if (winner.isEmpty() && claims.isEmpty() && reservations.isEmpty()) {
      return null;
    }
    if (winner.isPresent()) {
      Claim shown = winner.get();
      Claim reserved = reservations.isEmpty() ? null : reservations.getFirst();
      // The metadata of a reservation is shared with the record of its lease.
      var rest =
          new Rest(
              shown.owner().node(),
              shown.replaces(),
              (reserved == null ? shown : reserved).metadata());
      var packed =
          new Packed(
              shown.name().value(),
              rest,
              shown.owner().serial(),
              shown.epoch(),
              shown.since(),
              shown.id().number(),
              reserved == null ? 0 : reserved.epoch());
      if (packed.isExactly(shown, claims, reservations)) {
        return packed;
      }
    }
    return new Full(List.copyOf(claims), winner, reservations);
  }

  /** What a packed row has besides numbers. The plain rows of a node share one. */
  record Rest(NodeId node, Optional<RegistrationId> replaces, Map<String, String> metadata) {
    boolean isPlain() {
      return replaces.isEmpty() && metadata.isEmpty();
    }

    Rest withMetadata(Map<String, String> other) {
      return new Rest(node, replaces, other);
    }
  }

  /**
   * The usual row: one claim, one reservation, or both for the same owner. {@link RowMap} stores it
   * as bytes.
   *
   * @param number of the registration; zero without a claim
   * @param token of the reservation; zero without one
   */
  record Packed(
      String name, Rest rest, long serial, long epoch, long since, long number, long token)
      implements ClaimRow {
    private boolean isExactly(Claim winner, List<Claim> claims, List<Claim> reservations) {
      return (number == 0
              ? claims.isEmpty()
              : claims.size() == 1 && isSame(claims.getFirst(), winner))
          && winner.id().node().equals(node())
          && winner.metadata().equals(rest.metadata)
          && reservations.equals(reservations());
    }

    private static boolean isSame(Claim claim, Claim winner) {
      return claim.id().equals(winner.id()) && claim.epoch() == winner.epoch();
    }

    NodeId node() {
      return rest.node;
    }

    private Claim claim(long ofEpoch, long ofNumber, Optional<RegistrationId> replaces) {
      var id = new RegistrationId(node(), ofNumber);
      return new Claim(new ProcessName(name), ofEpoch, since, owner(), id, replaces, rest.metadata);
    }

    @Override
    public List<Claim> claims() {
      return number == 0 ? List.of() : List.of(claim(epoch, number, rest.replaces));
    }

    @Override
    public Optional<Claim> winner() {
      return Optional.of(claim(epoch, number, rest.replaces));
    }

    @Override
    public List<Claim> reservations() {
      return token == 0 ? List.of() : List.of(claim(token, 0, Optional.empty()));
    }

    @Override
    public boolean mayHaveRivals() {
      return rest.replaces.isPresent();
    }

    @Override
    public Pid owner() {
      return new Pid(node(), serial);
    }

    @Override
    public Optional<Claim> claimOf(NodeId other) {
      return hasClaimOf(other) ? winner() : Optional.empty();
    }

    @Override
    public boolean hasClaimOf(NodeId other) {
      return number != 0 && node().equals(other);
    }
  }

  record Full(List<Claim> claims, Optional<Claim> winner, List<Claim> reservations)
      implements ClaimRow {
    /** One of its claims or reservations. */
    public Claim any() {
      return winner.orElseGet((claims.isEmpty() ? reservations : claims)::getFirst);
    }

    @Override
    public String name() {
      return any().name().value();
    }

    @Override
    public boolean mayHaveRivals() {
      return true;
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
