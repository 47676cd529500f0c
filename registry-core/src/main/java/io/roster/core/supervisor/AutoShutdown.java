package io.roster.core.supervisor;

/**
 * Whether a supervisor exits with its significant children.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/supervisor.html#t:auto_shutdown/0">auto
 *     shutdown</a>
 */
public enum AutoShutdown {
  /** Never. Significant children are not allowed. */
  NEVER,
  /** When one significant child exits by itself and is not restarted. */
  ANY_SIGNIFICANT,
  /** When the last significant child does so. */
  ALL_SIGNIFICANT;

  boolean isDue(ChildPolicy ended, boolean significantLeft) {
    return ended.significant()
        && switch (this) {
          case NEVER -> false;
          case ANY_SIGNIFICANT -> true;
          case ALL_SIGNIFICANT -> !significantLeft;
        };
  }
}
