package io.roster.node.quorum.internal;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureStatus;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * The state of the quorum, for the other parts of a node. A tenure is the time in which a node
 * holds the quorum: the manual calls its right a quorum lease. Thread-safe.
 *
 * <p>A part that must run something on at most one node subscribes with {@link #onChange} and
 * follows two rules:
 *
 * <ol>
 *   <li>When the status is no longer held, it stops what it runs within {@link TenureTiming#GRACE}.
 *       The other nodes wait for that long, and a little more.
 *   <li>It starts what a lost node ran only when {@link #mayHold} is false for that node. A node
 *       that has never seen the other checks that all {@link TenureStatus#otherHolders} are
 *       members.
 * </ol>
 *
 * <p>A lost node can get a new lease at any time. It has then stopped everything once, and of the
 * two nodes at least one lists the other.
 */
public final class Tenure {
  private final EndingOwners ending;
  private final ProcessSystem system;
  private final SortedSet<NodeName> voters;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> left = new CompletableFuture<>();
  private volatile TenureStatus status;
  private volatile BooleanSupplier isInTime = () -> true;
  private volatile long heldUntilNanos = Long.MIN_VALUE;
  private volatile Runnable beginLeave = () -> left.complete(true);
  volatile boolean isLeaving;

  private Tenure(ProcessSystem system, SortedSet<NodeName> voters) {
    this.system = system;
    this.voters = voters;
    ending = new EndingOwners(system);
    status = TenureStatus.alone(voters.isEmpty());
  }

  /** The tenure of a node. Without a call of {@link #create}, the quorum is not enabled. */
  public static Tenure of(ProcessSystem system) {
    return system.extension(Tenure.class, () -> new Tenure(system, ImmutableSortedSet.of()));
  }

  /** Must precede the first call of {@link #of}. */
  public static Tenure create(ProcessSystem system, SortedSet<NodeName> voters) {
    var tenure = system.extension(Tenure.class, () -> new Tenure(system, voters));
    checkState(tenure.voters.equals(voters), "invariant: the tenure was used before this call");
    NodeCondition.of(system).requireQuorum(tenure::isHeld);
    return tenure;
  }

  /** For the names of a node that has started without voters. Its other parts do not see it. */
  public static Tenure adopted(ProcessSystem system, SortedSet<NodeName> voters) {
    return new Tenure(system, voters);
  }

  /** For {@link Majority} in a cluster without voters. The node's other parts do not see it. */
  static Tenure ofList(ProcessSystem system) {
    var tenure = new Tenure(system, ImmutableSortedSet.of());
    tenure.status = TenureStatus.alone(false);
    return tenure;
  }

  public boolean isEnabled() {
    return !voters.isEmpty();
  }

  /** The configured voters, which are only a wish. */
  public SortedSet<NodeName> voters() {
    return voters;
  }

  /** The voters that count. */
  public SortedSet<NodeName> list() {
    SortedSet<NodeName> known = status.voters();
    return known.isEmpty() ? voters : known;
  }

  /** Reads the clock, so after a pause it is false before {@link #status} changes. */
  public boolean isHeld() {
    return status.isHeld() && isInTime.getAsBoolean();
  }

  /** The status that the listeners were last told about. */
  public TenureStatus status() {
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

  /**
   * Ends a local process after the loss of the quorum. It gets {@code QuorumLost}, and is killed
   * with that reason when the grace period is over.
   */
  public void end(Pid owner) {
    ending.end(owner);
  }

  boolean isInGrace() {
    return ending.isInGrace();
  }

  /** Gives up the lease for good. Completes when the owners have ended and the others are told. */
  public CompletableFuture<Boolean> leave() {
    isLeaving = true;
    beginLeave.run();
    return left;
  }

  void runBy(Scheduler thread, Runnable beginLeave) {
    isInTime = () -> thread.nowNanos() < heldUntilNanos;
    this.beginLeave = beginLeave;
  }

  void tellListeners() {
    listeners.forEach(listener -> system.guarded("a listener of the quorum", listener));
  }

  /** Does what both kinds of host do with an effect of their machine. */
  void perform(TenureEffect effect) {
    switch (effect) {
      case TenureEffect.Held held -> heldUntilNanos = held.untilNanos();
      case TenureEffect.Lost() -> ending.beginGrace();
      case TenureEffect.KillOwners() -> ending.endGrace();
      case TenureEffect.Left() -> left.complete(true);
      case TenureEffect.Publish(var next) -> {
        status = next;
        tellListeners();
      }
      case TenureEffect.Send _, TenureEffect.WarnOwners _ -> {}
    }
  }
}
