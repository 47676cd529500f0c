package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.internal.named.NameCalls;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.StartName;
import io.roster.core.process.StartResult;
import io.roster.core.signal.ExitReason;
import java.util.List;
import java.util.Optional;

/** Tells the supervisor {@code self} whether a child's global name has another living owner. */
record TakenNames(ProcessContext self) {

  /** By local memory, which can lag. Only a registration decides. */
  boolean seemsTaken(Child child) {
    return isGlobal(child) && child.name().holder(self.system()).filter(this::isRival).isPresent();
  }

  /** The conflict that a restart with this result has lost. */
  Optional<ExitReason> conflict(Child child, StartResult<?> result) {
    return child.isReplacement()
            && result instanceof StartResult.AlreadyStarted<?>(Pid owner)
            && child.name() instanceof StartName.InRegistry(var via)
            && isGlobal(child)
            && isRival(owner)
        ? Optional.of(new ExitReason.NameConflict(via.name(), owner))
        : Optional.empty();
  }

  private boolean isGlobal(Child child) {
    return child.name() instanceof StartName.InRegistry(var via)
        && NameCalls.of(self.system(), via.registry()) != null;
  }

  private boolean isRival(Pid owner) {
    return !owner.nodeName().equals(self.pid().nodeName())
        || self.system().info(owner).filter(it -> !isStopping(it)).isPresent();
  }

  /** A child of a killed supervisor in this tree keeps its name while it cleans up. */
  private boolean isStopping(ProcessInfo owner) {
    // The killed supervisor was a child of the nearest common ancestor.
    List<Pid> theirs = owner.ancestors();
    List<Pid> mine = self.ancestors();
    for (int i = 0; i < mine.size() && i + 1 < theirs.size(); i++) {
      if (mine.get(i).equals(theirs.get(i + 1))) {
        return !self.system().isAlive(theirs.get(i));
      }
    }
    return false;
  }
}
