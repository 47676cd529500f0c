package io.roster.node.leases.internal.message;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;

/**
 * The time in which one process hosts a lease. A higher term deposes a lower one. An odd number
 * says that the process has resigned, so any bid that follows its term is higher.
 */
public record LeaseTerm(long number, Pid process) implements Comparable<LeaseTerm> {
  /** Each record has up to 16 terms, and a decoded one would keep its own copy of a node's id. */
  private static final Interner<NodeId> NODES = Interners.newWeakInterner();

  public LeaseTerm {
    process = new Pid(NODES.intern(process.node()), process.serial());
  }

  public NodeId node() {
    return process.node();
  }

  public boolean isVacant() {
    return number % 2 != 0;
  }

  public LeaseTerm vacated() {
    return new LeaseTerm(number | 1, process);
  }

  public LeaseTerm next(Pid successor) {
    return new LeaseTerm((number | 1) + 1, successor);
  }

  /** How many bids have led from the {@code earlier} term to this one. */
  public int bidsSince(LeaseTerm earlier) {
    return Math.clamp((number - earlier.number) / 2, 0, Integer.MAX_VALUE);
  }

  public boolean isAfter(LeaseTerm other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(LeaseTerm other) {
    return number == other.number
        ? process.compareTo(other.process)
        : Long.compare(number, other.number);
  }
}
