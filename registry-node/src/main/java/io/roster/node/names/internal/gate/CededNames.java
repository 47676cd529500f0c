package io.roster.node.names.internal.gate;

import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.quorum.internal.protocol.TenureTiming;

/**
 * The names that other nodes have had or wanted since this one was set aside. Until it replies
 * promptly again, it stops asking for them, because each question makes the others wait for its
 * reply. A refusal is always safe.
 */
final class CededNames {
  static final String REASON = "this node is sick and set aside, and leaves the name to the others";

  /** Beyond this, it cedes all names. */
  private static final int BYTES_MAX = 4 << 20;

  /** Longer than the period of a node that flaps. */
  private static final long UNSTEADY_NANOS = 3 * TenureTiming.EXPIRY.toNanos();

  private final NameHashes names;
  private long steadyNanos = Long.MIN_VALUE;
  private boolean isAside;

  CededNames(ProtocolLimits limits) {
    names = new NameHashes(new NameHashes.Room(limits.of(BYTES_MAX, 64)));
  }

  void setAside(boolean next) {
    isAside = next;
    if (!isAside) {
      names.clear();
    }
  }

  /** It has missed the others' questions then, so it takes every lock for contended. */
  void quorumLost(long nowNanos) {
    steadyNanos = nowNanos + UNSTEADY_NANOS;
  }

  void usedElsewhere(ProcessName name) {
    if (isAside) {
      names.add(NameHashes.hash(name));
    }
  }

  /** The other modes continue a tenure, or move a worker. */
  boolean covers(Applicant applicant, long nowNanos) {
    Mode mode = applicant.request.mode();
    return isAside
        && (mode instanceof Mode.Unique || mode instanceof Mode.Replace)
        && (names.contains(NameHashes.hash(applicant.name()))
            || (nowNanos < steadyNanos && Claim.isLock(applicant.name())));
  }
}
