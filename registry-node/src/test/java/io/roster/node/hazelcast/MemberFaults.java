package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import org.assertj.core.util.introspection.FieldSupport;

/** Faults of a node's Hazelcast member, which Hazelcast's own list of members does not show. */
public final class MemberFaults {

  private MemberFaults() {}

  /** Ends the member, if one runs, as a fatal error in Hazelcast would. */
  public static void terminate(HazelcastArbiter arbiter) {
    var member = FieldSupport.extraction().fieldValue("instance", HazelcastInstance.class, arbiter);
    if (member != null) {
      member.getLifecycleService().terminate();
    }
  }
}
