package io.roster.node.cluster.internal;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.wire.ClusterFeature;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the nodes that are too old to share a cluster with this build. */
public final class OldNodes {

  private OldNodes() {}

  /** Names the old ones among {@code members} and the remedy, or is empty if there are none. */
  public static Optional<String> refusal(Stream<Member> members) {
    List<NodeName> old =
        members
            .filter(member -> member.metadata().protocols().newest() < ClusterFeature.OLDEST)
            .map(member -> member.id().name())
            .sorted()
            .toList();
    return old.isEmpty() ? Optional.empty() : Optional.of(refusal("an older one on " + old));
  }

  public static String refusal(String got) {
    return "expected nodes of version %d or later, got: %s. %s"
        .formatted(ClusterFeature.OLDEST, got, ClusterFeature.REMEDY);
  }
}
