package io.roster.node.names;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.table.Replica;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Reports changes of owners to the {@link Watches}. It leaves out an owner whose exit a link or
 * monitor has reported before its registration arrived. Confined to the names thread.
 */
final class OwnerEvents {

  private final Replica replica;
  private final Watches watches;

  /** The names whose present owner was left out. Each goes with that owner's release. */
  private final Set<ProcessName> unreported = new HashSet<>();

  OwnerEvents(Replica replica, Watches watches) {
    this.replica = replica;
    this.watches = watches;
  }

  /** Returns whether the listeners know the new owner. */
  boolean changed(ProcessName name, Optional<Pid> before, Optional<Pid> now) {
    Optional<Pid> known =
        !unreported.isEmpty() && unreported.remove(name) ? Optional.empty() : before;
    Optional<Pid> next =
        now.filter(it -> now.equals(known) || !replica.hasExited(name.value(), it));
    if (!next.equals(now)) {
      unreported.add(name);
    }
    watches.changed(name, known, next);
    return next.isPresent();
  }
}
