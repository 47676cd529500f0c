package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.StoredName.Freed;
import io.roster.node.names.internal.StoredName.Held;
import io.roster.node.names.internal.table.Tokens;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An atomic operation on one name. It is idempotent, so it can be retried after a lost reply. */
public sealed interface StoreOperation {

  ProcessName name();

  Applied apply(Optional<StoredName> present);

  /** The operation for a store that has dropped tombstones with epochs up to {@code floor}. */
  default StoreOperation withFloor(long floor) {
    return this;
  }

  /** {@code next} is empty if the record is unchanged. */
  record Applied(Optional<StoredName> next, StoreAnswer answer) {

    private static Applied write(StoredName next, StoreAnswer answer) {
      return new Applied(Optional.of(next), answer);
    }

    private static Applied keep(StoreAnswer answer) {
      return new Applied(Optional.empty(), answer);
    }

    private static Applied grant(Claim claim) {
      return write(new Held(claim), new StoreAnswer.Granted(claim));
    }
  }

  /**
   * Takes a name that is free or held by a registration in {@code over}, and raises the epoch.
   *
   * @param isNewToken whether the epoch must stay in its {@linkplain Tokens slot}
   */
  record Take(Claim candidate, Set<RegistrationId> over, boolean isNewToken)
      implements StoreOperation {
    public Take(Claim candidate, Set<RegistrationId> over) {
      this(candidate, over, false);
    }

    public Take {
      over = Set.copyOf(over);
    }

    @Override
    public ProcessName name() {
      return candidate.name();
    }

    @Override
    public Applied apply(Optional<StoredName> present) {
      if (present.isEmpty()) {
        return Applied.grant(candidate);
      }
      return switch (present.get()) {
        case Held(Claim holder) when holder.id().equals(candidate.id()) ->
            Applied.keep(new StoreAnswer.Granted(holder));
        case Held(Claim holder) when !over.contains(holder.id()) ->
            Applied.keep(new StoreAnswer.Taken(holder));
        case Held held -> Applied.grant(above(held.epoch()));
        case Freed freed -> Applied.grant(above(freed.epoch()));
      };
    }

    /** An owner that goes on is not raised, or a stale lock could beat a later one in a heal. */
    @Override
    public StoreOperation withFloor(long floor) {
      if (candidate.epoch() > floor) {
        return this;
      }
      Claim first =
          Claim.first(name(), candidate.since(), candidate.owner(), candidate.id(), Map.of());
      return isNewToken || candidate.epoch() == first.epoch()
          ? new Take(above(floor), over, isNewToken)
          : this;
    }

    private Claim above(long epoch) {
      long least = Math.max(candidate.epoch(), epoch + 1);
      return candidate.withEpoch(isNewToken ? Tokens.inSlot(least, candidate.epoch()) : least);
    }
  }

  /**
   * Writes a valid claim back, with its metadata. It replaces another claim only if that has a
   * lower epoch or is in {@code over}.
   */
  record WriteBack(Claim claim, Set<RegistrationId> over) implements StoreOperation {

    public WriteBack {
      over = Set.copyOf(over);
    }

    @Override
    public ProcessName name() {
      return claim.name();
    }

    @Override
    public Applied apply(Optional<StoredName> present) {
      if (present.isEmpty() || present.get().epoch() < claim.epoch()) {
        return Applied.grant(claim);
      }
      return switch (present.get()) {
        case Held(Claim holder) when holder.id().equals(claim.id()) ->
            holder.metadata().equals(claim.metadata())
                ? Applied.keep(new StoreAnswer.Granted(holder))
                : Applied.grant(claim.withEpoch(holder.epoch()));
        case Held(Claim holder) when !over.contains(holder.id()) ->
            Applied.keep(new StoreAnswer.Taken(holder));
        case Freed freed when freed.id().equals(claim.id()) ->
            Applied.keep(new StoreAnswer.Ended(freed.id(), freed.epoch()));
        case Held held -> Applied.grant(claim.withEpoch(held.epoch() + 1));
        case Freed freed -> Applied.grant(claim.withEpoch(freed.epoch() + 1));
      };
    }
  }

  /** Reads the owner: {@code Taken}, or {@code Released} if there is none. */
  record Find(ProcessName name) implements StoreOperation {

    @Override
    public Applied apply(Optional<StoredName> present) {
      return present.isPresent() && present.get() instanceof Held(Claim holder)
          ? Applied.keep(new StoreAnswer.Taken(holder))
          : Applied.keep(new StoreAnswer.Released());
    }
  }

  /** Releases a name if this registration holds it. */
  record Release(ProcessName name, RegistrationId id) implements StoreOperation {

    @Override
    public Applied apply(Optional<StoredName> present) {
      if (present.isPresent()
          && present.get() instanceof Held(Claim holder)
          && holder.id().equals(id)) {
        return Applied.write(new Freed(name, holder.epoch() + 1, id), new StoreAnswer.Released());
      }
      return Applied.keep(new StoreAnswer.Released());
    }
  }
}
