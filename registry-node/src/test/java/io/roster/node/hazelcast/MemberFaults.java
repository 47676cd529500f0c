package io.roster.node.hazelcast;

/** Faults of a node's Hazelcast member, which Hazelcast's own list of members does not show. */
public final class MemberFaults {

  private MemberFaults() {}

  /** Ends the member, if one runs, as a fatal error in Hazelcast would. */
  public static void terminate(HazelcastArbiter arbiter) {
    var member = arbiter.keeper.instance;
    if (member != null) {
      member.getLifecycleService().terminate();
    }
  }
}
