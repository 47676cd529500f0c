package io.roster.node.hazelcast.internal;

import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Member;
import java.util.List;
import org.slf4j.Logger;

/** Logs each new way in which versions keep members from forming one cluster. Not thread-safe. */
public final class MixedVersions {

  private static final Logger LOG = Loggers.of(MixedVersions.class);

  private String logged = "";
  private String loggedOld = "";

  public void log(List<Member> members) {
    String mixture = HazelcastVersion.areMixed(members) ? HazelcastVersion.describe(members) : "";
    if (!mixture.isEmpty() && !mixture.equals(logged)) {
      LOG.warn("name store: these versions cannot form one cluster: {}", mixture);
    }
    logged = mixture;
    String old = Founding.oldMembers(members).orElse("");
    if (!old.isEmpty() && !old.equals(loggedOld)) {
      LOG.warn("name store: this node joins no Hazelcast cluster: {}", old);
    }
    loggedOld = old;
  }
}
