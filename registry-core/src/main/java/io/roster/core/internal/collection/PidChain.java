package io.roster.core.internal.collection;

import io.roster.core.identity.Pid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A linked list of ancestors or callers, nearest first. Siblings share one instance. */
public record PidChain(Pid pid, @Nullable PidChain parent, int depth) {

  private static final int DEPTH_MAX = 64;

  /** Prepends {@code pid}. At the maximum depth, drops the more distant half. */
  public static PidChain prepend(Pid pid, @Nullable PidChain parent) {
    if (parent == null) {
      return new PidChain(pid, null, 1);
    }
    return parent.depth < DEPTH_MAX
        ? new PidChain(pid, parent, parent.depth + 1)
        : new PidChain(pid, parent.shortened(DEPTH_MAX / 2), DEPTH_MAX / 2 + 1);
  }

  private PidChain shortened(int keep) {
    var rest = parent;
    return keep == 1 || rest == null
        ? new PidChain(pid, null, 1)
        : prepend(pid, rest.shortened(keep - 1));
  }

  public List<Pid> pids() {
    var pids = new ArrayList<Pid>(depth);
    for (PidChain at = this; at != null; at = at.parent) {
      pids.add(at.pid);
    }
    return List.copyOf(pids);
  }
}
