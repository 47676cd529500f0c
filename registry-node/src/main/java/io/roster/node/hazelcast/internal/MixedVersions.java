package io.roster.node.hazelcast.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Member;
import java.util.List;
import org.slf4j.Logger;

/** Logs each new way in which versions keep members from forming one cluster. Not thread-safe. */
public final class MixedVersions {

  private static final Logger LOG = Loggers.of(MixedVersions.class);

  private String logged = "";
  private List<NodeName> loggedOld = List.of();

  public void log(List<Member> members) {
    String mixture = HazelcastVersion.areMixed(members) ? HazelcastVersion.describe(members) : "";
    if (!mixture.isEmpty() && !mixture.equals(logged)) {
      LOG.warn("name store: these versions cannot form one cluster: {}", mixture);
    }
    logged = mixture;
    List<NodeName> old = Founding.oldMembers(members);
    if (!old.isEmpty() && !old.equals(loggedOld)) {
      LOG.warn(
          "name store: this node joins no Hazelcast cluster while the nodes {} run a release before 7; stop them, or upgrade them to release 7 first",
          old);
    }
    loggedOld = old;
  }
}
