package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.RegistrationId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Passes a name to its next waiter with one write to the store: the release waits for a tick, and
 * the waiter overwrites the record. The same goes for a name that this node keeps taking and
 * releasing, such as a lock without rivals.
 *
 * <p>That is safe because the owner's node has dropped the registration, which is all that a
 * verification would show. A node that has missed or forgotten the drop verifies as usual.
 */
final class AwaitedNames {

  private static final int DROPPED_BYTES_MAX = 64 << 10;
  private static final int JUST_RELEASED_MAX = 100;

  Predicate<ProcessName> hasWaiters = _ -> false;

  private final RecentMap<ProcessName, RegistrationId> dropped;

  /** A later local claim has overwritten the record of an earlier one. */
  private final Map<ProcessName, RegistrationId> unreleased = new LinkedHashMap<>();

  /** The names that this node has released in the store since the last tick. */
  private final Set<ProcessName> justReleased = new HashSet<>();

  AwaitedNames(ProtocolLimits limits) {
    dropped =
        new RecentMap<>(limits.of(DROPPED_BYTES_MAX, 256), (name, _) -> EndedShare.bytesOf(name));
  }

  void dropped(ProcessName name, RegistrationId id) {
    dropped.put(name, id);
  }

  Optional<RegistrationId> lastDropped(ProcessName name) {
    return Optional.ofNullable(dropped.get(name));
  }

  /**
   * Returns false if no next owner is expected, so that the caller must release the local claim
   * now.
   */
  boolean postpone(ProcessName name, RegistrationId id) {
    if (!hasWaiters.test(name) && !justReleased.contains(name)) {
      if (justReleased.size() < JUST_RELEASED_MAX) {
        justReleased.add(name);
      }
      return false;
    }
    dropped.put(name, id);
    unreleased.put(name, id);
    return true;
  }

  boolean isIdle() {
    return unreleased.isEmpty();
  }

  void releaseAll(BiConsumer<ProcessName, RegistrationId> release) {
    unreleased.forEach(release);
    unreleased.clear();
    justReleased.clear();
  }
}
