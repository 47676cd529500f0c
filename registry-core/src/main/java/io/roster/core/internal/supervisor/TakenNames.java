package io.roster.core.internal.supervisor;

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
public record TakenNames(ProcessContext self) {

  /** By local memory, which can lag. Only a registration decides. */
  public boolean seemsTaken(StartName name) {
    return isGlobal(name) && name.holder(self.system()).filter(this::isRival).isPresent();
  }

  /** The conflict that a restart with this result has lost. */
  public Optional<ExitReason> conflict(StartName name, StartResult<?> result) {
    return result instanceof StartResult.AlreadyStarted<?>(Pid owner)
            && name instanceof StartName.InRegistry(var via)
            && isGlobal(name)
            && isRival(owner)
        ? Optional.of(new ExitReason.NameConflict(via.name(), owner))
        : Optional.empty();
  }

  private boolean isGlobal(StartName name) {
    return name instanceof StartName.InRegistry(var via)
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
