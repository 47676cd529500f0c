package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import java.util.Comparator;

/**
 * The store's record of one name. Records are totally ordered, so merges give the same result in
 * any order. If a merge drops a valid claim, its owner writes it back with a higher epoch.
 *
 * <p>The order is by epoch, then held before released, then by claim. Ordering by age, as owners
 * do, would form a cycle: a tombstone beats its claim, a later claim beats the tombstone, and the
 * older claim beats the later one.
 */
public sealed interface StoredName {

  /** The greater record wins a merge. */
  Comparator<StoredName> ORDER =
      Comparator.comparingLong(StoredName::epoch)
          .thenComparing(StoredName::isHeld)
          .thenComparing(StoredName::compareSameKind);

  ProcessName name();

  long epoch();

  RegistrationId id();

  record Held(Claim claim) implements StoredName {
    @Override
    public ProcessName name() {
      return claim.name();
    }

    @Override
    public long epoch() {
      return claim.epoch();
    }

    @Override
    public RegistrationId id() {
      return claim.id();
    }
  }

  /** A tombstone, which keeps a merge from restoring the released registration {@code id}. */
  record Freed(ProcessName name, long epoch, RegistrationId id) implements StoredName {}

  static StoredName join(StoredName one, StoredName other) {
    return ORDER.compare(one, other) >= 0 ? one : other;
  }

  default boolean isHeld() {
    return this instanceof Held;
  }

  private static int compareSameKind(StoredName one, StoredName other) {
    if (one instanceof Held(Claim first) && other instanceof Held(Claim second)) {
      return Claim.OLDER_FIRST.compare(second, first);
    }
    return one.id().compareTo(other.id());
  }
}
