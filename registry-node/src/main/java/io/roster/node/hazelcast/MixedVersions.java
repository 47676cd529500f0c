package io.roster.node.hazelcast;

import io.roster.net.membership.Member;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the nodes' versions of Hazelcast whenever they differ in a new way. Not thread-safe. */
final class MixedVersions {

  private static final Logger LOG = LoggerFactory.getLogger(MixedVersions.class);

  private String logged = "";

  void log(List<Member> members) {
    String mixture = HazelcastVersion.areMixed(members) ? HazelcastVersion.describe(members) : "";
    if (!mixture.isEmpty() && !mixture.equals(logged)) {
      LOG.warn("name store: these versions cannot form one cluster: {}", mixture);
    }
    logged = mixture;
  }
}
