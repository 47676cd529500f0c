package io.roster.testkit.drill.gossip;

import java.util.Locale;

/** The faults of the gossip drill. */
public enum GossipFault {
  /** SIGKILL of one node, which restarts later. Its host refuses connections. */
  KILL,
  /** SIGSTOP of one node, which resumes later. */
  STOP,
  /** Traffic between two sides is dropped. */
  CUT,
  /** One node's outgoing traffic is dropped. */
  ONEWAY,
  /** Traffic between two nodes is dropped. All others reach both. */
  PARTIAL,
  /** Other programs keep every core busy. */
  BUSY;

  /** Whether a node must be declared dead. */
  boolean causesDeath() {
    return switch (this) {
      case KILL, STOP, CUT, ONEWAY -> true;
      case PARTIAL, BUSY -> false;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
