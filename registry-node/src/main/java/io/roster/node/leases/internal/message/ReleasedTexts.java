package io.roster.node.leases.internal.message;

import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;

/**
 * Finds the code of a failure from a node or a log without {@link ClusterFeature#FAILURE_CODES}. No
 * other part of the leases reads a text.
 */
public final class ReleasedTexts {
  /** Nodes of version 9 match it, and logs of versions 8 and 9 reply with it. Do not change it. */
  public static final String CANCELLED = "a release has ended the wait";

  private ReleasedTexts() {}

  /** {@code version} is that of the link or the log that has given the reply. */
  public static RegistryReply withCode(RegistryReply reply, int version) {
    return !ClusterFeature.FAILURE_CODES.isIn(version)
            && reply instanceof Failed failed
            && failed.detail().equals(CANCELLED)
        ? new Failed(failed.problem(), CANCELLED, true)
        : reply;
  }
}
