package io.roster.node.raftregistry.internal;

import com.google.common.collect.Iterables;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesMessage.Exited;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells the other nodes of exits while the log commits nothing, for example because the voters'
 * disks are full. The nodes keep their tenures then, so they would go on showing those processes.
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
    Iterable<List<Pid>> notices =
        Iterables.partition(shown.exitsSince(announcedExits).toList(), EXITS_PER_NOTICE);
    announcedExits = shown.exitCount();
    notices.forEach(it -> parts.effects().accept(new NamesEffect.Send(members, new Exited(it))));
  }

  void received(NodeId from, Exited notice) {
    for (Pid process : notice.processes()) {
      if (process.node().equals(from) && parts.data().namesOf(process).isPresent()) {
        denied.add(process);
        shown.hide(process);
      }
    }
  }
}
