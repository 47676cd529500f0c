package io.roster.core.internal.supervisor;

import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Tells supervisors whether their node is leaving or lacks the quorum. Thread-safe. */
public final class NodeCondition {

  /** Why a node without the quorum refuses a name. */
  public static final String NO_QUORUM = "this node does not hold the quorum";

  /** Begins the reason why a node without voters refuses a lock. */
  public static final String NO_MAJORITY = "this node has no majority";

  /** Precedes the cause if the node holds the quorum, but its voters cannot grant a name now. */
  public static final String UNDECIDED = "no decision of the quorum: ";

  private final ProcessSystem system;
  private volatile boolean isLeaving;
  private volatile BooleanSupplier hasQuorum = () -> true;
  private volatile BooleanSupplier hasMajority = () -> true;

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

  /** Without voters, only locks need a majority. */
  public void requireMajority(BooleanSupplier isHeld) {
    hasMajority = isHeld;
  }

  /** Whether a child that needs a name or a lock can start now. */
  public boolean grantsLocks() {
    return obstacle().isEmpty() && hasMajority.getAsBoolean();
  }

  /**
   * Whether a start has failed for lack of this node's quorum, or of its voters' decision. It reads
   * the text, because that is all that an exception or a supervisor passes on of a refusal.
   */
  public boolean neededQuorum(ExitReason failure) {
    String text =
        switch (failure) {
          case ExitReason.Crashed crashed -> crashed.summary();
          case ExitReason.Shutdown(String detail) -> detail;
          default -> "";
        };
    return text.contains(UNDECIDED)
        || (!hasQuorum.getAsBoolean() && text.contains(NO_QUORUM))
        || text.contains(NO_MAJORITY);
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
