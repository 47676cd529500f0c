package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import java.util.Optional;

/** A child as its supervisor sees it. It has a pid only while it is running or stopping. */
public record ChildInfo(String id, Optional<Pid> pid, Status status, ChildPolicy policy) {

  public enum Status {
    RUNNING,
    STARTING,
    /** Waits for the next start attempt. */
    RESTARTING,
    /** Waits until its name is free. */
    STANDING_BY,
    STOPPING,
    DOWN
  }
}
