package io.roster.node.raftregistry.internal;

import com.google.common.collect.Iterators;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesMessage.Registered;
import io.roster.node.names.internal.NamesMessage.Verified;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.names.internal.table.NameSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Tells the other nodes of exits while the log commits nothing, for example because the voters'
 * disks are full. The nodes keep their tenures then, so they would go on showing those processes.
 *
 * <p>A notice denies one registration of each process, in the name table's message for that. Nodes
 * of release 6 ignore it.
 */
final class ExitNotices {

  private static final int EXITS_PER_NOTICE = 1_000;

  private final EngineParts parts;
  private final ShownNames shown;

  /** The processes of other nodes that are hidden until the log frees their names. */
  private final Set<Pid> denied = new HashSet<>();

  private long announcedExits;

  ExitNotices(EngineParts parts, ShownNames shown) {
    this.parts = parts;
    this.shown = shown;
  }

  /** Call it regularly. */
  void review(List<NodeId> members) {
    denied.removeIf(shown::forgetIfNameless);
    LogStatus status = parts.log().status();
    if (status.leader().isPresent() && !status.isStoppedByTrouble()) {
      return;
    }
    var exits = shown.exitsSince(announcedExits).flatMap(it -> anyRegistrationOf(it).stream());
    announcedExits = shown.exitCount();
    Iterators.partition(exits.iterator(), EXITS_PER_NOTICE)
        .forEachRemaining(
            some -> {
              var notice = new Verified(some, Collections.nCopies(some.size(), false));
              parts.effects().accept(new NamesEffect.Send(members, notice));
            });
  }

  private Optional<Registered> anyRegistrationOf(Pid process) {
    return parts.data().namesOf(process).stream()
        .flatMap(NameSet::stream)
        .findFirst()
        .map(name -> new Registered(name, idOf(Objects.requireNonNull(parts.data().row(name)))));
  }

  private static RegistrationId idOf(Packed row) {
    return new RegistrationId(row.rest().node(), row.number());
  }

  void received(NodeId from, Verified notice) {
    if (notice.valid().contains(true)) {
      return; // a late reply of a name table
    }
    for (Registered it : notice.registrations()) {
      Packed row = parts.data().row(it.name());
      if (row != null && idOf(row).equals(it.id()) && it.id().node().equals(from)) {
        denied.add(row.owner());
        shown.hide(row.owner());
      }
    }
  }
}
