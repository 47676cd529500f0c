package io.roster.node.quorum.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.node.quorum.internal.protocol.TenureStatus;
import java.util.Set;
import java.util.SortedSet;

/**
 * Whether this node is on the side with a majority: of the voters, or without voters of the
 * majority list. Both give the node a quorum lease, so the rules of {@link Tenure} apply. Without
 * voters, the loss of the lease ends no process, unless a listener calls {@link #end}. Thread-safe.
 */
public final class Majority {
  private final Tenure tenure;

  private Majority(ProcessSystem system) {
    tenure = Tenure.of(system);
  }

  public static Majority of(ProcessSystem system) {
    return system.extension(Majority.class, () -> new Majority(system));
  }

  /** See {@link Tenure#isHeld}. */
  public boolean isHeld() {
    return tenure.isHeld();
  }

  /** The status that the listeners were last told about. */
  public TenureStatus status() {
    return tenure.status();
  }

  /** See {@link Tenure#mayHold}. */
  public boolean mayHold(NodeId node) {
    return tenure.mayHold(node);
  }

  /** The nodes that count. Empty until a cluster without voters has its first list. */
  public SortedSet<NodeName> list() {
    return tenure.list();
  }

  /** Whether {@code nodes} include more than half of the {@link #list}. */
  public boolean isMajority(Set<NodeId> nodes) {
    Set<NodeName> list = list();
    return 2 * nodes.stream().map(NodeId::name).distinct().filter(list::contains).count()
        > list.size();
  }

  /** See {@link Tenure#onChange}. */
  public Runnable onChange(Runnable listener) {
    return tenure.onChange(listener);
  }

  /** See {@link Tenure#end}. */
  public void end(Pid owner) {
    tenure.end(owner);
  }

  /** Why this node has no majority, and the remedy. Meaningful while it has none. */
  public String refusal() {
    return "this node has no majority: it " + QuorumHealth.of(tenure).count();
  }
}
