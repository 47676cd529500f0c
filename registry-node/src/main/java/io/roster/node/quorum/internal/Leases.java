package io.roster.node.quorum.internal;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.node.quorum.internal.protocol.LeaseStatus;
import io.roster.node.quorum.internal.protocol.LeaseTiming;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * The state of the quorum, for the other parts of a node. Thread-safe.
 *
 * <p>A part that must run something on at most one node subscribes with {@link #onChange} and
 * follows two rules:
 *
 * <ol>
 *   <li>When the status is no longer held, it stops what it runs within {@link LeaseTiming#GRACE}.
 *       The other nodes wait for that long, and a little more.
 *   <li>It starts what a lost node ran only when {@link #mayHold} is false for that node. A node
 *       that has never seen the other checks that all {@link LeaseStatus#otherHolders} are members.
 * </ol>
 *
 * <p>A lost node can get a new lease at any time. It has then stopped everything once, and of the
 * two nodes at least one lists the other.
 */
public final class Leases {
  private final ProcessSystem system;
  private final SortedSet<NodeName> voters;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile LeaseStatus status;
  private volatile BooleanSupplier isInTime = () -> true;

  private Leases(ProcessSystem system, SortedSet<NodeName> voters) {
    this.system = system;
    this.voters = voters;
    status = LeaseStatus.alone(voters.isEmpty());
  }

  /** The leases of a node. Without a call of {@link #create}, the quorum is not enabled. */
  public static Leases of(ProcessSystem system) {
    return create(system, ImmutableSortedSet.of());
  }

  /** Must precede the first call of {@link #of}. */
  public static Leases create(ProcessSystem system, SortedSet<NodeName> voters) {
    return system.extension(Leases.class, () -> new Leases(system, voters));
  }

  public boolean isEnabled() {
    return !voters.isEmpty();
  }

  public SortedSet<NodeName> voters() {
    return voters;
  }

  /** Reads the clock, so after a pause it is false before {@link #status} changes. */
  public boolean isHeld() {
    return status.isHeld() && isInTime.getAsBoolean();
  }

  /** The status that the listeners were last told about. */
  public LeaseStatus status() {
    return status;
  }

  /**
   * Whether {@code node} may still run something under a lease. Always false if the quorum is not
   * enabled, and always true while this node does not hold it.
   */
  public boolean mayHold(NodeId node) {
    var known = status;
    return !known.isHeld() || !isInTime.getAsBoolean() || known.otherHolders().contains(node);
  }

  /**
   * Calls {@code listener} after each change of {@link #status}, on the thread that renews the
   * lease. It must not block. Running the result unsubscribes.
   */
  public Runnable onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Sets the check whether the lease of a held status is still running. */
  void expireBy(BooleanSupplier isInTime) {
    this.isInTime = isInTime;
  }

  void publish(LeaseStatus next) {
    status = next;
    listeners.forEach(listener -> system.guarded("a listener of the quorum", listener));
  }
}
