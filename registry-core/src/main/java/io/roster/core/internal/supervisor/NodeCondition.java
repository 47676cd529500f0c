package io.roster.core.internal.supervisor;

import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName.NameNotTaken;
import io.roster.core.signal.ExitReason;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Tells supervisors whether their node is leaving or lacks the quorum. Thread-safe. */
public final class NodeCondition {

  /** Why a node without the quorum refuses a name. */
  public static final String NO_QUORUM = "this node does not hold the quorum";

  private final ProcessSystem system;
  private volatile boolean isLeaving;
  private volatile BooleanSupplier hasQuorum = () -> true;

  private NodeCondition(ProcessSystem system) {
    this.system = system;
  }

  public static NodeCondition of(ProcessSystem system) {
    return system.extension(NodeCondition.class, () -> new NodeCondition(system));
  }

  public void beginLeave() {
    isLeaving = true;
  }

  public void requireQuorum(BooleanSupplier isHeld) {
    hasQuorum = isHeld;
  }

  /** Reads the text, because that is all that a supervisor passes on of its child's failure. */
  public static boolean neededQuorum(ExitReason failedStart) {
    return (failedStart instanceof ExitReason.Crashed crashed
            && crashed.detail() instanceof NameNotTaken(var name, String why)
            && why.contains(NO_QUORUM))
        || (failedStart instanceof ExitReason.Shutdown(String detail)
            && detail.contains(NO_QUORUM));
  }

  /** The reason for which this node ends its own processes now, if any. */
  public Optional<ExitReason> obstacle() {
    if (isLeaving) {
      return Optional.of(new ExitReason.NodeLeaving(system.node().name()));
    }
    return hasQuorum.getAsBoolean()
        ? Optional.empty()
        : Optional.of(new ExitReason.QuorumLost("default"));
  }
}
