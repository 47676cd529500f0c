package io.roster.core.supervisor;

import java.time.Duration;

/**
 * How a supervisor restarts and stops a child.
 *
 * @param significant see {@link AutoShutdown}
 * @param standsBy see {@link ChildSpec#standingBy}
 */
public record ChildPolicy(
    Restart restart, Shutdown shutdown, ChildType type, boolean significant, boolean standsBy) {

  /** Permanent, with five seconds to stop. */
  public static final ChildPolicy WORKER =
      new ChildPolicy(
          Restart.PERMANENT,
          new Shutdown.Within(Duration.ofSeconds(5)),
          ChildType.WORKER,
          false,
          false);

  /** Permanent, with unlimited time to stop. */
  public static final ChildPolicy SUPERVISOR =
      new ChildPolicy(
          Restart.PERMANENT, new Shutdown.Unbounded(), ChildType.SUPERVISOR, false, false);

  public ChildPolicy {
    if (significant && restart == Restart.PERMANENT) {
      throw new IllegalArgumentException(
          "expected a significant child to be TRANSIENT or TEMPORARY, got: PERMANENT");
    }
  }

  public ChildPolicy withRestart(Restart restart) {
    return new ChildPolicy(restart, shutdown, type, significant, standsBy);
  }

  public ChildPolicy withShutdown(Shutdown shutdown) {
    return new ChildPolicy(restart, shutdown, type, significant, standsBy);
  }

  public ChildPolicy asSignificant(Restart restart) {
    return new ChildPolicy(restart, shutdown, type, true, standsBy);
  }

  public ChildPolicy asStandby() {
    return new ChildPolicy(restart, shutdown, type, significant, true);
  }
}
